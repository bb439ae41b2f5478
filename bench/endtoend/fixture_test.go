package endtoend_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// fixture is one test's view of a running cluster, with the accounts that are paired for the test.
type fixture struct {
	*cluster.Cluster
	t        *testing.T
	accounts []ownership.Cliente
	ana      string // number of a phone that chats with the accounts and is not linked to any

	operations *sync.Map // if not nil, records the IDs of the OpenAPI operations that the test requests

	lastChunk uint32 // the number of the last chunk of shareChunk
}

// waitCtx returns a context for one operation or wait. Its timeout is generous, because it only delays a failing test.
func waitCtx(t *testing.T) context.Context { return withTimeout(t, testwait.Timeout) }

// testCtx returns a context for a sequence of operations.
func testCtx(t *testing.T) context.Context { return withTimeout(t, 5*testwait.Timeout) }

func withTimeout(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeoutCause(context.Background(), d, errors.New("waited "+d.String()))
	t.Cleanup(cancel)
	return ctx
}

func (f *fixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// owner returns the node that owns an account, and waits if it has none.
func (f *fixture) owner(c ownership.Cliente) (owner *cluster.Node) {
	f.t.Helper()
	f.must(testkit.Await(waitCtx(f.t), fmt.Sprintf("an owner of account %s", c), func(ctx context.Context) (bool, string, error) {
		o, err := f.Client().Owner(ctx, c)
		owner = f.Node(o.Owner)
		return err == nil && owner != nil, fmt.Sprintf("%q, %v", o.Owner, err), nil
	}))
	return owner
}

// runningNode returns any running node.
func (f *fixture) runningNode() *cluster.Node {
	f.t.Helper()
	for _, n := range f.Nodes() {
		if n.Running() {
			return n
		}
	}
	f.t.Fatal("no node is running")
	return nil
}

// ownedBy returns the test's accounts that a node owns.
func (f *fixture) ownedBy(n *cluster.Node) (owned []ownership.Cliente) {
	f.t.Helper()
	for _, c := range f.accounts {
		if f.owner(c) == n {
			owned = append(owned, c)
		}
	}
	return owned
}

// waitFailover waits until the accounts are READY at a node other than former. It fails if one asks for a QR code.
func (f *fixture) waitFailover(accounts []ownership.Cliente, former *cluster.Node) {
	f.t.Helper()
	ctx := waitCtx(f.t)
	start := time.Now()
	client := f.Client(former)
	var g errgroup.Group
	for _, c := range accounts {
		g.Go(func() error {
			_, err := client.WaitFailover(ctx, c, former.Name())
			return err
		})
	}
	f.must(g.Wait())
	f.t.Logf("%d accounts of %s READY elsewhere after %v", len(accounts), former.Name(), time.Since(start).Round(time.Millisecond))
}

// send sends a text to Ana, and retries until it is acknowledged. The idempotency key is derived from the text.
func (f *fixture) send(client *cluster.Client, c ownership.Cliente, text string) cluster.Sent {
	f.t.Helper()
	sent, _, err := client.SendUntil(waitCtx(f.t), c, f.message(c, text))
	f.must(err)
	return sent
}

func (f *fixture) message(c ownership.Cliente, text string) cluster.Message {
	return cluster.Message{To: f.ana, Text: fmt.Sprintf("%s: %s", c, text), Key: strings.ReplaceAll("key of "+text, " ", "-")}
}

// waitShownOnce waits until Ana's phone shows each of an account's texts, and checks that it shows each once.
func (f *fixture) waitShownOnce(c ownership.Cliente, texts ...string) {
	f.t.Helper()
	for _, text := range texts {
		f.must(f.WaitShownOnce(waitCtx(f.t), f.ana, f.message(c, text).Text))
	}
}

// waitInbox waits until Ana's phone has the message with the given ID, and match returns true for it.
func (f *fixture) waitInbox(id string, match func(m *phone.Message) bool) {
	f.t.Helper()
	testwait.Eventually(f.t, "message "+id, func() bool {
		inbox, err := f.Emulator.Inbox(waitCtx(f.t), f.ana)
		f.must(err)
		return slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == id && match(&m) })
	})
}

// sendInbound sends a text from Ana to an account, and returns its ID.
func (f *fixture) sendInbound(c ownership.Cliente, text string) (id string) {
	f.t.Helper()
	id, err := f.Emulator.SendMessage(waitCtx(f.t), f.ana, cluster.NumberOf(c), text)
	f.must(err)
	return id
}

// waitAcked waits until an account has acknowledged an incoming message.
func (f *fixture) waitAcked(c ownership.Cliente, id string) {
	f.t.Helper()
	_, err := f.WaitAcknowledged(waitCtx(f.t), cluster.NumberOf(c), id, 0)
	f.must(err)
}

// wantNoViolations checks that the referee saw no ratchet fork, no undecryptable message and no send without
// recipients, and exactly the number of overlapping sockets that the test has forced.
func (f *fixture) wantNoViolations(overlaps int64) {
	f.t.Helper()
	stats, err := f.CheckReferee(waitCtx(f.t))
	if stats.Overlaps == overlaps && stats.RatchetForks == 0 && stats.Undecryptable == 0 && stats.Empty == 0 {
		f.t.Logf("referee: %d logins, %d messages, %d resent with the same ID, %d gaps, %d overlaps",
			stats.Logins, stats.Messages, stats.Duplicates, stats.RatchetGaps, stats.Overlaps)
		return
	}
	f.t.Errorf("got %d overlaps, want %d; %v", stats.Overlaps, overlaps, err)
}

// wantNoNodeImpaired checks that no node has left, or reported failing work or unreachable peers.
func (f *fixture) wantNoNodeImpaired() {
	f.t.Helper()
	for _, n := range f.Nodes() {
		if line := regexp.MustCompile(`.*(node is cut off|check=peers|check=failing).*`).FindString(n.Log()); line != "" {
			f.t.Errorf("%s was taken for impaired: %s", n.Name(), line)
		}
	}
}

// nonOwner returns a node that doesn't own an account.
func (f *fixture) nonOwner(c ownership.Cliente) *cluster.Node {
	f.t.Helper()
	owner := f.owner(c)
	for _, n := range f.Nodes() {
		if n != owner {
			return n
		}
	}
	f.t.Fatal("the cluster has only one node")
	return nil
}

// nonOwners returns the nodes that don't own an account.
func (f *fixture) nonOwners(c ownership.Cliente) []*cluster.Node {
	f.t.Helper()
	owner := f.owner(c)
	return slices.DeleteFunc(slices.Clone(f.Nodes()), func(n *cluster.Node) bool { return n == owner })
}

// wantShownOnce checks, without waiting, that Ana's phone shows each text once.
func (f *fixture) wantShownOnce(texts []string) {
	f.t.Helper()
	inbox, err := f.Emulator.Inbox(waitCtx(f.t), f.ana)
	f.must(err)
	shown := make(map[string]int)
	for _, m := range inbox {
		shown[m.Text]++
	}
	for _, text := range texts {
		if shown[text] != 1 {
			f.t.Errorf("%q is shown %d times, want 1", text, shown[text])
		}
	}
}

// logins returns the number of each account's latest login, by phone number.
func (f *fixture) logins(accounts []ownership.Cliente) map[string]int {
	f.t.Helper()
	devices, err := f.Emulator.Devices(waitCtx(f.t))
	f.must(err)
	logins := make(map[string]int)
	for _, c := range accounts {
		for _, d := range devices {
			if len(d.Device) > len(cluster.NumberOf(c)) && d.Device[:len(cluster.NumberOf(c))] == cluster.NumberOf(c) {
				logins[cluster.NumberOf(c)] = d.Logins
			}
		}
	}
	if len(logins) != len(accounts) {
		f.t.Fatalf("accounts %v, devices %+v: found only the logins %v", accounts, devices, logins)
	}
	return logins
}

// serveFile starts a server that returns the file for any path, and returns its URL.
func (f *fixture) serveFile(file []byte) (url string) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(file) }))
	f.t.Cleanup(server.Close)
	return server.URL
}

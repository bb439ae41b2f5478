package endtoend_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// subscriber collects the message events of a stream, across reconnections.
type subscriber struct {
	t          *testing.T
	lastID     string // last event ID; as in browsers, it is set by the blank line that ends the event
	seen       map[string]bool
	duplicates int // number of events that arrived more than once
	texts      map[ownership.Cliente][]string
	count      atomic.Int64 // number of distinct events; safe to read from other goroutines
}

func newSubscriber(t *testing.T) *subscriber {
	return &subscriber{t: t, seen: make(map[string]bool), texts: make(map[ownership.Cliente][]string)}
}

// listen reads events from a node until it has seen want messages in total. It returns an error if the stream ends
// first. Account 0 means all accounts.
func (sub *subscriber) listen(ctx context.Context, node *cluster.Node, c ownership.Cliente, want int) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, node.URL()+"/events?types=message", nil)
	if err != nil {
		return err
	}
	if c != 0 {
		request.Header.Set("X-Cliente-Id", c.String())
	}
	if sub.lastID != "" {
		request.Header.Set("Last-Event-ID", sub.lastID)
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	id, data := "", ""
	for in := bufio.NewScanner(response.Body); in.Scan(); {
		switch field, value, _ := strings.Cut(in.Text(), ": "); field {
		case "id":
			id = value
		case "data":
			data = value
		case "":
			if err := sub.record(data); err != nil {
				return err
			}
			sub.lastID, data = id, ""
			if len(sub.seen) >= want {
				return nil
			}
		}
	}
	return fmt.Errorf("the stream ended after %d messages", len(sub.seen))
}

// record records an event. It ignores empty data.
func (sub *subscriber) record(data string) error {
	if data == "" {
		return nil
	}
	checkEvent(sub.t, []byte(data))
	var event struct {
		ID      string            `json:"id"`
		Cliente ownership.Cliente `json:"cliente_id"`
		Payload struct {
			Text string `json:"text"`
		} `json:"payload"`
	}
	if err := json.Unmarshal([]byte(data), &event); err != nil {
		return err
	}
	if sub.seen[event.ID] {
		sub.duplicates++
		return nil
	}
	sub.seen[event.ID] = true
	sub.count.Add(1)
	sub.texts[event.Cliente] = append(sub.texts[event.Cliente], event.Payload.Text)
	return nil
}

// A subscriber at a node that isn't the owner gets each message once and in order, while the account is moved and then
// its owner is killed.
func TestEventStreamSurvivesMoveAndFailover(t *testing.T) {
	t.Parallel()
	const messages = 60
	f := startCluster(t, 1, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	c := f.accounts[0]
	node, to := f.nonOwners(c)[0], f.nonOwners(c)[1]
	ctx := testCtx(t)
	sub := newSubscriber(t)
	f.must(sub.listen(ctx, node, c, 0)) // gets the current event ID
	done := make(chan int)
	go func() {
		reconnects := 0
		for ctx.Err() == nil && sub.listen(ctx, node, c, messages) != nil {
			reconnects++
			_ = testkit.Sleep(ctx, 250*time.Millisecond) // the retry interval that the stream specifies
		}
		done <- reconnects
	}()
	var want []string
	for i := range messages {
		if i > 0 && i%(messages/3) == 0 {
			testwait.Eventually(t, "the subscriber to catch up", func() bool { return sub.count.Load() == int64(i) })
		}
		switch i {
		case messages / 3:
			f.operate("move", c.String(), "--to", to.Name())
		case 2 * messages / 3:
			to.Kill()
		}
		want = append(want, fmt.Sprint(i))
		f.sendInbound(c, want[i])
	}
	reconnects := <-done
	t.Logf("the stream ended %d times", reconnects)
	if reconnects < 2 || sub.duplicates > 0 || !slices.Equal(sub.texts[c], want) {
		t.Errorf("got %d reconnections, %d duplicates and the messages %q; want at least 2, none, and all in order", reconnects, sub.duplicates,
			sub.texts[c])
	}
	f.wantNoViolations(0)
}

// One connection that subscribes to all accounts gets the messages of each in order, while the accounts move between
// nodes.
func TestEventStreamOfAllAccountsSurvivesMoves(t *testing.T) {
	t.Parallel()
	const messages = 12
	f := startCluster(t, 3, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	node, sub := f.Nodes()[0], newSubscriber(t)
	ctx := testCtx(t)
	f.must(sub.listen(ctx, node, 0, 0)) // gets the current event ID
	done := make(chan error, 1)
	go func() { done <- sub.listen(ctx, node, 0, messages*len(f.accounts)) }()
	var want []string
	for i := range messages {
		want = append(want, fmt.Sprint(i))
		if i == messages/2 {
			for _, c := range f.accounts {
				f.operate("move", c.String(), "--to", f.nonOwners(c)[0].Name())
			}
		}
		for _, c := range f.accounts {
			f.sendInbound(c, want[i])
		}
	}
	f.must(<-done)
	for _, c := range f.accounts {
		if !slices.Equal(sub.texts[c], want) {
			t.Errorf("account %s: got the messages %q", c, sub.texts[c])
		}
	}
	f.wantNoViolations(0)
}

func TestEveryNodeReportsDeliveryStatus(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c := f.accounts[0]
	sent := f.send(f.Client(), c, "hola")
	waitState := func(n *cluster.Node, id, want string) {
		t.Helper()
		f.must(testkit.Await(waitCtx(t), want+" at "+n.Name(), func(context.Context) (bool, string, error) {
			status, body, err := f.do(n, http.MethodGet, "/sends/"+id, c)
			return status == http.StatusOK && strings.Contains(body, `"state":"`+want+`"`), body, err
		}))
	}
	for _, n := range f.Nodes() {
		waitState(n, sent.MessageID, "delivered")
		waitState(n, "3EB0", "unknown")
	}
	f.must(f.Emulator.Read(waitCtx(t), f.ana, phone.ReadRequest{IDs: []string{sent.MessageID}}))
	for _, n := range f.Nodes() {
		waitState(n, sent.MessageID, "read")
	}
}

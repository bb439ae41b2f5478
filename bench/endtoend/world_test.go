package endtoend_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// world is a running cluster of real programs, with paired clientes 51, 52, ...
type world struct {
	*cluster.Cluster
	t        *testing.T
	clientes []ownership.Cliente
	ana      string // number of a phone that chats with the accounts and is not linked to any

	operations *sync.Map // if not nil, records the IDs of the OpenAPI operations that the test requests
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

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// owner is the node that owns a cliente. Nobody may for a moment.
func (w *world) owner(c ownership.Cliente) (owner *cluster.Node) {
	w.t.Helper()
	w.must(testkit.Await(waitCtx(w.t), fmt.Sprintf("an owner of cliente %s", c), func(ctx context.Context) (bool, string, error) {
		o, err := w.Client().Owner(ctx, c)
		owner = w.Node(o.Owner)
		return err == nil && owner != nil, fmt.Sprintf("%q, %v", o.Owner, err), nil
	}))
	return owner
}

// running returns a running node.
func (w *world) running() *cluster.Node {
	w.t.Helper()
	for _, n := range w.Nodes() {
		if n.Running() {
			return n
		}
	}
	w.t.Fatal("no node runs")
	return nil
}

// ownedBy are the clientes of a node.
func (w *world) ownedBy(n *cluster.Node) (its []ownership.Cliente) {
	w.t.Helper()
	for _, c := range w.clientes {
		if w.owner(c) == n {
			its = append(its, c)
		}
	}
	return its
}

// back waits until clientes are READY at another node than former, without a QR on the way.
func (w *world) back(clientes []ownership.Cliente, former *cluster.Node) {
	w.t.Helper()
	ctx := waitCtx(w.t)
	begun := time.Now()
	client := w.Client(former)
	var g errgroup.Group
	for _, c := range clientes {
		g.Go(func() error {
			_, err := client.WaitBack(ctx, c, former.Name())
			return err
		})
	}
	w.must(g.Wait())
	w.t.Logf("%d clientes of %s READY elsewhere after %v", len(clientes), former.Name(), time.Since(begun).Round(time.Millisecond))
}

// send sends until acknowledged; a text is a key.
func (w *world) send(client *cluster.Client, c ownership.Cliente, text string) cluster.Sent {
	w.t.Helper()
	sent, _, err := client.SendUntil(waitCtx(w.t), c, w.message(c, text))
	w.must(err)
	return sent
}

func (w *world) message(c ownership.Cliente, text string) cluster.Message {
	return cluster.Message{To: w.ana, Text: fmt.Sprintf("%s: %s", c, text), Key: strings.ReplaceAll("key of "+text, " ", "-")}
}

// arrivedOnce checks that Ana's phone shows each text of a cliente once.
func (w *world) arrivedOnce(c ownership.Cliente, texts ...string) {
	w.t.Helper()
	for _, text := range texts {
		w.must(w.WaitShownOnce(waitCtx(w.t), w.ana, w.message(c, text).Text))
	}
}

// write has Ana write to a cliente.
func (w *world) write(c ownership.Cliente, text string) (id string) {
	w.t.Helper()
	id, err := w.Emulator.SendMessage(waitCtx(w.t), w.ana, cluster.NumberOf(c), text)
	w.must(err)
	return id
}

// took waits until a cliente's device has acknowledged a message.
func (w *world) took(c ownership.Cliente, id string) {
	w.t.Helper()
	_, err := w.WaitAcknowledged(waitCtx(w.t), cluster.NumberOf(c), id, 0)
	w.must(err)
}

// clean is the referee's word: nothing forked, nothing undecryptable, nothing sent to nobody,
// and as many overlaps as the test has forced.
func (w *world) clean(overlaps int64) {
	w.t.Helper()
	stats, err := w.Clean(waitCtx(w.t))
	if stats.Overlaps == overlaps && stats.RatchetForks == 0 && stats.Undecryptable == 0 && stats.Empty == 0 {
		w.t.Logf("referee: %d logins, %d messages, %d again under their ID, %d gaps, %d overlaps", stats.Logins, stats.Messages, stats.Duplicates,
			stats.RatchetGaps, stats.Overlaps)
		return
	}
	w.t.Errorf("%d overlaps, want %d; %v", stats.Overlaps, overlaps, err)
}

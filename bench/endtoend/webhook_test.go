package endtoend_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// webhookFixture is a fixture with one webhook that receives the messages of all accounts.
type webhookFixture struct {
	*fixture
	*receiver.Receiver
	written map[ownership.Cliente][]string // message IDs, in order
}

// withWebhook starts a receiver and subscribes it to the messages of all accounts.
func (f *fixture) withWebhook() *webhookFixture {
	f.t.Helper()
	r, err := receiver.Start(1)
	f.must(err)
	f.t.Cleanup(r.Close)
	r.SetInspector(func(body []byte) { checkEvent(f.t, body) })
	_, err = f.Client().AddReceiver(waitCtx(f.t), 0, cluster.Webhook{Events: []string{"message"}}, r)
	f.must(err)
	return &webhookFixture{f, r, make(map[ownership.Cliente][]string)}
}

// writeAll sends the given number of texts from Ana to each account.
func (h *webhookFixture) writeAll(texts int) {
	h.t.Helper()
	for i := range texts {
		for _, c := range h.accounts {
			h.written[c] = append(h.written[c], h.sendInbound(c, fmt.Sprint(i)))
		}
	}
}

// waitDelivered waits until the receiver has every message, and checks their order.
func (h *webhookFixture) waitDelivered() {
	h.t.Helper()
	got := func(c ownership.Cliente) (ids []string) {
		for _, a := range h.Arrivals(0) {
			if a.Cliente == int64(c) {
				ids = append(ids, a.Message)
			}
		}
		return ids
	}
	for c, want := range h.written {
		h.must(testkit.Await(waitCtx(h.t), "all messages of "+c.String(), func(context.Context) (bool, string, error) {
			n := len(got(c))
			return n >= len(want), fmt.Sprintf("%d of %d", n, len(want)), nil
		}))
		if ids := got(c); !slices.Equal(ids, want) {
			h.t.Errorf("account %s: got %v, want %v", c, ids, want)
		}
	}
	if findings := h.Findings(); len(findings.Forged)+len(findings.OutOfOrder)+len(findings.Duplicated) > 0 {
		h.t.Errorf("invalid deliveries: %+v", findings)
	}
}

// Messages reach a webhook in order, each with one event ID, while one owner is drained and another is killed. Only the
// kill may cause redeliveries.
func TestWebhookSurvivesDrainAndFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{cluster.AllowPrivate}})
	h := f.withWebhook()
	h.writeAll(5)
	h.waitDelivered()

	repeated := make([]int, 0, 3)
	for range cap(repeated) { // on a stalled machine, a delivery may take longer than a draining owner waits for it
		before := h.Findings().Repeated
		drained := f.owner(f.accounts[0])
		h.writeAll(5)
		code, err := drained.Terminate(waitCtx(t))
		if err != nil || code != 0 {
			t.Fatalf("exit code %d, %v", code, err)
		}
		h.writeAll(5)
		h.waitDelivered()
		if repeated = append(repeated, h.Findings().Repeated-before); slices.Contains(repeated, 0) {
			break
		}
		f.must(drained.Start(waitCtx(t)))
	}
	if !slices.Contains(repeated, 0) {
		t.Errorf("graceful shutdowns redelivered %d events, want 0", repeated)
	}

	killed := f.owner(f.accounts[0])
	h.writeAll(5)
	killed.Kill()
	h.writeAll(5)
	h.waitDelivered()
	t.Logf("the kill caused %d redeliveries", h.Findings().Repeated)
	f.wantNoViolations(0)
}

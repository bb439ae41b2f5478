package endtoend_test

import (
	"context"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// A caller without an idempotency key retries at another node after the owner is killed, and the message arrives once.
// After the caller has received a response, the same request sends a new message.
func TestRetryWithoutKeyArrivesOnceAfterFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	c := f.accounts[0]
	owner := f.owner(c)
	ctx := testCtx(t)
	f.send(f.Client(), c, "before") // fetches the recipient's devices before the delay starts
	before, err := f.Emulator.Events(ctx, 0)
	f.must(err)
	since := before[len(before)-1].N
	f.must(f.Emulator.SetFault(ctx, fault.Fault{Kind: "delay", Number: "*", DelayMS: 10_000, ForMS: 60_000}))
	m := cluster.Message{To: f.ana, Text: "without a key"}
	lost := make(chan error, 1)
	go func() {
		_, err := owner.Client().Send(ctx, c, m)
		lost <- err
	}()
	f.must(testkit.Await(ctx, "the message to reach WhatsApp", func(ctx context.Context) (bool, string, error) {
		events, err := f.Emulator.Events(ctx, since)
		for _, e := range events {
			if e.Kind == referee.KindMessage && e.Number == cluster.NumberOf(c) {
				return true, "", err
			}
		}
		return false, "not yet", err
	}))
	owner.Kill()
	if err := <-lost; err == nil {
		t.Fatal("the owner responded before it was killed")
	}
	f.must(f.Emulator.ClearFaults(ctx))
	f.waitFailover(f.accounts, owner)
	again, err := f.Client(owner).Send(ctx, c, m)
	f.must(err)
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, m.Text))
	other, err := f.Client(owner).Send(ctx, c, m)
	f.must(err)
	if other.MessageID == again.MessageID {
		t.Error("a deliberate second send was treated as a retry")
	}
}

package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/receiver"
)

const (
	atOnce      = 100 // messages to each cliente that the emulator queues at a time
	lookAtDrain = 100 * time.Millisecond
)

// drainBacklog has phones write while nobody waits for events, then makes a webhook from that time on, and measures how fast it gets
// them, and what memory that takes.
func drainBacklog(ctx context.Context, w *testbed.Accounts, events int, into *report.Scenario) error {
	// The webhook's time may be rounded, and the databases and this machine have one clock.
	if err := testkit.Sleep(ctx, time.Second); err != nil {
		return err
	}
	since := time.Now()
	each := max(events/w.Count, 1)
	var none testbed.Samples
	for done := 0; done < each; done += atOnce {
		if err := w.Receive(ctx, w.Count, min(atOnce, each-done), testbed.ProductOf, w.FirstNode().PID(), &none); err != nil {
			return err
		}
	}
	before, err := w.SettledMemory(ctx, w.FirstNode().PID(), testbed.CollectNode(w.FirstNode()))
	if err != nil {
		return err
	}
	hook, err := receiver.Start(w.Env.Seed)
	if err != nil {
		return err
	}
	defer hook.Close()
	begun := time.Now()
	made, err := w.Client().Deliver(ctx, 0, cluster.Webhook{From: since.UTC().Format(time.RFC3339Nano)}, hook)
	if err != nil {
		return err
	}
	most := before
	draining, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	err = testkit.AwaitEvery(draining, lookAtDrain, "the backlog at the webhook", func(context.Context) (bool, string, error) {
		now, err := process.Resident(w.FirstNode().PID())
		most = max(most, now)
		return hook.Count() >= w.Count*each, fmt.Sprint(hook.Count(), " events"), err
	})
	if err != nil {
		return fmt.Errorf("%w\n%s", err, w.Tails())
	}
	arrivals := hook.Arrivals(0)
	took := arrivals[len(arrivals)-1].At.Sub(begun)
	f := hook.Findings()
	prefix := fmt.Sprintf("a backlog of %d events of %d clientes: ", w.Count*each, w.Count)
	into.AtLeast(barDrained, prefix+"drained", "1/s", float64(len(arrivals))/took.Seconds())
	into.AtMost(barBacklogMB, prefix+"memory more while it is drained", "MB", float64(most-before)/(1<<20))
	into.AtMost(0, prefix+"out of order, twice under two IDs, or not signed", "", float64(len(f.Disordered)+len(f.Doubled)+len(f.Forged)))
	return w.Client().DeleteWebhook(ctx, 0, made.ID)
}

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
	backlogBatch      = 100 // messages per account that the emulator queues at a time
	drainPollInterval = 100 * time.Millisecond
)

// drainBacklog builds up a backlog of events, creates a webhook that starts before them, and measures the delivery rate
// and the memory used.
func drainBacklog(ctx context.Context, a *testbed.Accounts, events int, into *report.Scenario) error {
	// The webhook's start time may be rounded, so keep earlier events a second away. The store shares this machine's
	// clock.
	if err := testkit.Sleep(ctx, time.Second); err != nil {
		return err
	}
	since := time.Now()
	each := max(events/a.Count, 1)
	var discarded testbed.Samples
	for done := 0; done < each; done += backlogBatch {
		if err := a.Receive(ctx, a.ProductSide(), a.Count, min(backlogBatch, each-done), &discarded); err != nil {
			return err
		}
	}
	before, err := a.SettledMemory(ctx, a.FirstNode().PID(), testbed.CollectNode(a.FirstNode()))
	if err != nil {
		return err
	}
	hook, err := receiver.Start(a.Env.Seed)
	if err != nil {
		return err
	}
	defer hook.Close()
	start := time.Now()
	webhook, err := a.Client().AddReceiver(ctx, 0, cluster.Webhook{From: since.UTC().Format(time.RFC3339Nano)}, hook)
	if err != nil {
		return err
	}
	peak := before
	drainCtx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	err = testkit.AwaitEvery(drainCtx, drainPollInterval, "waiting for the backlog to drain", func(context.Context) (bool, string, error) {
		now, err := process.Resident(a.FirstNode().PID())
		peak = max(peak, now)
		return hook.Count() >= a.Count*each, fmt.Sprint(hook.Count(), " events"), err
	})
	if err != nil {
		return fmt.Errorf("%w\n%s", err, a.Tails())
	}
	arrivals := hook.Arrivals(0)
	took := arrivals[len(arrivals)-1].At.Sub(start)
	f := hook.Findings()
	prefix := fmt.Sprintf("backlog of %d events from %d accounts: ", a.Count*each, a.Count)
	into.AtLeast(minDrainRate, prefix+"drain rate", "1/s", float64(len(arrivals))/took.Seconds())
	into.AtMost(maxBacklogMB, prefix+"peak memory increase while draining", "MB", float64(peak-before)/(1<<20))
	into.AtMost(0, prefix+"out-of-order, duplicated or incorrectly signed events", "",
		float64(len(f.OutOfOrder)+len(f.Duplicated)+len(f.Forged)))
	return a.Client().DeleteWebhook(ctx, 0, webhook.ID)
}

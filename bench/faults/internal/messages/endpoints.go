package messages

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	maxHold        = 2 * time.Second // how long the retry of a rejected event may delay later ones
	rejectedSuffix = "99"            // matches every hundredth message
)

// rejectedEvents has phones write to an account in two phases of equal length. Its webhook endpoint accepts everything
// in the first, and permanently rejects every hundredth message in the second. The other messages must arrive in order
// and at most maxHold later, and the rejected ones must become dead letters.
func rejectedEvents(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	hook, id, err := startEndpoint(ctx, fx, fx.Accounts[0])
	if err != nil {
		return err
	}
	defer hook.Close()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	l := incomingOnly(fx)
	var p99 [2]float64
	lost, dead := 0, 0
	for i, phase := range []string{"no rejections", "1% rejected"} {
		if i == 1 {
			hook.SetBehavior(receiver.Behavior{RejectSuffix: rejectedSuffix})
		}
		incoming, err := writeOnly(ctx, fx, l)
		if err != nil {
			return err
		}
		var wanted []workload.Message
		for _, m := range incoming {
			if i == 1 && strings.HasSuffix(m.Text, rejectedSuffix) {
				dead++
			} else {
				wanted = append(wanted, m)
			}
		}
		waits, missing := awaitArrivals(ctx, hook, wanted)
		lost += len(missing)
		r.NoteAll("no event for message %s", missing)
		r.RecordDurations("webhook latency, "+phase, waits, 0, 0, 0)
		p99[i] = quantile.Ms(waits, 0.99)
	}
	r.AtMost("latency p99 added by rejections", p99[1]-p99[0], "ms", harness.Millis(maxHold))
	r.RequireZero("messages without an event", lost)
	// The last message may have been rejected, and only a later success shows that the endpoint is healthy.
	last := workload.Message{Account: fx.Accounts[0], Phone: harness.WriterTo(fx.Accounts[0]), Text: "the last one"}
	if _, err := l.Receive(ctx, last); err != nil {
		return err
	}
	webhook, err := awaitSettled(ctx, fx, fx.Accounts[0], id)
	if err != nil {
		return err
	}
	r.Record("messages rejected", float64(dead), "")
	r.RequireZero("rejected messages without a dead letter", dead-webhook.Dead)
	return checkOrder(ctx, fx, r, hook.Findings(), l)
}

// endpointDown has a webhook endpoint respond with 503 for a while, after which all events must arrive in order. It
// then does the same with 404. All events must arrive again, but their order isn't checked, because a 404 doesn't block
// later events.
func endpointDown(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	hook, id, err := startEndpoint(ctx, fx, 0)
	if err != nil {
		return err
	}
	defer hook.Close()
	l := incomingOnly(fx)
	var lost, outOfOrder []string
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusNotFound} {
		before := hook.Count()
		hook.SetBehavior(receiver.Behavior{Status: status})
		incoming, err := writeOnly(ctx, fx, l)
		if err != nil {
			return err
		}
		if n := hook.Count() - before; n > 0 {
			return fmt.Errorf("the endpoint accepted %d events while it was down", n)
		}
		hook.SetBehavior(receiver.Behavior{})
		recovered := time.Now()
		_, missing := awaitArrivals(ctx, hook, incoming)
		lost = append(lost, missing...)
		if status == http.StatusServiceUnavailable {
			r.Record("time to deliver the backlog after 503", harness.Millis(time.Since(recovered)), "ms")
			outOfOrder = hook.Findings().OutOfOrder
		} else {
			r.Record("time to deliver the backlog after 404", harness.Millis(time.Since(recovered)), "ms")
		}
	}
	r.Record("messages during the outages", float64(len(l.Incoming())), "")
	r.Record("deliveries rejected", float64(hook.Findings().Failed), "")
	r.RequireZero("messages without an event", len(lost))
	r.NoteAll("no event for message %s", lost)
	webhook, err := awaitSettled(ctx, fx, 0, id)
	if err != nil {
		return err
	}
	r.RequireZero("dead letters", webhook.Dead)
	f := hook.Findings()
	f.OutOfOrder = outOfOrder
	return checkOrder(ctx, fx, r, f, l)
}

// startEndpoint starts a receiver and creates a webhook for it. If c is 0, the webhook covers all accounts.
func startEndpoint(ctx context.Context, fx *harness.Fixture, c ownership.Cliente) (*receiver.Receiver, string, error) {
	hook, err := receiver.Start(fx.Opts.Seed)
	if err != nil {
		return nil, "", err
	}
	created, err := fx.Balancer.Client().AddReceiver(ctx, c, cluster.Webhook{Events: []string{"message"}}, hook)
	if err != nil {
		hook.Close()
		return nil, "", err
	}
	return hook, created.ID, nil
}

// incomingOnly returns a load in which phones write at the scenario's rate, and the accounts send nothing.
func incomingOnly(fx *harness.Fixture) *workload.Load {
	config := fx.LoadConfig(0)
	config.IncomingEvery = workload.Every(fx.Opts.Rate)
	return workload.New(config)
}

// writeOnly runs the load for the scenario's duration. It returns the messages that phones wrote meanwhile, in order.
func writeOnly(ctx context.Context, fx *harness.Fixture, l *workload.Load) ([]workload.Message, error) {
	before := len(l.Incoming())
	l.Start(ctx)
	err := testkit.Sleep(ctx, fx.Opts.For)
	l.Stop()
	return l.Incoming()[before:], err
}

// awaitArrivals waits for messages at an endpoint. It returns their latencies and the IDs of those that didn't arrive.
func awaitArrivals(ctx context.Context, hook *receiver.Receiver, incoming []workload.Message) (waits []time.Duration, missing []string) {
	waitCtx, cancel := context.WithTimeout(ctx, drainTimeout)
	defer cancel()
	missing = hook.Await(waitCtx, workload.IDs(incoming))
	for _, m := range incoming {
		if a, ok := hook.Message(m.ID); ok {
			waits = append(waits, a.At.Sub(m.Started))
		}
	}
	return waits, missing
}

// awaitSettled waits until each of a webhook's events has been delivered or become a dead letter.
func awaitSettled(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, id string) (webhook cluster.Webhook, err error) {
	waitCtx, cancel := context.WithTimeout(ctx, 2*fx.Opts.For+drainTimeout)
	defer cancel()
	err = testkit.Await(waitCtx, "the webhook's queue to drain", func(ctx context.Context) (bool, string, error) {
		webhook, err = fx.Balancer.Client().Webhook(ctx, c, id)
		return err == nil && webhook.Waiting == 0, fmt.Sprintf("%d pending, %v", webhook.Waiting, err), nil
	})
	return webhook, err
}

// checkOrder records reordered and duplicated events, and runs the common checks.
func checkOrder(ctx context.Context, fx *harness.Fixture, r *harness.Result, f receiver.Findings, l *workload.Load) error {
	r.RequireZero("events out of order", len(f.OutOfOrder))
	r.NoteAll("out of order: %s", f.OutOfOrder)
	r.RequireZero("messages with duplicated events", len(f.Duplicated))
	r.NoteAll("duplicated event: %s", f.Duplicated)
	return fx.Check(ctx, r, l, 0)
}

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
	maxHold = 2 * time.Second // how long later events may wait for the retry of a refused one
	refused = "99"            // the ending of every hundredth letter
)

// refusedEvents has phones write to an account whose webhook accepts everything, and then as long while it refuses every hundredth
// message for ever. The others must arrive in order and at most maxHold later, and the refused ones must become dead letters.
func refusedEvents(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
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
	for i, phase := range []string{"none refused", "every hundredth refused"} {
		if i == 1 {
			hook.Behave(receiver.Conduct{Refuse: refused})
		}
		letters, err := writeOnly(ctx, fx, l)
		if err != nil {
			return err
		}
		var wanted []workload.Message
		for _, m := range letters {
			if i == 1 && strings.HasSuffix(m.Text, refused) {
				dead++
			} else {
				wanted = append(wanted, m)
			}
		}
		waits, missing := arrivals(ctx, hook, wanted)
		lost += len(missing)
		r.NoteAll("it has no event: %s", missing)
		r.RecordDurations("from phone to webhook, "+phase, waits, 0, 0, 0)
		p99[i] = quantile.Ms(waits, 0.99)
	}
	r.AtMost("added to the p99 by refused events", p99[1]-p99[0], "ms", harness.Millis(maxHold))
	r.RequireZero("messages without an event", lost)
	// The last message may have been refused, and only a later one shows that the endpoint is not at fault.
	last := workload.Message{Account: fx.Accounts[0], Phone: harness.WriterTo(fx.Accounts[0]), Text: "the last one"}
	if _, err := l.Receive(ctx, last); err != nil {
		return err
	}
	shown, err := awaitSettled(ctx, fx, fx.Accounts[0], id)
	if err != nil {
		return err
	}
	r.Record("messages refused", float64(dead), "")
	r.RequireZero("of them no dead letters", dead-shown.Dead)
	return judgeOrder(ctx, fx, r, hook.Findings(), l)
}

// endpointAway has a webhook's endpoint answer 503 for a while, after which everything must arrive in order. Then it answers 404 for as
// long. Everything must arrive afterwards too, but a 404 doesn't hold up later events, so their order isn't judged.
func endpointAway(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	hook, id, err := startEndpoint(ctx, fx, 0)
	if err != nil {
		return err
	}
	defer hook.Close()
	l := incomingOnly(fx)
	var lost, disordered []string
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusNotFound} {
		before := hook.Count()
		hook.Behave(receiver.Conduct{Status: status})
		letters, err := writeOnly(ctx, fx, l)
		if err != nil {
			return err
		}
		if n := hook.Count() - before; n > 0 {
			return fmt.Errorf("the endpoint took %d events although it was away", n)
		}
		hook.Behave(receiver.Conduct{})
		back := time.Now()
		_, missing := arrivals(ctx, hook, letters)
		lost = append(lost, missing...)
		if status == http.StatusServiceUnavailable {
			r.Record("from its return until all had arrived", harness.Millis(time.Since(back)), "ms")
			disordered = hook.Findings().Disordered
		} else {
			r.Record("the same after 404", harness.Millis(time.Since(back)), "ms")
		}
	}
	r.Record("messages while it was away", float64(len(l.Incoming())), "")
	r.Record("calls that it refused", float64(hook.Findings().Failed), "")
	r.RequireZero("messages without an event", len(lost))
	r.NoteAll("it has no event: %s", lost)
	shown, err := awaitSettled(ctx, fx, 0, id)
	if err != nil {
		return err
	}
	r.RequireZero("dead letters", shown.Dead)
	f := hook.Findings()
	f.Disordered = disordered
	return judgeOrder(ctx, fx, r, f, l)
}

// startEndpoint starts a receiver and makes a webhook for it, of a cliente or of every one.
func startEndpoint(ctx context.Context, fx *harness.Fixture, c ownership.Cliente) (*receiver.Receiver, string, error) {
	hook, err := receiver.Start(fx.Opts.Seed)
	if err != nil {
		return nil, "", err
	}
	made, err := fx.Balancer.Client().Deliver(ctx, c, cluster.Webhook{Events: []string{"message"}}, hook)
	if err != nil {
		hook.Close()
		return nil, "", err
	}
	return hook, made.ID, nil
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

// arrivals waits for messages at an endpoint and returns how long each took, and the IDs of those that did not come.
func arrivals(ctx context.Context, hook *receiver.Receiver, letters []workload.Message) (waits []time.Duration, missing []string) {
	waiting, cancel := context.WithTimeout(ctx, lastEvents)
	defer cancel()
	missing = hook.Await(waiting, workload.IDs(letters))
	for _, m := range letters {
		if a, ok := hook.Message(m.ID); ok {
			waits = append(waits, a.At.Sub(m.Started))
		}
	}
	return waits, missing
}

// awaitSettled waits until nothing waits for a webhook: each event was delivered or is a dead letter.
func awaitSettled(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, id string) (shown cluster.Webhook, err error) {
	waiting, cancel := context.WithTimeout(ctx, 2*fx.Opts.For+lastEvents)
	defer cancel()
	err = testkit.Await(waiting, "a webhook without waiting events", func(ctx context.Context) (bool, string, error) {
		shown, err = fx.Balancer.Client().Webhook(ctx, c, id)
		return err == nil && shown.Waiting == 0, fmt.Sprintf("%d wait, %v", shown.Waiting, err), nil
	})
	return shown, err
}

// judgeOrder reports events that came out of order or twice, and makes the checks of every scenario.
func judgeOrder(ctx context.Context, fx *harness.Fixture, r *harness.Result, f receiver.Findings, l *workload.Load) error {
	r.RequireZero("events out of order", len(f.Disordered))
	r.NoteAll("out of order: %s", f.Disordered)
	r.RequireZero("messages with two events", len(f.Doubled))
	r.NoteAll("two events: %s", f.Doubled)
	return fx.Check(ctx, r, l, 0)
}

package faults

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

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
func refusedEvents(ctx context.Context, w *world, r *Result) error {
	hook, id, err := w.endpoint(ctx, w.clientes[0])
	if err != nil {
		return err
	}
	defer hook.Close()
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	l := incomingOnly(w)
	var p99 [2]float64
	lost, dead := 0, 0
	for i, phase := range []string{"none refused", "every hundredth refused"} {
		if i == 1 {
			hook.Behave(receiver.Conduct{Refuse: refused})
		}
		letters, err := w.writeOnly(ctx, l)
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
		r.noteAll("it has no event: %s", missing)
		r.spread("from phone to webhook, "+phase, waits, 0, 0, 0)
		p99[i] = quantile.Ms(waits, 0.99)
	}
	r.atMost("added to the p99 by refused events", p99[1]-p99[0], "ms", ms(maxHold))
	r.never("messages without an event", lost)
	// The last message may have been refused, and only a later one shows that the endpoint is not at fault.
	last := workload.Message{Account: w.clientes[0], Phone: writerTo(w.clientes[0]), Text: "the last one"}
	if _, err := l.Receive(ctx, last); err != nil {
		return err
	}
	shown, err := w.settled(ctx, w.clientes[0], id)
	if err != nil {
		return err
	}
	r.tell("messages refused", float64(dead), "")
	r.never("of them no dead letters", dead-shown.Dead)
	return w.judgeOrder(ctx, r, hook.Findings(), l)
}

// endpointAway has a webhook's endpoint answer 503 for a while, after which everything must arrive in order. Then it answers 404 for as
// long. Everything must arrive afterwards too, but a 404 doesn't hold up later events, so their order isn't judged.
func endpointAway(ctx context.Context, w *world, r *Result) error {
	hook, id, err := w.endpoint(ctx, 0)
	if err != nil {
		return err
	}
	defer hook.Close()
	l := incomingOnly(w)
	var lost, disordered []string
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusNotFound} {
		before := hook.Count()
		hook.Behave(receiver.Conduct{Status: status})
		letters, err := w.writeOnly(ctx, l)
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
			r.tell("from its return until all had arrived", ms(time.Since(back)), "ms")
			disordered = hook.Findings().Disordered
		} else {
			r.tell("the same after 404", ms(time.Since(back)), "ms")
		}
	}
	r.tell("messages while it was away", float64(len(l.Incoming())), "")
	r.tell("calls that it refused", float64(hook.Findings().Failed), "")
	r.never("messages without an event", len(lost))
	r.noteAll("it has no event: %s", lost)
	shown, err := w.settled(ctx, 0, id)
	if err != nil {
		return err
	}
	r.never("dead letters", shown.Dead)
	f := hook.Findings()
	f.Disordered = disordered
	return w.judgeOrder(ctx, r, f, l)
}

// endpoint starts a receiver and makes a webhook for it, of a cliente or of every one.
func (w *world) endpoint(ctx context.Context, c ownership.Cliente) (*receiver.Receiver, string, error) {
	hook, err := receiver.Start(w.o.Seed)
	if err != nil {
		return nil, "", err
	}
	made, err := w.balancer.Client().Deliver(ctx, c, cluster.Webhook{Events: []string{"message"}}, hook)
	if err != nil {
		hook.Close()
		return nil, "", err
	}
	return hook, made.ID, nil
}

// incomingOnly returns a load in which phones write at the scenario's rate, and the accounts send nothing.
func incomingOnly(w *world) *workload.Load {
	config := w.loadConfig(0)
	config.IncomingEvery = workload.Every(w.o.Rate)
	return workload.New(config)
}

// writeOnly runs the load for the scenario's duration. It returns the messages that phones wrote meanwhile, in order.
func (w *world) writeOnly(ctx context.Context, l *workload.Load) ([]workload.Message, error) {
	before := len(l.Incoming())
	l.Start(ctx)
	err := testkit.Sleep(ctx, w.o.For)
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

// settled waits until nothing waits for a webhook: each event was delivered or is a dead letter.
func (w *world) settled(ctx context.Context, c ownership.Cliente, id string) (shown cluster.Webhook, err error) {
	waiting, cancel := context.WithTimeout(ctx, 2*w.o.For+lastEvents)
	defer cancel()
	err = testkit.Await(waiting, "a webhook without waiting events", func(ctx context.Context) (bool, string, error) {
		shown, err = w.balancer.Client().Webhook(ctx, c, id)
		return err == nil && shown.Waiting == 0, fmt.Sprintf("%d wait, %v", shown.Waiting, err), nil
	})
	return shown, err
}

// judgeOrder reports events that came out of order or twice, and makes the checks of every scenario.
func (w *world) judgeOrder(ctx context.Context, r *Result, f receiver.Findings, l *workload.Load) error {
	r.never("events out of order", len(f.Disordered))
	r.noteAll("out of order: %s", f.Disordered)
	r.never("messages with two events", len(f.Doubled))
	r.noteAll("two events: %s", f.Doubled)
	return w.check(ctx, r, l, 0)
}

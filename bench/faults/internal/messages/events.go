package messages

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	callsThatFail = 0.15             // of those to the webhook
	storeAway     = 5 * time.Second  // as in postgres-kill
	gathering     = 5 * time.Second  // for which events wait before the owner of some is killed
	lastEvents    = 60 * time.Second // that the events may take at most after the end of the load
	eventWait     = 5 * time.Second  // that one may take while its cliente has a session, and the webhook is not paused
)

// events has phones write to clientes whose events go to one webhook, at which some calls fail. Meanwhile owners are
// killed, then one with a backlog, then Postgres is, then etcd is away, then WhatsApp lets one account not in while it is
// written to. Every message that WhatsApp knows of, in either direction, must be at the webhook in the end: once, signed, and in
// order.
func events(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	hook, err := receiver.Start(fx.Opts.Seed)
	if err != nil {
		return err
	}
	defer hook.Close()
	made, err := fx.Balancer.Client().Deliver(ctx, 0, cluster.Webhook{}, hook)
	if err != nil {
		return err
	}
	hook.Behave(receiver.Conduct{FailShare: callsThatFail})
	config := fx.LoadConfig(max(fx.Opts.Rate/5, 1))
	if fx.Opts.Rate > 0 {
		config.IncomingEvery = workload.Every(fx.Opts.Rate)
	}
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	if err := fx.KillRepeatedly(ctx, r); err != nil {
		return err
	}
	paused, err := killWithBacklog(ctx, fx, r, made.ID)
	if err != nil {
		return err
	}
	outage, err := withoutPostgres(ctx, fx)
	if err != nil {
		return err
	}
	if err := withoutEtcd(ctx, fx); err != nil {
		return err
	}
	left := time.Now()
	kept, err := writeToAbsent(ctx, fx, l, fx.Accounts[0])
	if err != nil {
		return err
	}
	absence := func(m workload.Message) bool { return m.Account == fx.Accounts[0] && m.Started.After(left) }
	if err := fx.Finish(ctx, r, l, -1, -1, 0); err != nil {
		return err
	}
	return judgeEvents(ctx, fx, r, l, hook, []harness.Span{paused, outage}, kept, absence)
}

// killWithBacklog pauses the webhook, kills the node with most clientes once events wait, and has the webhook go on when all
// have an owner again. It returns when the webhook was paused.
func killWithBacklog(ctx context.Context, fx *harness.Fixture, r *harness.Result, webhook string) (paused harness.Span, err error) {
	paused.From = time.Now()
	if err := fx.Balancer.Client().PauseWebhook(ctx, 0, webhook, true); err != nil {
		return paused, err
	}
	if err := testkit.Sleep(ctx, gathering); err != nil {
		return paused, err
	}
	n, its, err := fx.Busiest(ctx)
	if err != nil {
		return paused, err
	}
	n.Kill()
	fx.Opts.Logf("%s is dead, and events of %d clientes wait", n.Name(), len(its))
	if err := n.Start(ctx); err != nil {
		return paused, err
	}
	if err := fx.AwaitRejoin(ctx, n, r); err != nil {
		return paused, err
	}
	err = fx.Balancer.Client().PauseWebhook(ctx, 0, webhook, false)
	paused.To = time.Now()
	return paused, err
}

// withoutPostgres kills Postgres, starts it again, and returns when it was away.
func withoutPostgres(ctx context.Context, fx *harness.Fixture) (away harness.Span, err error) {
	away.From = time.Now()
	fx.Store.Server.Kill()
	fx.Opts.Logf("Postgres is dead")
	slept := testkit.Sleep(ctx, storeAway)
	starting, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	err = cmp.Or(slept, fx.Store.Server.Run(starting))
	away.To = time.Now()
	if err == nil {
		_, err = fx.SendFromAll(ctx)
	}
	return away, err
}

// withoutEtcd pauses etcd for as long as was asked for, which is longer than its leases.
func withoutEtcd(ctx context.Context, fx *harness.Fixture) error {
	fx.Opts.Logf("etcd is away")
	for _, e := range fx.Etcd {
		if err := e.Pause(); err != nil {
			return err
		}
	}
	slept := testkit.Sleep(ctx, fx.Opts.For)
	for _, e := range fx.Etcd {
		if err := e.Resume(); err != nil {
			return err
		}
	}
	fx.Opts.Logf("etcd is back")
	return slept
}

// writeToAbsent has a phone write to a cliente that WhatsApp does not let in for as long as was asked for. It returns the
// messages, in the order in which they were written.
func writeToAbsent(ctx context.Context, fx *harness.Fixture, l *workload.Load, c ownership.Cliente) (written []workload.Message,
	err error) {
	number := cluster.NumberOf(c)
	begun := time.Now()
	for _, kind := range []string{fault.Refuse, fault.Drop} {
		if err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: kind, Number: number}); err != nil {
			return nil, err
		}
	}
	fx.Opts.Logf("cliente %s is away", c)
	for n := range fx.Opts.Many {
		m, err := l.Receive(ctx, workload.Message{Account: c, Phone: harness.WriterTo(c), Text: fmt.Sprintf("while %s was away: %d", c, n)})
		if err != nil {
			return nil, err
		}
		written = append(written, m)
	}
	slept := testkit.Sleep(ctx, fx.Opts.For-time.Since(begun))
	fx.Opts.Logf("cliente %s may come back", c)
	return written, cmp.Or(fx.Emulator.ClearFaults(ctx), slept)
}

// judgeEvents compares what the webhook was given with what was written and sent. The load has ended. Nothing could be
// delivered while the webhook or the store was away; what was kept for an absent account must come in the order in which it was
// written. Its events have a backlog before them, so that letters since its absence are told apart.
func judgeEvents(ctx context.Context, fx *harness.Fixture, r *harness.Result, l *workload.Load, hook *receiver.Receiver,
	away []harness.Span,
	kept []workload.Message, sinceAbsence func(workload.Message) bool) error {
	all := workload.IDs(slices.Concat(l.Incoming(), l.Outgoing()))
	waiting, cancel := context.WithTimeout(ctx, lastEvents)
	defer cancel()
	lost := hook.Await(waiting, all)
	f := hook.Findings()
	r.Record("messages with an event", float64(len(all)-len(lost)), "")
	r.RequireZero("messages without an event", len(lost))
	r.NoteAll("it has no event: %s", lost)
	r.RequireZero("events out of order", len(f.Disordered))
	r.NoteAll("out of order: %s", f.Disordered)
	r.RequireZero("messages with two events", len(f.Doubled))
	r.NoteAll("two events: %s", f.Doubled)
	r.RequireZero("calls not signed as they must be", len(f.Forged))
	r.NoteAll("not signed: %s", f.Forged)
	r.RequireZero("kept for an absent account, and out of order", len(workload.Compare(kept, webhookArrivals(hook, kept)).Reordered))
	r.Record("calls that failed as ordered", float64(f.Failed), "")
	r.Record("events that came again", float64(f.Repeated), "")
	var waits, beyond, after []time.Duration
	var late []string
	for _, m := range l.Incoming() {
		a, ok := hook.Message(m.ID)
		if !ok {
			continue
		}
		wait := harness.Span{m.Started, a.At}.Without(append(fx.Timeline.Offline(m.Account), away...))
		switch {
		case sinceAbsence(m):
			after = append(after, wait)
			continue
		case wait > eventWait:
			late = append(late, fmt.Sprintf("%s to cliente %s, written %s, at the webhook %s as %s, %d calls before", m.ID, m.Account,
				m.Started.Format("15:04:05.000"), a.At.Format("15:04:05.000"), a.ID, a.Failed))
		}
		waits, beyond = append(waits, a.At.Sub(m.Started)), append(beyond, wait)
	}
	r.RecordDurations("from phone to webhook", waits, 0, 0, 0)
	r.RecordDurations("of it while nothing was away", beyond, 0, 0, eventWait)
	r.NoteAll("late: %s", late)
	r.RecordDurations("from an absent account's return to the webhook", after, 0, 0, 0)
	fx.Explain(r, lost)
	return nil
}

// webhookArrivals returns the arrivals of one account's incoming messages at the webhook, in the order of their sequence numbers.
func webhookArrivals(hook *receiver.Receiver, incoming []workload.Message) []workload.Arrival {
	var arrivals []workload.Arrival
	sequence := make(map[string]int64) // by text
	for _, m := range incoming {
		if event, ok := hook.Message(m.ID); ok {
			arrivals = append(arrivals, workload.Arrival{Phone: m.Phone, Text: m.Text})
			sequence[m.Text] = event.Sequence
		}
	}
	slices.SortFunc(arrivals, func(a, b workload.Arrival) int { return cmp.Compare(sequence[a.Text], sequence[b.Text]) })
	return arrivals
}

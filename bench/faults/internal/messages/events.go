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
	deliveryFailRate = 0.15             // fraction of webhook deliveries that fail
	storeOutage      = 5 * time.Second  // as in postgres-kill
	backlogTime      = 5 * time.Second  // how long events queue up before their owner is killed
	drainTimeout     = 60 * time.Second // for the last events to arrive after the load has stopped
	maxEventLatency  = 5 * time.Second  // threshold for delivery while the account is online and the webhook isn't paused
)

// events has phones write to accounts whose events go to one webhook, where some deliveries fail. Meanwhile it kills
// owners, then an owner with a backlog, then Postgres. It then pauses etcd, and finally keeps one account offline while
// messages are sent to it. Every message that WhatsApp has seen, in either direction, must reach the webhook once,
// signed and in order.
func events(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	hook, err := receiver.Start(fx.Opts.Seed)
	if err != nil {
		return err
	}
	defer hook.Close()
	created, err := fx.Balancer.Client().AddReceiver(ctx, 0, cluster.Webhook{}, hook)
	if err != nil {
		return err
	}
	hook.SetBehavior(receiver.Behavior{FailRate: deliveryFailRate})
	config := fx.LoadConfig(max(fx.Opts.Rate/5, 1))
	if fx.Opts.Rate > 0 {
		config.IncomingEvery = workload.Every(fx.Opts.Rate)
	}
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	if err := fx.KillRepeatedly(ctx, r, harness.Immediately); err != nil {
		return err
	}
	paused, err := killWithBacklog(ctx, fx, r, created.ID)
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
	offlineAt := time.Now()
	queued, err := writeToOffline(ctx, fx, l, fx.Accounts[0])
	if err != nil {
		return err
	}
	sinceOffline := func(m workload.Message) bool { return m.Account == fx.Accounts[0] && m.Started.After(offlineAt) }
	if err := fx.Finish(ctx, r, l, -1, -1, 0); err != nil {
		return err
	}
	return checkEvents(ctx, fx, r, l, hook, []harness.Span{paused, outage}, queued, sinceOffline)
}

// killWithBacklog pauses the webhook, kills the busiest node once events have queued up, and resumes the webhook when
// all accounts have an owner again. It returns the span of the pause.
func killWithBacklog(ctx context.Context, fx *harness.Fixture, r *harness.Result, webhook string) (paused harness.Span, err error) {
	paused.From = time.Now()
	if err := fx.Balancer.Client().PauseWebhook(ctx, 0, webhook, true); err != nil {
		return paused, err
	}
	if err := testkit.Sleep(ctx, backlogTime); err != nil {
		return paused, err
	}
	n, owned, err := fx.Busiest(ctx)
	if err != nil {
		return paused, err
	}
	n.Kill()
	fx.Opts.Logf("killed %s with pending events of %d accounts", n.Name(), len(owned))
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

// withoutPostgres kills and restarts Postgres, and returns the span of the outage.
func withoutPostgres(ctx context.Context, fx *harness.Fixture) (outage harness.Span, err error) {
	outage.From = time.Now()
	fx.Store.Server.Kill()
	fx.Opts.Logf("killed Postgres")
	sleepErr := testkit.Sleep(ctx, storeOutage)
	startCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	err = cmp.Or(sleepErr, fx.Store.Server.Run(startCtx))
	outage.To = time.Now()
	if err == nil {
		_, err = fx.SendFromAll(ctx)
	}
	return outage, err
}

// withoutEtcd pauses etcd for the scenario's duration, which outlasts its leases.
func withoutEtcd(ctx context.Context, fx *harness.Fixture) error {
	fx.Opts.Logf("pausing etcd")
	for _, e := range fx.Etcd {
		if err := e.Pause(); err != nil {
			return err
		}
	}
	sleepErr := testkit.Sleep(ctx, fx.Opts.For)
	for _, e := range fx.Etcd {
		if err := e.Resume(); err != nil {
			return err
		}
	}
	fx.Opts.Logf("resumed etcd")
	return sleepErr
}

// writeToOffline keeps an account from logging in for the scenario's duration, and has a phone write to it. It returns
// the messages in order.
func writeToOffline(ctx context.Context, fx *harness.Fixture, l *workload.Load, c ownership.Cliente) (written []workload.Message,
	err error) {
	number := cluster.NumberOf(c)
	start := time.Now()
	for _, kind := range []string{fault.Refuse, fault.Drop} {
		if err := fx.Emulator.SetFault(ctx, fault.Fault{Kind: kind, Number: number}); err != nil {
			return nil, err
		}
	}
	fx.Opts.Logf("account %s is offline", c)
	for n := range fx.Opts.Many {
		m, err := l.Receive(ctx, workload.Message{Account: c, Phone: harness.WriterTo(c), Text: fmt.Sprintf("while %s was away: %d", c, n)})
		if err != nil {
			return nil, err
		}
		written = append(written, m)
	}
	sleepErr := testkit.Sleep(ctx, fx.Opts.For-time.Since(start))
	fx.Opts.Logf("account %s may log in again", c)
	return written, cmp.Or(fx.Emulator.ClearFaults(ctx), sleepErr)
}

// checkEvents compares the webhook's events with the messages of the stopped load. Latencies exclude outages, the spans
// in which the webhook was paused or the store was down. The messages in queued, which waited for an offline account,
// must arrive in order. Messages for which sinceOffline is true wait behind that backlog, so their latencies are
// recorded separately.
func checkEvents(ctx context.Context, fx *harness.Fixture, r *harness.Result, l *workload.Load, hook *receiver.Receiver,
	outages []harness.Span,
	queued []workload.Message, sinceOffline func(workload.Message) bool) error {
	f := fx.CheckEvents(ctx, r, l, hook, drainTimeout)
	r.RequireZero("events out of order", len(f.OutOfOrder))
	r.NoteAll("out of order: %s", f.OutOfOrder)
	r.RequireZero("offline backlog events out of order", len(workload.Compare(queued, webhookArrivals(hook, queued)).Reordered))
	var waits, netWaits, after []time.Duration
	var late []string
	for _, m := range l.Incoming() {
		a, ok := hook.Message(m.ID)
		if !ok {
			continue
		}
		wait := harness.Span{From: m.Started, To: a.At}.Without(append(fx.Timeline.Offline(m.Account), outages...))
		switch {
		case sinceOffline(m):
			after = append(after, wait)
			continue
		case wait > maxEventLatency:
			late = append(late, fmt.Sprintf("%s to account %s: sent at %s, delivered at %s as %s after %d failures", m.ID, m.Account,
				m.Started.Format("15:04:05.000"), a.At.Format("15:04:05.000"), a.ID, a.Failed))
		}
		waits, netWaits = append(waits, a.At.Sub(m.Started)), append(netWaits, wait)
	}
	r.RecordDurations("webhook latency", waits, 0, 0, 0)
	r.RecordDurations("webhook latency excluding outages", netWaits, 0, 0, maxEventLatency)
	r.NoteAll("late: %s", late)
	r.RecordDurations("webhook latency after reconnecting", after, 0, 0, 0)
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

package harness

import (
	"context"
	"fmt"
	"slices"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
)

// ArrivalTimeout is how long messages may take to arrive after the load has stopped.
const ArrivalTimeout = 15 * time.Second

// maxLogins is the threshold for one device's logins within 10 s. WhatsApp treats more as an attack.
const maxLogins = 6

// Check records the checks that end every scenario: lost and duplicated messages, the referee's counts and the audit. The load, which
// is nil for a scenario without one, must have stopped. maxOverlaps limits overlapping sockets; it is negative for no limit, which is
// right for scenarios that pause processes.
func (fx *Fixture) Check(ctx context.Context, r *Result, l *workload.Load, maxOverlaps int) error {
	if l == nil {
		l = workload.New(workload.Config{})
	}
	var harnessErrs []string
	for _, err := range slices.Concat(fx.errs, l.Errors(), fx.Timeline.Errors()) {
		harnessErrs = append(harnessErrs, err.Error())
	}
	r.NoteAll("harness: %s", harnessErrs)
	if err := fx.checkMessages(ctx, r, l); err != nil {
		return err
	}
	if err := fx.checkReferee(ctx, r, maxOverlaps); err != nil || fx.Audit == nil {
		return err
	}
	return fx.Audit.Record(ctx, r)
}

// checkMessages records the messages of the load that were lost, duplicated or reordered.
func (fx *Fixture) checkMessages(ctx context.Context, r *Result, l *workload.Load) error {
	stuck := fx.Timeline.AwaitReceipts(ctx, l.Incoming(), ArrivalTimeout)
	lostIncoming := stuck
	if len(stuck) > 0 {
		// WhatsApp delivers unacknowledged messages again at the next login, so force one.
		if err := fx.DropSockets(ctx); err != nil {
			return err
		}
		lostIncoming = fx.Timeline.AwaitReceipts(ctx, stuck, ArrivalTimeout)
	}
	r.AtMost("incoming messages stalled until the next login", float64(len(stuck)), "", 0)
	r.NoteAll("not acknowledged before the next login: %s", workload.Describe(stuck))
	f, err := workload.CheckPhones(ctx, fx.Emulator, FriendNumbers(), l.Outgoing(), ArrivalTimeout)
	if err != nil {
		return err
	}
	r.RequireZero("lost outgoing messages", len(f.Lost))
	r.NoteAll("acknowledged but not delivered to the phone: %s", workload.Describe(f.Lost))
	r.RequireZero("lost incoming messages", len(lostIncoming))
	r.NoteAll("incoming message never acknowledged: %s", workload.Describe(lostIncoming))
	r.RequireZero("duplicated messages", len(f.Duplicated))
	r.NoteAll("duplicated: %s", workload.Describe(f.Duplicated))
	r.Record("reordered messages", float64(len(f.Reordered)), "") // not a failure: a phone may have asked for a message again
	fx.Explain(r, workload.IDs(slices.Concat(f.Lost, lostIncoming)))
	return nil
}

// checkReferee records what the emulator's referee has counted since the accounts were paired.
func (fx *Fixture) checkReferee(ctx context.Context, r *Result, maxOverlaps int) error {
	stats, err := fx.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	r.RequireZero("forks of Signal ratchets", int(stats.RatchetForks-fx.Baseline.RatchetForks))
	if n := int(stats.Undecryptable - fx.Baseline.Undecryptable); fx.PhonesForget {
		r.Record("undecryptable messages", float64(n), "")
	} else {
		r.RequireZero("undecryptable messages", n)
	}
	r.RequireZero("messages without recipient devices", int(stats.Empty-fx.Baseline.Empty))
	if n := float64(stats.Overlaps - fx.Baseline.Overlaps); maxOverlaps < 0 {
		r.Record("overlaps of an account's connections", n, "")
	} else {
		r.AtMost("overlaps of an account's connections", n, "", float64(maxOverlaps))
	}
	r.AtMost("most logins of one device in 10 s", float64(stats.MaxLogins10s), "", maxLogins)
	r.Record("connections replaced by a new login", float64(stats.Conflicts-fx.Baseline.Conflicts), "")
	r.Record("messages resent with the same ID", float64(stats.Duplicates-fx.Baseline.Duplicates), "")
	var violations []string
	for _, e := range fx.Timeline.Violations() {
		violations = append(violations,
			fmt.Sprintf("#%d %s %s %s login %d %s", e.N, e.At.Format("15:04:05.000"), e.Kind, e.Device, e.Login, e.Detail))
	}
	r.NoteAll("emulator violation: %s", violations)
	return nil
}

// CheckEvents waits for up to the timeout until every message of a stopped load has reached a webhook, and records the events that were
// lost, duplicated or forged. It leaves their order to the caller, because some failures of an endpoint may change it.
func (fx *Fixture) CheckEvents(ctx context.Context, r *Result, l *workload.Load, hook *receiver.Receiver,
	timeout time.Duration) receiver.Findings {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	all := workload.IDs(slices.Concat(l.Incoming(), l.Outgoing()))
	lost := hook.Await(ctx, all)

	f := hook.Findings()
	r.Record("messages with an event", float64(len(all)-len(lost)), "")
	r.RequireNone("messages without an event", lost)
	r.RequireNone("messages with duplicated events", f.Duplicated)
	r.RequireNone("sequence numbers used twice", f.Reused)
	r.RequireNone("deliveries with an invalid signature", f.Forged)
	r.Record("injected delivery failures", float64(f.Failed), "")
	r.Record("events redelivered", float64(f.Repeated), "")
	fx.Explain(r, lost)
	return f
}

// maxExplained limits how many messages Explain covers, since their histories are mostly alike.
const maxExplained = 3

// Explain adds notes with the emulator's events and the nodes' log lines for the given message IDs.
func (fx *Fixture) Explain(r *Result, ids []string) {
	for _, id := range ids[:min(len(ids), maxExplained)] {
		var seen []string
		for _, e := range fx.Timeline.History(id) {
			seen = append(seen, fmt.Sprintf("%s %s %s login %d peer %s code %d %s", e.At.Format("15:04:05.000"), e.Kind, e.Device, e.Login, e.Peer,
				e.Code, e.Detail))
		}
		for _, n := range fx.Nodes() {
			for _, line := range LogLines(n, id) {
				seen = append(seen, n.Name()+": "+line)
			}
		}
		r.NoteAll("history of message "+id+": %s", seen)
	}
}

// Finish lets the load run for another WarmUp, stops it, waits until all accounts are READY, and calls Check.
// maxFailures and maxLatency are thresholds for sends, unless they are negative.
func (fx *Fixture) Finish(ctx context.Context, r *Result, l *workload.Load, maxFailures int, maxLatency time.Duration,
	maxOverlaps int) error {
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	l.Stop()
	recordSends(r, l, maxFailures, maxLatency)
	fx.AwaitReady(ctx, r)
	r.AtMost("accounts that did not recover", float64(fx.notReady), "", 0)
	return fx.Check(ctx, r, l, maxOverlaps)
}

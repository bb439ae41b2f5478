package faults

import (
	"context"
	"fmt"
	"slices"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
)

// takeLimit is how long after the end of the load incoming messages may still be on their way.
const takeLimit = 15 * time.Second

// mostLogins is the bar of every scenario: more logins of one device in 10 s, and WhatsApp takes it for
// an attack.
const mostLogins = 6

// check records the checks that end every scenario: lost and duplicated messages, the referee's counts and the audit. The load, which
// is nil for a scenario without one, must have stopped. maxOverlaps limits overlapping sockets; it is negative for no limit, which is
// right for scenarios that pause processes.
func (w *world) check(ctx context.Context, r *Result, l *workload.Load, maxOverlaps int) error {
	if l == nil {
		l = workload.New(workload.Config{})
	}
	var troubles []string
	for _, err := range slices.Concat(w.troubles, l.Errors(), w.watch.Errors()) {
		troubles = append(troubles, err.Error())
	}
	r.noteAll("harness: %s", troubles)
	if err := w.checkMessages(ctx, r, l); err != nil {
		return err
	}
	if err := w.checkReferee(ctx, r, maxOverlaps); err != nil || w.audit == nil {
		return err
	}
	return w.audit.sum(ctx, r)
}

// checkMessages records the messages of the load that were lost, duplicated or reordered.
func (w *world) checkMessages(ctx context.Context, r *Result, l *workload.Load) error {
	stuck := w.watch.AwaitReceipts(ctx, l.Incoming(), takeLimit)
	lostIncoming := stuck
	if len(stuck) > 0 {
		// WhatsApp delivers unacknowledged messages again at the next login, so force one.
		if err := w.dropAll(ctx); err != nil {
			return err
		}
		lostIncoming = w.watch.AwaitReceipts(ctx, stuck, takeLimit)
	}
	r.atMost("incoming that waits for the next login", float64(len(stuck)), "", 0)
	r.noteAll("not acknowledged before the next login: %s", workload.Describe(stuck))
	f, err := workload.CheckPhones(ctx, w.Emulator, friendNumbers(), l.Outgoing(), takeLimit)
	if err != nil {
		return err
	}
	r.never("lost sent", len(f.Lost))
	r.noteAll("acknowledged, and not on the phone: %s", workload.Describe(f.Lost))
	r.never("lost incoming", len(lostIncoming))
	r.noteAll("written to a cliente, and never acknowledged: %s", workload.Describe(lostIncoming))
	r.never("doubled", len(f.Duplicated))
	r.noteAll("doubled: %s", workload.Describe(f.Duplicated))
	r.tell("reordered", float64(len(f.Reordered)), "") // not a failure: a phone may have asked for a message again
	w.stories(r, workload.IDs(slices.Concat(f.Lost, lostIncoming)))
	return nil
}

// checkReferee records what the emulator's referee has counted since the accounts were paired.
func (w *world) checkReferee(ctx context.Context, r *Result, maxOverlaps int) error {
	stats, err := w.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	r.never("forks", int(stats.RatchetForks-w.begun.RatchetForks))
	if n := int(stats.Undecryptable - w.begun.Undecryptable); w.forgetful {
		r.tell("undecryptable", float64(n), "")
	} else {
		r.never("undecryptable", n)
	}
	r.never("empty sends", int(stats.Empty-w.begun.Empty))
	if n := float64(stats.Overlaps - w.begun.Overlaps); maxOverlaps < 0 {
		r.tell("overlaps", n, "")
	} else {
		r.atMost("overlaps", n, "", float64(maxOverlaps))
	}
	r.atMost("most logins of one device in 10 s", float64(stats.MostLogins10s), "", mostLogins)
	r.tell("conflicts", float64(stats.Conflicts-w.begun.Conflicts), "")
	r.tell("same ID again", float64(stats.Duplicates-w.begun.Duplicates), "")
	var judged []string
	for _, e := range w.watch.Violations() {
		judged = append(judged, fmt.Sprintf("#%d %s %s %s login %d %s", e.N, e.At.Format("15:04:05.000"), e.Kind, e.Device, e.Login, e.Detail))
	}
	r.noteAll("referee: %s", judged)
	return nil
}

// mostStories is how many messages are told of: they are mostly alike.
const mostStories = 3

// stories tells what became of messages, by their IDs: what the emulator saw, and what the nodes said.
func (w *world) stories(r *Result, ids []string) {
	for _, id := range ids[:min(len(ids), mostStories)] {
		var seen []string
		for _, e := range w.watch.History(id) {
			seen = append(seen, fmt.Sprintf("%s %s %s login %d peer %s code %d %s", e.At.Format("15:04:05.000"), e.Kind, e.Device, e.Login, e.Peer,
				e.Code, e.Detail))
		}
		for _, n := range w.Nodes() {
			for _, line := range linesWith(n, id) {
				seen = append(seen, n.Name()+": "+line)
			}
		}
		r.noteAll("story of "+id+": %s", seen)
	}
}

// finish ends the load and checks everything.
func (w *world) finish(ctx context.Context, r *Result, l *workload.Load, failures int, worst time.Duration, overlaps int) error {
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	l.Stop()
	recordSends(r, l, failures, worst)
	w.ready(ctx, r)
	r.atMost("sessions not READY again", float64(w.notReady), "", 0)
	return w.check(ctx, r, l, overlaps)
}

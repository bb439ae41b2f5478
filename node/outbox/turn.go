package outbox

import (
	"context"
	"math"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/payload"
)

const (
	// batchSize is the number of items that a turn reads for each of its steps.
	batchSize = 32
	// turnTime is the time after which a turn starts no more sends. Callers see the results only when the turn ends, and other accounts
	// may be waiting for theirs. With much shorter turns, a busy node would spend a large share of its time on storing results.
	turnTime = time.Second
	// suspendedInterval is the time between the turns of a suspended account. Resuming it wakes the outbox, unless that request fails.
	suspendedInterval = time.Minute
	// noTurn is the wait of an outbox that only a poll can give another turn.
	noTurn = time.Duration(math.MaxInt64)
)

// turn is one round of work on an outbox. Its times are by the database's clock.
type turn struct {
	*Account
	status  account.OutboxStatus
	started time.Time // status.Now by this node's clock

	results    []account.OutboxResult
	pacedUntil time.Time
	next       time.Time // when an item may be ready to send, ignoring the pace and the sending hours; zero if none is expected
	nextReply  time.Time // like next, for replies
	blocked    bool      // items are due, but the account is offline
}

// takeTurn runs a turn, and returns the time until the next one.
func (a *Account) takeTurn(ctx context.Context) (wait time.Duration, err error) {
	a.holdsNone.Store(false)
	writers := a.takeWriters()
	status, err := a.parts.Queue.Status(ctx)
	if err != nil {
		return 0, err
	}
	if status.Version == 0 {
		a.holdsNone.Store(true)
		return noTurn, nil
	}
	t := &turn{Account: a, status: status, started: time.Now(), pacedUntil: status.PacedUntil, next: status.NextAttempt}
	if status.HasHeld && len(writers) > 0 {
		if err := a.parts.Queue.Release(ctx, writers); err != nil {
			return 0, err
		}
	}
	for _, step := range []func(context.Context) error{t.report, t.expire, t.send} {
		if err := step(ctx); err != nil {
			return 0, err
		}
	}
	return t.end(ctx)
}

// now returns the current time by the database's clock. It errs on the early side, so that nothing is sent before its time.
func (t *turn) now() time.Time { return t.status.Now.Add(time.Since(t.started)) }

// expect records that an item may be ready to send at a time.
func (t *turn) expect(at time.Time) { t.next = earliest(t.next, at) }

// earliest returns the earlier of two times, of which the zero time means never.
func earliest(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// report stores the events about items. That is a step of its own, so that a crash can't lose an event, and so that items can be canceled
// or fail without an owner. The next turn follows immediately, and finds out when another event is due.
func (t *turn) report(ctx context.Context) error {
	if due := t.status.NextReport; due.IsZero() || due.After(t.status.Now) {
		return nil
	}
	items, err := t.parts.Queue.Unreported(ctx, t.status.Now, batchSize)
	if err != nil {
		return err
	}

	for _, item := range items {
		if jids, err := t.scheduler.cfg.ParseChat(item.To); err == nil {
			item.Chat = jids[0] // the stored key may be the number's other national form, which the caller wouldn't recognize
		}
		e := payload.OutboxEvent(&item)
		if err := t.parts.PutEvent(ctx, e.Name, e.At, e.Payload); err != nil {
			return err
		}
	}
	return t.parts.Queue.MarkReported(ctx, items)
}

// expire ends the items whose deadline has passed.
func (t *turn) expire(ctx context.Context) error {
	if deadline := t.status.NextDeadline; deadline.IsZero() || deadline.After(t.status.Now) {
		return nil
	}
	items, err := t.parts.Queue.Overdue(ctx, t.status.Now, batchSize)
	for _, item := range items {
		if item.State == account.OutboxSent {
			t.results = append(t.results, account.OutboxResult{ID: item.ID, State: account.OutboxSent})
			continue
		}
		r := failed(&item, codes.OutboxExpired, codes.OutboxExpired.Text)
		if item.State == account.OutboxQueued {
			r.State = account.OutboxExpired
		}
		if item.Error.Message != "" {
			r.Error.Message += ". The last error was: " + item.Error.Message
		}
		t.results = append(t.results, r)
		t.scheduler.metrics.expired.Inc()
	}
	return err
}

// send sends a reply, or else due items for as long as the pace, the sending hours and turnTime allow.
func (t *turn) send(ctx context.Context) error {
	if t.parts.Settings().Plan.Suspended {
		if !t.status.NextDeadline.IsZero() { // items are waiting
			t.next = t.now().Add(suspendedInterval)
		}
		return nil
	}

	_, online := t.parts.Session.Online()
	now := t.now()
	if online { // the pace may have been lowered since the last message
		t.pacedUntil = earliest(latest(t.pacedUntil, now), now.Add(max(t.pace(1), minBackoff)))
	}
	if found, err := t.sendReply(ctx, online); found || err != nil {
		return err
	}
	if t.firstSlot(now).After(now) {
		t.expect(now)
		return nil
	}
	if !online {
		items, err := t.parts.Queue.DueItems(ctx, t.status.Now, t.status.HasHeld, 1)
		t.blocked = len(items) > 0
		return err
	}
	items, err := t.dueItems(ctx)
	if err != nil {
		return err
	}
	if len(items) == batchSize {
		t.expect(t.status.Now)
	}
	var postponed []string // chats
	for i := range items {
		item := &items[i]
		if slices.Contains(postponed, item.Chat) {
			continue
		}
		if i > 0 && (time.Since(t.started) >= turnTime || t.pacedUntil.After(t.now())) {
			t.expect(t.status.Now)
			break
		}
		r, proceed := t.attempt(ctx, item)
		if r.ID != "" {
			t.results = append(t.results, r)
		}
		if !proceed {
			t.expect(t.status.Now)
			break
		}
		if r.State == "" {
			postponed = append(postponed, item.Chat)
			t.expect(r.RetryAt)
		}
	}
	return nil
}

// pace returns the pause after a message. jitter is between 0 and 1, and adds up to 50%.
func (t *turn) pace(jitter float64) time.Duration {
	rules := t.parts.Settings().Rules
	return time.Duration(float64(rules.OutboxPace()) * (1 + jitter/2))
}

// firstSlot returns the first time from the given one at which the pace, WhatsApp's rate limit and the sending hours allow a message.
func (t *turn) firstSlot(from time.Time) time.Time {
	return t.parts.Settings().Rules.Hours.NextOpen(latest(from, latest(t.pacedUntil, t.throttledUntil)))
}

// dueItems returns the items to send: those with the highest priority. Held items are among them only if the account may start chats.
func (t *turn) dueItems(ctx context.Context) ([]account.DueItem, error) {
	withHeld := false
	if t.status.HasHeld {
		var next account.NextNewChat
		if err := t.parts.Session.Do(ctx, &next); err != nil {
			return nil, err
		}
		if withHeld = next.At.IsZero(); !withHeld {
			t.expect(t.now().Add(time.Until(next.At)))
		}
	}

	for priority := t.status.TopPriority; priority > account.PriorityNormal; priority-- {
		items, err := t.parts.Queue.DueWithPriority(ctx, t.status.Now, priority, withHeld, batchSize)
		if err != nil || len(items) > 0 {
			t.expect(t.status.Now) // other items may be due too
			return items, err
		}
	}
	return t.parts.Queue.DueItems(ctx, t.status.Now, withHeld, batchSize)
}

// end stores the results, and returns the time until the next turn.
func (t *turn) end(ctx context.Context) (wait time.Duration, err error) {
	dueAt := earliest(t.status.NextDeadline, t.status.NextReport)
	if !t.next.IsZero() {
		dueAt = earliest(dueAt, t.firstSlot(latest(t.next, t.now())))
	}
	if !t.nextReply.IsZero() {
		dueAt = earliest(dueAt, latest(t.nextReply, t.replySlot()))
	}
	if slices.ContainsFunc(t.results, needsReport) {
		dueAt = t.now()
	}
	err = t.parts.Queue.EndTurn(ctx, account.OutboxTurn{
		Results: t.results, PacedUntil: t.pacedUntil, DueAt: dueAt, Version: t.status.Version, Blocked: t.blocked,
	})
	if err != nil {
		return 0, err
	}
	t.holdsNone.Store(!t.status.HasHeld && !slices.ContainsFunc(t.results, func(r account.OutboxResult) bool { return r.Held }))
	if dueAt.IsZero() {
		return noTurn, nil
	}
	wait = dueAt.Sub(t.now())
	if t.blocked {
		t.park(parking{t.status.Version, time.Now().Add(wait)})
	}
	return wait, nil
}

func needsReport(r account.OutboxResult) bool {
	return r.State == account.OutboxFailed || r.State == account.OutboxExpired
}

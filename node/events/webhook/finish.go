package webhook

import (
	"context"
	"time"

	"session-manager/node/account"
)

// deadLetter is a pending write: a dead letter to store, or to delete if it has since been delivered.
type deadLetter struct {
	account.DeadLetter
	delivered bool
}

// deliveryKey identifies an event of the account at one webhook.
type deliveryKey struct {
	webhook  string
	sequence int64
}

// maxSkips is how many unwanted events may pass before the cursors of idle webhooks are stored, so that the next owner has less of
// the log to read.
const maxSkips = 64

// saveIdleCursors schedules a write of the cursors of all webhooks that have no backlog.
func (q *AccountQueue) saveIdleCursors() {
	q.skips = 0
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		if h.active() && h.activeVersion <= q.readVersion && q.backlogs[laneKey{h.ID, ordered}] == nil {
			q.saveCursor(h.ID, q.last)
		}
	}
}

// saveCursor schedules a write of a cursor.
func (q *AccountQueue) saveCursor(webhook string, sequence int64) {
	if q.cursors == nil {
		q.cursors = make(map[string]int64)
	}
	q.cursors[webhook] = max(q.cursors[webhook], sequence)
	q.dispatcher.unsaved.add(q)
}

// saveDeadLetter schedules a write of a dead letter. It replaces a pending write for the same event, because one
// statement can't change a row twice.
func (q *AccountQueue) saveDeadLetter(l deadLetter) {
	if q.deadLetters == nil {
		q.deadLetters = make(map[deliveryKey]deadLetter)
	}
	before := len(q.deadLetters)
	q.deadLetters[deliveryKey{l.Webhook, l.Sequence}] = l
	q.dispatcher.unsaved.deadLetters += len(q.deadLetters) - before
	q.dispatcher.unsaved.add(q)
}

// Finish ends delivery for an account that is being released. No new call starts, calls in flight get finishTimeout to
// end, and their results are stored. If the ownership is already lost or the dispatcher has stopped, Finish doesn't
// wait.
func (q *AccountQueue) Finish() {
	cause := context.Cause(q.hold.Context())
	d := q.dispatcher
	d.mu.Lock()
	defer d.mu.Unlock()
	abandon := isLost(cause) || d.closed
	if q.done || q.closing && !abandon {
		return
	}
	q.closing = true
	for k, b := range q.backlogs {
		b.dropQueue()
		if !b.isInUse() {
			b.endpoint.remove(b)
			delete(q.backlogs, k)
		}
	}
	if abandon {
		q.end()
		return
	}
	if q.finishIfIdle(); q.done {
		return
	}
	time.AfterFunc(finishTimeout, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		for _, b := range q.backlogs {
			b.cancel()
		}
	})
	time.AfterFunc(2*finishTimeout, func() { // the store doesn't respond
		d.mu.Lock()
		defer d.mu.Unlock()
		q.end()
	})
}

// finishIfIdle ends a closing queue once it has no calls in flight and its state is stored.
func (q *AccountQueue) finishIfIdle() {
	switch {
	case !q.closing || q.done || len(q.backlogs) > 0:
	case len(q.cursors) > 0 || len(q.deadLetters) > 0:
		notify(q.dispatcher.unsaved.flush)
	default:
		q.end()
	}
}

// end cancels the remaining calls and runs the AfterDone callbacks.
func (q *AccountQueue) end() {
	if q.done {
		return
	}
	q.done = true
	for _, b := range q.backlogs {
		b.cancel()
	}
	q.dispatcher.removeQueue(q)
	for _, f := range q.onDone {
		go f()
	}
	q.onDone = nil
}

// AfterDone calls f in a new goroutine once the queue has ended.
func (q *AccountQueue) AfterDone(f func()) {
	q.dispatcher.mu.Lock()
	defer q.dispatcher.mu.Unlock()
	if q.done {
		go f()
		return
	}
	q.onDone = append(q.onDone, f)
}

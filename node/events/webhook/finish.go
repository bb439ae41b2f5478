package webhook

import (
	"context"
	"time"
)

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
	for _, l := range q.lanes {
		l.closeIfIdle()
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
		for _, l := range q.lanes {
			l.cancel()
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
	case !q.closing || q.done || len(q.lanes) > 0:
	case len(q.cursors) > 0 || len(q.deliveries) > 0:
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
	for _, l := range q.lanes {
		l.cancel()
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

package webhook

import (
	"container/heap"
	"time"
)

// endpoint is a lane of a webhook with the backlogs that wait for it. Dispatcher.mu guards it.
//
// A failure may be caused by an event or by the endpoint. If more than quickTries consecutive calls don't reach the
// receiver, and they were for more than one event, the endpoint is at fault: it is paused and then gets one call at a
// time. After quickTries such pauses it is down.
//
// A Retry-After pauses the account whose event was sent. The other accounts pause for at most maxSharedPause, or until
// the endpoint has accepted an event of one of them.
//
// The number of concurrent calls starts low for a new endpoint and at one after an outage. Each success raises it by
// one, up to Dispatcher.maxCalls. An endpoint that hangs therefore occupies few slots, and a recovering one isn't
// overrun by its backlog. Each call serves a different backlog. The other lanes pause with the ordered one, and their
// limit is constant.
type endpoint struct {
	laneKey
	dispatcher       *Dispatcher
	waiting          dueHeap[*backlog] // ordered by due time
	busy             int               // workers running
	limit            int               // maximum number of concurrent calls
	failures         int               // consecutive failed calls
	since            time.Time         // time of the first of them
	firstEvent       string            // ID of the event that failed first
	multipleEvents   bool              // another event has failed since
	pauses           int               // pauses since the last success
	down             bool
	pauseEnd         time.Time             // no calls before this time
	throttled        *AccountQueue         // account whose event last got a Retry-After
	limitsPerAccount bool                  // another account's event was accepted after that, so pauses apply per account
	rejected         int                   // events whose first attempt has failed since the last success
	stalled          map[*backlog]struct{} // deferred lane: backlogs with events that Dispatcher.resume retries early
	timer            *time.Timer
}

// pausedUntil returns the time before which no call may start.
func (e *endpoint) pausedUntil() time.Time {
	if orderedLane := e.dispatcher.endpoints[laneKey{e.webhook, ordered}]; orderedLane != nil {
		return orderedLane.pauseEnd
	}
	return e.pauseEnd
}

// isFailing reports whether the ordered lane of the webhook delivers nothing, and not because of a single event.
func (e *endpoint) isFailing() bool {
	orderedLane := e.dispatcher.endpoints[laneKey{e.webhook, ordered}]
	return orderedLane != nil && (orderedLane.pauses > 0 || orderedLane.rejected > 1)
}

// dispatch starts workers for the backlogs that are due, and sets the timer for the next one.
func (e *endpoint) dispatch() {
	now := time.Now()
	for len(e.waiting) > 0 && !e.dispatcher.closed {
		b := e.waiting[0]
		due := later(e.pausedUntil(), b.pausedUntil())
		paused := due.After(now)
		if e.down && !e.dispatcher.unsaved.isFull() { // expired events become dead letters without another call
			due = earlier(due, b.expires())
		}
		switch {
		case b.due.After(now):
			e.dispatchAfter(b.due.Sub(now))
			return
		case due.After(now):
			b.due = due
			heap.Fix(&e.waiting, 0)
		case paused && e.busy < e.dispatcher.maxCalls, e.busy < e.limit:
			heap.Pop(&e.waiting)
			b.busy = true
			e.busy++
			e.dispatcher.workers.Go(func() { e.dispatcher.work(b, e, !paused) })
		default:
			return // a worker calls dispatch again when it ends
		}
	}
	if len(e.waiting) > 0 || e.busy > 0 || e.down || e.pauseEnd.After(now) {
		return
	}
	if e.lane == ordered && e.dispatcher.endpoints[laneKey{e.webhook, deferred}] != nil { // the deferred lane needs the record of failures
		return
	}
	e.stop()
	if orderedLane := e.dispatcher.endpoints[laneKey{e.webhook, ordered}]; orderedLane != nil && e.lane == deferred {
		orderedLane.dispatch()
	}
}

// dispatchAfter schedules a call of dispatch.
func (e *endpoint) dispatchAfter(after time.Duration) {
	if e.timer != nil {
		e.timer.Stop()
	}
	e.timer = time.AfterFunc(after, func() {
		e.dispatcher.mu.Lock()
		defer e.dispatcher.mu.Unlock()
		e.dispatch()
	})
}

// stop removes the endpoint, which has nothing to deliver.
func (e *endpoint) stop() {
	if e.timer != nil {
		e.timer.Stop()
	}
	if e.dispatcher.endpoints[e.laneKey] == e {
		delete(e.dispatcher.endpoints, e.laneKey)
	}
}

// add queues a backlog until due.
func (e *endpoint) add(b *backlog, due time.Time) {
	b.due = due
	heap.Push(&e.waiting, b)
	e.dispatch()
}

// remove takes a waiting backlog out of the queue.
func (e *endpoint) remove(b *backlog) {
	delete(e.stalled, b)
	if b.index >= 0 {
		heap.Remove(&e.waiting, b.index)
	}
}

// recordSuccess records a successful call for an account, and reports whether the endpoint was down. The endpoint's
// pause ends, but pauses of individual accounts don't.
func (e *endpoint) recordSuccess(q *AccountQueue) (wasDown bool) {
	e.limitsPerAccount = e.limitsPerAccount || e.throttled != nil && e.throttled != q
	wasDown, wasPaused := e.down, !e.pauseEnd.IsZero()
	e.failures, e.multipleEvents, e.pauses, e.down, e.pauseEnd = 0, false, 0, false, time.Time{}
	e.limit, e.rejected = min(e.limit+1, e.dispatcher.maxCalls), 0
	if wasPaused {
		for ln := range transient + 1 {
			if other := e.dispatcher.endpoints[laneKey{e.webhook, ln}]; other != nil {
				other.reset()
			}
		}
	}
	return wasDown
}

// recordRejection records the failed first attempt of an event. The receiver is reachable, so the backoff of an outage
// ends. A response also raises the limit on calls; otherwise accounts would wait for each other at a receiver that acts
// on events and then rejects them.
func (e *endpoint) recordRejection(res callResult) {
	e.rejected, e.pauses, e.down = e.rejected+1, 0, false
	if res.status != 0 {
		e.limit = min(e.limit+1, e.dispatcher.maxCalls)
	}
}

// recordFailure records a failed call for an account, and reports whether the endpoint has just gone down. wait is the
// requested pause, or 0.
func (e *endpoint) recordFailure(now time.Time, q *AccountQueue, event string, wait time.Duration, t Timing) (wentDown bool) {
	if wait > 0 {
		e.throttled = q
	}
	if wait = min(wait, maxSharedPause); e.limitsPerAccount {
		wait = 0
	}
	if e.failures == 0 {
		e.since, e.firstEvent = now, event
	}
	e.failures++
	e.multipleEvents = e.multipleEvents || event != e.firstEvent
	// Calls that were in flight when a pause began don't start another.
	if e.multipleEvents && e.failures > quickTries && !e.pauseEnd.After(now) {
		e.pauses++
		wait = max(wait, t.backoff(t.Retry, e.pauses))
	}
	if !e.down && e.pauses >= quickTries {
		e.down, wentDown = true, true
	}
	if wait > 0 {
		e.limit, e.pauseEnd = 1, later(e.pauseEnd, now.Add(wait))
	}
	return wentDown
}

// isPersistent reports whether a failure should be reported in the webhook's state. It filters out endpoints with a
// per-account rate limit, which constantly reject one account and accept the next. wait is the pause that the endpoint
// has just requested, or 0.
func (e *endpoint) isPersistent(now time.Time, wait time.Duration) bool {
	if e.limitsPerAccount {
		return now.Sub(e.since) >= maxSharedPause
	}
	return e.failures >= quickTries || now.Sub(e.since)+wait >= maxSharedPause
}

// expire resumes dead-lettering expired events, once the store has saved earlier ones.
func (e *endpoint) expire() {
	if !e.down {
		return
	}
	for _, b := range e.waiting {
		b.due = earlier(b.due, b.expires())
	}
	heap.Init(&e.waiting)
	e.dispatch()
}

// reset makes all backlogs due now. It is called after a webhook was changed or dead letters were redriven. The limit on calls
// stays.
func (e *endpoint) reset() {
	now := time.Now()
	e.pauseEnd = time.Time{}
	for _, b := range e.waiting {
		b.due = now
	}
	heap.Init(&e.waiting)
	e.dispatch()
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// before implements heapItem. Backlogs are ordered by due time, and ties go to the one that failed least recently.
func (b *backlog) before(o *backlog) bool {
	return b.due.Before(o.due) || b.due.Equal(o.due) && b.lastFailure.Before(o.lastFailure)
}

func (b *backlog) setIndex(i int) { b.index = i }

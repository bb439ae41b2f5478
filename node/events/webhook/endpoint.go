package webhook

import (
	"container/heap"
	"math/rand/v2"
	"time"
)

// endpoint schedules the lanes of one kind for one webhook. Dispatcher.mu guards it.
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
// overrun by the waiting events. Each call serves a different lane. The endpoints of the other kinds pause with that of the log, and their
// limit is constant.
type endpoint struct {
	laneKey
	dispatcher *Dispatcher
	waiting    dueHeap[*lane] // ordered by due time
	lanes      int            // open lanes, including those that wait for their own calls
	busy       int            // workers running
	limit      int            // maximum number of concurrent calls
	outage
	throttled        *AccountQueue              // account whose event last got a Retry-After
	limitsPerAccount bool                       // another account's event was accepted after that, so pauses apply per account
	stalled          map[*deliveryLane]struct{} // lanes whose deliveries Dispatcher.resume retries early
	timer            *time.Timer
}

// outage describes the failures since an endpoint last accepted an event.
type outage struct {
	failures       int       // consecutive failed calls
	since          time.Time // time of the first of them
	firstEvent     string    // ID of the event that failed first
	multipleEvents bool      // another event has failed since
	pauses         int       // pauses since the last success
	down           bool
	pauseEnd       time.Time // no calls before this time
	rejected       int       // events whose first attempt has failed since the last success
}

// pausedUntil returns the time before which no call may start.
func (e *endpoint) pausedUntil() time.Time {
	if log := e.dispatcher.endpoints[laneKey{e.webhook, logKind}]; log != nil {
		return log.pauseEnd
	}
	return e.pauseEnd
}

// isFailing reports whether the logLane of the webhook delivers nothing, and not because of a single event.
func (e *endpoint) isFailing() bool {
	log := e.dispatcher.endpoints[laneKey{e.webhook, logKind}]
	return log != nil && (log.pauses > 0 || log.rejected > 1)
}

// dispatch starts workers for the lanes that are due, and sets the timer for the next one.
func (e *endpoint) dispatch() {
	now := time.Now()
	for len(e.waiting) > 0 && !e.dispatcher.closed {
		l := e.waiting[0]
		due := later(e.pausedUntil(), l.pausedUntil())
		paused := due.After(now)
		if e.down && !e.dispatcher.unsaved.isFull() { // expired events become dead letters without another call
			due = earlier(due, l.content.(*logLane).expires())
		}
		switch {
		case l.due.After(now):
			e.dispatchAfter(l.due.Sub(now))
			return
		case due.After(now):
			l.due = due
			heap.Fix(&e.waiting, 0)
		case paused && e.busy < e.dispatcher.maxCalls, e.busy < e.limit:
			heap.Pop(&e.waiting)
			e.run(l, paused)
		default:
			return // a worker calls dispatch again when it ends
		}
	}
	if e.lanes > 0 || e.down || e.pauseEnd.After(now) {
		return
	}
	if e.kind == logKind && e.dispatcher.endpoints[laneKey{e.webhook, deliveryKind}] != nil { // the deliveryLane needs the record of failures
		return
	}
	e.stop()
	if log := e.dispatcher.endpoints[laneKey{e.webhook, logKind}]; log != nil && e.kind == deliveryKind {
		log.dispatch()
	}
}

// run starts the worker for a lane that is due.
func (e *endpoint) run(l *lane, paused bool) {
	if l.isStopped() { // one of its calls is still in flight, and will close it
		return
	}
	l.busy = true
	l.due = time.Time{}
	e.busy++

	l.startWorker(urlKey{url: l.hook.URL, kind: l.kind}, func(w *worker) {
		w.paused = paused
		l.content.run(w)
	}, func() {
		l.busy = false
		e.busy--
		l.requeue()
	})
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

// add queues a lane until due.
func (e *endpoint) add(l *lane, due time.Time) {
	l.due = due
	heap.Push(&e.waiting, l)
	e.dispatch()
}

// remove takes a waiting lane out of the queue.
func (e *endpoint) remove(l *lane) {
	if l.index >= 0 {
		heap.Remove(&e.waiting, l.index)
	}
}

// recordSuccess records a successful call for an account, and reports whether the endpoint was down. The endpoint's
// pause ends, but pauses of individual accounts don't.
func (e *endpoint) recordSuccess(q *AccountQueue) (wasDown bool) {
	e.limitsPerAccount = e.limitsPerAccount || e.throttled != nil && e.throttled != q
	wasDown = e.down
	wasPaused := !e.pauseEnd.IsZero()
	e.outage = outage{}
	e.limit = min(e.limit+1, e.dispatcher.maxCalls)

	if wasPaused {
		for _, kind := range laneKinds {
			if other := e.dispatcher.endpoints[laneKey{e.webhook, kind}]; other != nil {
				other.reset()
			}
		}
	}
	return wasDown
}

// recordRejection records the failed first attempt of an event. The receiver is reachable, so the backoff of an outage
// ends. A response also raises the limit on calls; otherwise accounts would wait for each other at a receiver that acts
// on events and then rejects them.
func (e *endpoint) recordRejection(res result) {
	e.rejected++
	e.pauses = 0
	e.down = false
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
		e.since = now
		e.firstEvent = event
	}
	e.failures++
	e.multipleEvents = e.multipleEvents || event != e.firstEvent
	// Calls that were in flight when a pause began don't start another.
	if e.multipleEvents && e.failures > quickTries && !e.pauseEnd.After(now) {
		e.pauses++
		wait = max(wait, t.backoff(t.Retry, e.pauses, rand.Float64()))
	}
	if !e.down && e.pauses >= quickTries {
		e.down = true
		wentDown = true
	}
	if wait > 0 {
		e.limit = 1
		e.pauseEnd = later(e.pauseEnd, now.Add(wait))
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
	for _, l := range e.waiting {
		l.due = earlier(l.due, l.content.(*logLane).expires())
	}
	heap.Init(&e.waiting)
	e.dispatch()
}

// reset makes all lanes due now. It is called after a webhook was changed or dead letters were redriven. The limit on calls
// stays.
func (e *endpoint) reset() {
	now := time.Now()
	e.pauseEnd = time.Time{}
	for _, l := range e.waiting {
		l.due = now
	}
	heap.Init(&e.waiting)
	e.dispatch()
}

package webhook

import (
	"container/heap"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"session-manager/node/account"
)

// deferEvent moves an event to the deferred lane after a failed call. pauseAccount is true if the response pauses the
// whole account.
func (w *worker) deferEvent(h *hook, e *account.Event, res callResult, pauseAccount bool) {
	ev := &deferredEvent{DeadLetter: w.newDeadLetter(h, e, res, res.reason()), added: time.Now()}
	if ev.record(res, w.timing); ev.Attempts >= h.maxAttempts() {
		w.saveDead(ev.DeadLetter)
		return
	}
	ev.Marked = true
	w.throttle.Log(w.log, slog.LevelInfo, "webhook call failed; deferring the event",
		errors.New(ev.Reason), "webhook", h.ID, "cliente", ev.Cliente, "event", e.ID)
	w.mu.Lock()
	defer w.mu.Unlock()
	q := w.backlog.owner
	q.saveDeadLetter(deadLetter{DeadLetter: ev.DeadLetter})
	if w.backlog.hook == nil || q.closing || q.done { // the event is read from the store later
		return
	}
	b := q.backlogFor(w.backlog.hook, deferred, 0)
	if len(b.retries) > maxDeferred {
		b.hasMore = true
		return
	}
	ev.due = ev.scheduled(b, h)
	b.add(ev)
	switch {
	case pauseAccount:
		b.pauseEnd = ev.notBefore
		b.holdFor(ev, b.pauseEnd)
	case b.holdForDeployment(ev, h):
	case res.isAttempt():
		b.holdFor(ev, earlier(e.StoredAt, ev.At)) // later events have waited no longer than this one
	}
}

// add puts an event into the deferred lane, unless it is there already.
func (b *backlog) add(ev *deferredEvent) {
	if b.retries[ev.Sequence] != nil {
		return
	}
	if b.retries == nil {
		b.retries = make(map[int64]*deferredEvent)
	}
	b.retries[ev.Sequence] = ev
	if ev.keepsOrder() {
		b.joinChat(ev)
	} else {
		heap.Push(&b.deferred, ev)
	}
	b.stall()
	b.expedite(ev.due)
}

// remove takes an event that was due out of the deferred lane.
func (b *backlog) remove(ev *deferredEvent) {
	heap.Remove(&b.deferred, ev.index)
	delete(b.retries, ev.Sequence)
	b.leaveChat(ev)
}

// reschedule sets when a deferred event is due.
func (b *backlog) reschedule(ev *deferredEvent, due time.Time) {
	ev.due = due
	heap.Fix(&b.deferred, ev.index)
}

// load adds a stored event to the deferred lane. The event keeps its schedule only while the webhook is known to fail.
func (b *backlog) load(letter account.DeadLetter, h *hook) {
	if b.owner.isCollecting(&letter) {
		return
	}

	d, now := b.owner.dispatcher, time.Now()
	start := b.retryStart(now)
	ev := &deferredEvent{DeadLetter: letter, added: now, due: start}
	if ev.Attempts > 0 {
		ev.due = later(ev.scheduled(b, h), start)
		if d.failing[h.ID].since.IsZero() {
			ev.retryEarly(start, d.timing)
		}
	}
	b.add(ev)
}

// holdFor makes the ordered lane wait for the retry of an event, for at most maxHold after since. Waiting is pointless if the retry comes
// later than that, or if other events are out of order already.
func (b *backlog) holdFor(ev *deferredEvent, since time.Time) {
	if end := since.Add(maxHold); len(b.deferred) == 1 && ev.due.Before(end) {
		b.holdUntil = end
	}
}

// holdForDeployment makes the ordered lane wait for the third attempt of an event that has got a 502, and reports whether it does. A proxy
// responds with 502 while the receiver restarts, which usually takes less time than that.
func (b *backlog) holdForDeployment(ev *deferredEvent, h *hook) bool {
	t := b.owner.dispatcher.timing
	end := ev.FirstAttempt.Add(deferredRetry + t.Probe + 2*h.timeout(t)) // the latest end of the third attempt
	if !ev.badGateway || ev.Attempts >= attemptsPerMinute || len(b.deferred) > 1 || !ev.due.Before(end) {
		return false
	}

	b.holdUntil = end
	return true
}

// releaseHold ends the wait of the ordered lane.
func (b *backlog) releaseHold() {
	if b.holdUntil.IsZero() {
		return
	}
	b.holdUntil = time.Time{}
	if orderedLane := b.owner.backlogs[laneKey{b.webhook, ordered}]; orderedLane != nil {
		orderedLane.expedite(time.Now())
	}
}

// canLoadMore reports whether the store may have more deferred events, and there is room for them in memory.
func (b *backlog) canLoadMore() bool { return b.hasMore && len(b.retries) <= maxDeferred }

// nextRetry returns when the deferred lane has something to do.
func (b *backlog) nextRetry() time.Time {
	switch {
	case b.canLoadMore() && len(b.calls) == 0:
		return time.Time{}
	case b.canLoadMore(), len(b.calls) == maxBurstCalls, len(b.deferred) == 0: // a read could bring back a burst that is just being delivered
		return afterCalls()
	}
	return b.deferred[0].due
}

// retryDeferred reads the stored events if there is room for more, and sends those that are due.
func (w *worker) retryDeferred() {
	b := w.backlog
	for h := w.hook(); h != nil; h = w.hook() {
		w.mu.Lock()
		switch {
		case b.nextRetry().After(time.Now()):
			w.mu.Unlock()
			return
		case b.canLoadMore():
			w.mu.Unlock()
			if err := w.readMarked(h); err != nil {
				w.readFailed(err)
				return
			}
		case b.deferred[0].IsBurst():
			w.startBurst(h, b.deferred[0])
			w.mu.Unlock()
		default:
			ev := b.deferred[0]
			w.mu.Unlock()
			if !w.retryOne(h, ev) {
				return
			}
		}
	}
}

// readMarked reads the next deferred events from the store: those left by an earlier owner, and redriven dead letters.
func (w *worker) readMarked(h *hook) error {
	b, finished := w.backlog, make(map[int64]bool)
	w.mu.Lock()
	after := b.marked
	b.hasMore = false // until more are marked
	for k, letter := range b.owner.deadLetters {
		switch { // unsaved state takes precedence over the store's
		case k.webhook != b.webhook:
		case !letter.Marked:
			finished[k.sequence] = true
		default:
			b.load(letter.DeadLetter, h)
		}
	}
	w.mu.Unlock()
	var letters []account.DeadLetter
	err := w.withStoreSlot(func() (err error) {
		letters, err = w.deliveries.NextMarked(w.ctx, b.owner.hold.Cliente(), b.webhook, after, maxDeferred)
		return err
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		b.hasMore = true
		return err
	}
	for _, letter := range letters {
		if !finished[letter.Sequence] {
			b.load(letter, h)
		}
	}
	if !b.hasMore && len(letters) == maxDeferred {
		b.hasMore, b.marked = true, letters[len(letters)-1].Sequence
	}
	return nil
}

// readDeferred returns those of a dead letter's events that are still in the log: one, or the messages of a burst.
func (w *worker) readDeferred(l *account.DeadLetter) (found []account.Event, err error) {
	sequences := []int64{l.Sequence}
	if l.IsBurst() {
		sequences = l.Members.List()
	}

	err = w.withStoreSlot(func() error {
		for _, sequence := range sequences {
			next, err := w.backlog.owner.log.Events(w.ctx, sequence-1, 1)
			if err != nil {
				return err
			}
			if len(next) > 0 && next[0].Sequence == sequence {
				found = append(found, next[0])
			}
		}
		return nil
	})
	return found, err
}

// retryOne sends a deferred event once. It reports whether the worker may continue without a pause.
func (w *worker) retryOne(h *hook, ev *deferredEvent) bool {
	found, err := w.readDeferred(&ev.DeadLetter)
	paused := false
	if err == nil && len(found) > 0 {
		paused, err = w.isBotPaused(h, &found[0])
	}
	switch {
	case err != nil:
		w.postpone(ev, storeRetry)
		return false
	case len(found) == 0:
		w.removeDeferred(ev, "the event is no longer stored")
		return true
	case paused:
		w.removeDeferred(ev, "")
		return true
	case ev.Attempts >= h.maxAttempts(): // max_attempts was lowered
		w.removeDeferred(ev, ev.Reason)
		return true
	}

	e := found[0]
	if ev.IsBurst() {
		e = joinMessages(&ev.DeadLetter, found)
	}
	res := w.post(w.ctx, h, w.backlog.owner.hold.Cliente(), &e, ev.Tries)
	switch res.outcome() {
	case delivered:
		w.removeDeferred(ev, "")
		w.recordSuccess(h)
		return true
	case gone:
		w.disable(w.ctx, h)
		w.postpone(ev, storeRetry)
	case aborted: // the next owner has to count the call, since the endpoint may have processed it
		if res.isAttempt() {
			w.mu.Lock()
			defer w.mu.Unlock()
			ev.record(callResult{err: errInterrupted}, w.timing)
			ev.Tries++
			w.backlog.owner.saveDeadLetter(deadLetter{DeadLetter: ev.DeadLetter})
		}
	default:
		w.retryFailed(h, ev, res)
	}
	return false
}

// errInterrupted is recorded as the reason for a call that the node canceled.
var errInterrupted = errors.New("the call was interrupted because the account moved")

// retryFailed schedules the next call of a deferred event that has failed again, or makes the event a dead letter.
func (w *worker) retryFailed(h *hook, ev *deferredEvent, res callResult) {
	w.metrics.deferredFailures.Inc()
	b, pauseAccount := w.backlog, w.pausesAccount(res)
	w.mu.Lock()
	if ev.suggestsOutage(res) || w.endpoint.isFailing() {
		ev.blamed = time.Time{}
	}
	ev.record(res, w.timing)
	ev.Tries++
	b.tries, b.lastFailure = b.tries+1, ev.At
	b.backoffEnd = ev.At.Add(min(w.timing.retryDelay(b.tries), deferredRetry)) // the endpoint may be down
	if res.status == http.StatusTooManyRequests {
		b.backoffEnd = ev.At.Add(deferredRetry)
	}
	blamed, exhausted := !ev.blamed.IsZero(), ev.isExhausted(b, h)
	if !exhausted {
		b.reschedule(ev, ev.scheduled(b, h))
		if res.isAttempt() {
			b.owner.saveDeadLetter(deadLetter{DeadLetter: ev.DeadLetter})
		}
	}
	if !blamed {
		b.stall()
	}
	if pauseAccount { // before the ordered lane is released
		b.pauseEnd = ev.notBefore
	}
	if b.holdUntil.IsZero() || !b.holdForDeployment(ev, h) {
		b.releaseHold()
	}
	if pauseAccount {
		b.holdFor(ev, b.pauseEnd)
	}
	w.mu.Unlock()
	if exhausted {
		w.removeDeferred(ev, ev.Reason)
	}
	if !blamed {
		w.recordFailedAttempt(h, res)
	}
}

// postpone schedules the next call of a deferred event.
func (w *worker) postpone(ev *deferredEvent, pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.backlog.reschedule(ev, time.Now().Add(pause))
}

// removeDeferred removes an event from the deferred lane. reason explains why it becomes a dead letter, or is empty if
// it was delivered or skipped.
func (w *worker) removeDeferred(ev *deferredEvent, reason string) {
	letter := ev.DeadLetter // only this worker writes it
	letter.Marked, letter.Reason, letter.At = false, reason, time.Now()
	if reason != "" {
		w.saveDead(letter)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.backlog
	b.remove(ev)
	b.releaseHold()
	if reason == "" {
		b.tries, b.backoffEnd = 0, time.Time{}
		b.owner.saveDeadLetter(deadLetter{DeadLetter: letter, delivered: true})
	}
}

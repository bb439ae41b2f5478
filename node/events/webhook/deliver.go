package webhook

import (
	"errors"
	"log/slog"
	"time"

	"session-manager/node/account"
)

// deliver sends one event, or skips it if the webhook doesn't want it. It reports whether the worker may continue with
// the next event. rest holds the events after e, which cover the log up to sequence upTo.
func (w *worker) deliver(e *account.Event, rest []account.Event, upTo int64) bool {
	h := w.hook()
	if h == nil {
		return false
	}
	w.mu.Lock()
	w.backlog.oldest = later(e.StoredAt, h.CreatedAt)
	w.backlog.closeBursts(e.StoredAt)
	w.mu.Unlock()

	skip, err := w.skips(h, e)
	switch {
	case err != nil:
		w.readFailed(err)
		return false
	case skip:
		w.advanceCursor(e.Sequence)
		return true
	case h.collects(e):
		return w.collect(h, e)
	case !w.mayCall && !w.isExpired():
		return false
	case !w.mayCall && w.unsavedFull(): // endpoint.expire resumes this once the store has saved some
		return false
	case !w.mayCall:
		w.giveUp(h, e, callResult{}, "not delivered within "+w.timing.MaxAge.String())
		return true
	}
	start := time.Now()
	res := w.post(w.ctx, h, w.backlog.owner.hold.Cliente(), e, w.backlog.tries)
	if w.settle(h, e, res) {
		return res.outcome() == delivered
	}
	if res.isAttempt() {
		return w.deferAndAdvance(h, e, res)
	}
	w.recordUnavailable(h, e, res)
	w.countTry(time.Since(start))
	// The endpoint hasn't processed the event, so it is retried in place. Later events wait meanwhile, which is why a
	// Retry-After or slow responses end these retries early.
	shouldProbe := w.backlog.tries >= quickTries || w.backlog.elapsed >= maxHold || res.retryAfter > 0
	if shouldProbe && h.Format != account.FormatChatwoot && w.probe(h, e, res, rest, upTo) {
		return true
	}
	if e.Sequence > w.backlog.after && w.isExpired() {
		w.giveUp(h, e, res, res.reason())
	}
	return false
}

// deferAndAdvance defers an event after a failed attempt, so that later events don't wait for its retries. It reports
// whether the worker may continue with the next event.
func (w *worker) deferAndAdvance(h *hook, e *account.Event, res callResult) bool {
	pauseAccount := w.pausesAccount(res)
	w.mu.Lock()
	w.backlog.tries++
	w.endpoint.recordRejection(res)
	w.mu.Unlock()
	if pauseAccount {
		w.recordUnavailable(h, e, res)
	} else {
		w.metrics.orderedFailures.Inc()
	}
	w.deferEvent(h, e, res, pauseAccount)
	w.advanceCursor(e.Sequence)
	if !pauseAccount {
		w.recordFailedAttempt(h, res)
	}
	if w.unsavedFull() {
		w.retryIn(storeRetry)
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.backlog.pausedUntil().After(time.Now())
}

// isExpired reports whether the next event must become a dead letter.
func (w *worker) isExpired() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !w.backlog.expires().After(time.Now())
}

// unsavedFull locks mu and calls unsavedState.isFull.
func (w *worker) unsavedFull() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.unsaved.isFull()
}

// probe sends an event that comes after e, which keeps failing with result res. If that call reaches the receiver, the
// events before it are deferred. Several bad events may follow each other, so each probe goes one event further, up to
// maxQueue. probe reports whether the worker may continue.
func (w *worker) probe(h *hook, e *account.Event, res callResult, rest []account.Event, upTo int64) bool {
	b, cliente := w.backlog, w.backlog.owner.hold.Cliente()
	found, err := w.nextWanted(h, rest, upTo, b.probes%maxQueue+1)
	if err != nil {
		w.readFailed(err)
		return false
	}
	if len(found) == 0 {
		w.mu.Lock()
		defer w.mu.Unlock()
		if b.needsProbe = b.owner.last <= b.searched; !b.needsProbe { // a later event has arrived meanwhile
			b.due = time.Now()
		}
		return false
	}
	if w.hook() == nil {
		return false
	}
	b.probes++
	bad, next := found[:len(found)-1], &found[len(found)-1]
	if h.collects(next) { // the message is sent in the deferred lane, where its burst will serve as the probe
		w.deferAll(h, e, res, bad, res)
		w.advanceCursor(next.Sequence - 1)
		return true
	}
	probeRes := w.post(w.ctx, h, cliente, next, 0)
	switch {
	case probeRes.outcome() == failed && !probeRes.isAttempt():
		w.recordUnavailable(h, next, probeRes)
		return false
	case probeRes.outcome() == gone, probeRes.outcome() == aborted:
		w.settle(h, next, probeRes)
		return false
	}
	firstRes := res
	// An endpoint that has just recovered accepts e too, and then gets all events in order.
	if probeRes.outcome() == delivered && len(bad) > 0 {
		if firstRes = w.post(w.ctx, h, cliente, e, b.tries); w.settle(h, e, firstRes) {
			return firstRes.outcome() == delivered
		}
	}
	w.deferAll(h, e, firstRes, bad, res)
	if w.settle(h, next, probeRes) {
		return true
	}
	w.advanceCursor(next.Sequence - 1) // resets the count of calls
	return w.deferAndAdvance(h, next, probeRes)
}

// deferAll defers an event that keeps failing, and the later ones that have failed as probes.
func (w *worker) deferAll(h *hook, first *account.Event, firstRes callResult, others []account.Event, res callResult) {
	w.retryIn(0) // the backoff of the first event doesn't apply to the events after it
	w.deferEvent(h, first, firstRes, false)
	for i := range others {
		w.deferEvent(h, &others[i], res, false)
	}
}

// nextWanted returns the first n events that the webhook wants, from rest and then from the log after upTo. It returns
// fewer if n batches of the log hold no more or one belongs in a burst, and none only if there are none at all. Only the last one has
// its payload.
func (w *worker) nextWanted(h *hook, rest []account.Event, upTo int64, n int) (found []account.Event, err error) {
	b := w.backlog
	if b.searchHook != h {
		b.searchHook, b.searched = h, 0
	}
	for batch := 1; ; batch++ {
		for i := range rest {
			if e := &rest[i]; e.Sequence > b.searched && h.wants(e) {
				if len(found) > 0 {
					found[len(found)-1].Payload = nil
				}
				if found = append(found, *e); len(found) == n || h.collects(e) {
					return found, nil
				}
			}
		}
		if len(found) == 0 {
			upTo = max(upTo, b.searched)
			b.searched = upTo
		} else if batch >= n {
			return found, nil
		}
		before := upTo
		if rest, upTo, err = w.read(upTo); err != nil || upTo <= before {
			return found, err
		}
	}
}

// settle records the result of a call in the ordered lane. If the call failed, it records nothing and returns false.
func (w *worker) settle(h *hook, e *account.Event, res callResult) bool {
	switch res.outcome() {
	case delivered:
		w.advanceCursor(e.Sequence)
		w.mu.Lock()
		w.backlog.firstFailure, w.backlog.pauseEnd = time.Time{}, time.Time{}
		w.mu.Unlock()
		w.recordSuccess(h)
	case aborted: // the account is being released, or the node is shutting down
	case gone:
		w.disable(w.ctx, h)
		w.retryIn(storeRetry)
	default:
		return false
	}
	return true
}

// recordSuccess records that the endpoint has accepted an event, in any lane.
func (w *worker) recordSuccess(h *hook) {
	w.metrics.delivered.Inc()
	wasDown := false
	w.mu.Lock()
	if orderedLane := w.endpoints[laneKey{h.ID, ordered}]; orderedLane != nil {
		wasDown = orderedLane.recordSuccess(w.backlog.owner)
		orderedLane.dispatch()
	}
	w.mu.Unlock()
	w.reportStatus(h, time.Time{}, "")
	w.mu.Lock()
	w.resume(h.ID, true) // after the report, which decides the schedule of events that are loaded later
	w.mu.Unlock()
	if wasDown {
		w.log.Info("webhook endpoint recovered; delivering pending events", "webhook", h.ID)
	}
}

// recordUnavailable records a failed call that may pause the endpoint: one that wasn't an attempt, or whose response
// requests a pause.
func (w *worker) recordUnavailable(h *hook, e *account.Event, res callResult) {
	w.metrics.orderedFailures.Inc()
	now := time.Now()
	w.mu.Lock()
	if res.retryAfter > 0 {
		w.backlog.pauseEnd = now.Add(min(res.retryAfter, w.timing.MaxAge))
	}
	if w.backlog.firstFailure.IsZero() {
		w.backlog.firstFailure = now
	}
	wentDown := w.endpoint.recordFailure(now, w.backlog.owner, e.ID, res.retryAfter, w.timing)
	since, persistent := later(w.endpoint.since, h.since), w.endpoint.isPersistent(now, res.retryAfter)
	w.mu.Unlock()
	if persistent {
		w.reportStatus(h, since, res.reason())
	}
	if wentDown {
		w.log.Warn("the endpoint of a webhook is down; keeping its events and probing periodically", "webhook", h.ID,
			"cliente", w.backlog.owner.hold.Cliente(), "cause", res.reason(),
			"every", w.timing.Probe.String(), "dead_after", w.timing.MaxAge.String())
	}
}

// countTry counts a failed call for the next event and schedules its retry. Only the worker's goroutine writes tries
// and elapsed.
func (w *worker) countTry(took time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	b := w.backlog
	b.tries, b.elapsed, b.lastFailure = b.tries+1, b.elapsed+took, time.Now()
	b.due = b.lastFailure.Add(w.timing.retryDelay(b.tries))
	if expires := b.expires(); expires.After(b.lastFailure) {
		b.due = earlier(b.due, expires)
	}
}

// advanceCursor records that every event up to sequence was delivered, skipped, deferred or dead-lettered.
func (w *worker) advanceCursor(sequence int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.backlog.advanceCursor(sequence)
}

// advanceCursor is like worker.advanceCursor, for a caller that holds Dispatcher.mu.
func (b *backlog) advanceCursor(sequence int64) {
	b.tries, b.elapsed, b.probes, b.needsProbe, b.read = 0, 0, 0, false, max(b.read, sequence)
	if sequence > b.after {
		b.after = sequence
		b.owner.saveCursor(b.webhook, sequence)
	}
}

// giveUp turns an event into a dead letter.
func (w *worker) giveUp(h *hook, e *account.Event, res callResult, reason string) {
	letter := w.newDeadLetter(h, e, res, reason)
	w.saveDead(letter)
	w.advanceCursor(e.Sequence)
}

// newDeadLetter returns a dead letter for the next event.
func (w *worker) newDeadLetter(h *hook, e *account.Event, res callResult, reason string) account.DeadLetter {
	return account.DeadLetter{
		Webhook: h.ID, Cliente: int64(w.backlog.owner.hold.Cliente()), Sequence: e.Sequence, EventID: e.ID, Tries: w.backlog.tries,
		Status: res.status, Reason: reason, At: time.Now(),
	}
}

// saveDead schedules a write of a dead letter that is no longer retried.
func (w *worker) saveDead(l account.DeadLetter) {
	l.Attempts, l.FirstAttempt = 0, time.Time{} // a redrive starts a new schedule
	w.metrics.dead.Inc()
	w.throttle.Log(w.log, slog.LevelWarn, "webhook delivery failed permanently; saving the event as a dead letter",
		errors.New(l.Reason), "webhook", l.Webhook, "cliente", l.Cliente, "event", l.EventID, "sequence", l.Sequence)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.backlog.owner.saveDeadLetter(deadLetter{DeadLetter: l})
}

// failure is the stored state of a failing webhook.
type failure struct {
	since    time.Time
	response string
}

// reportStatus stores whether the endpoint is failing, and its last response, if that has changed. since is when it
// began to fail, or zero.
func (w *worker) reportStatus(h *hook, since time.Time, response string) {
	w.mu.Lock()
	unchanged := w.failing[h.ID].response == response
	w.mu.Unlock()
	if unchanged {
		return
	}
	if err := w.withStoreSlot(func() error { return w.registry.store.ReportWebhook(w.ctx, h.ID, since, response) }); err != nil {
		if w.ctx.Err() == nil {
			w.throttle.Log(w.log, slog.LevelWarn, "saving webhook failure status failed", err, "webhook", h.ID)
		}
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if response == "" || w.hooks.byID[h.ID] == nil {
		delete(w.failing, h.ID)
		return
	}
	if known := w.failing[h.ID]; !known.since.IsZero() {
		since = known.since
	}
	w.failing[h.ID] = failure{since, response}
}

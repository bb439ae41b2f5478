package webhook

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"time"

	"session-manager/node/account"
)

// logLane sends the stored events of one account to one webhook, in order. Its methods that return a bool report whether the worker may
// continue with the next event.
//
// Invariant: cursor ≤ buffer.upTo ≤ queue.last. The events in (cursor, buffer.upTo] are in the buffer or with the worker.
type logLane struct {
	*lane
	cursor int64 // sequence of the last event that was sent, skipped or made a delivery
	buffer logBuffer
	head   head
	search probeSearch

	oldest       time.Time // when the next event began to wait; zero: unknown until the log is read
	firstFailure time.Time // since the endpoint last accepted an event of this account; zero: none
}

// head describes the calls for the next event that have found the receiver unavailable.
type head struct {
	tries      int
	elapsed    time.Duration
	last       *account.WebhookAttempt
	probes     int  // later events that were sent as probes
	needsProbe bool // there was no later event to send
}

func (q *AccountQueue) logLane(webhook string) *logLane {
	return findLane[*logLane](q, webhook, logKind)
}

// openLogLane returns a webhook's logLane. If there is none, it opens one at cursor.
func (q *AccountQueue) openLogLane(h *hook, cursor int64) *logLane {
	l := q.logLane(h.ID)
	if l == nil {
		l = &logLane{cursor: cursor}
		l.buffer.upTo = cursor
		l.lane = q.openLane(h, logKind, l)
	}
	return l
}

func (l *logLane) isEmpty() bool { return l.cursor >= l.queue.last && len(l.buffer.events) == 0 }

func (l *logLane) nextRun() (time.Time, bool) { return time.Time{}, true }

// run sends one batch.
func (l *logLane) run(w *worker) {
	next, err := l.nextBatch(w)
	if err != nil {
		w.readFailed(err)
		l.dropBuffer()
		return
	}

	for i := range next.events {
		if e := &next.events[i]; e.Sequence > l.cursor && !l.handle(w, e, batch{next.events[i+1:], next.upTo}) {
			l.dropBuffer()
			return
		}
	}

	l.advance(next.upTo)
	l.oldest = time.Time{}
	if len(l.buffer.events) > 0 {
		l.oldest = l.buffer.events[0].StoredAt
	}
}

// advance moves the cursor.
func (l *logLane) advance(sequence int64) {
	l.head = head{}
	l.buffer.upTo = max(l.buffer.upTo, sequence)
	if sequence > l.cursor {
		l.cursor = sequence
		l.queue.saveCursor(l.webhook, sequence)
	}
}

// handle skips an event, sends it, or hands it to the deliveryLane. rest holds the events after it.
func (l *logLane) handle(w *worker, e *account.Event, rest batch) bool {
	h := w.hook()
	if h == nil {
		return false
	}
	l.oldest = later(e.StoredAt, h.CreatedAt)
	if l.queue.awaitsBacklog(h, e) {
		l.retryIn(storeRetry)
		return false
	}

	skip, s, err := inspect(w, h, e)
	deliveries := l.queue.deliveryLane(h.ID)
	switch {
	case err != nil:
		w.readFailed(err)
		return false
	case l.isStopped():
		return false
	case skip:
		l.advance(e.Sequence)
		return true
	case s != nil && deliveries.isLoading(): // the chat may have earlier deliveries in the store
		l.retryIn(storeRetry)
		return false
	case h.collects(e):
		return l.collect(h, e, s)
	case s != nil && (h.asksBot(e) || s.Media != nil || len(deliveries.inChat(s.chatHash())) > 0):
		return l.handOver(l.newDelivery(e, s.chatHash()))
	case !w.paused:
		return l.send(w, h, e, s.chatHash(), rest)
	case !l.isExpired(), w.unsaved.isFull(): // endpoint.expire resumes once the store has saved some
		return false
	}

	l.giveUp(w, l.newDelivery(e, s.chatHash()), 0, "not delivered within "+w.timing.MaxAge.String())
	return true
}

// inspect reports whether a webhook skips an event. It returns the event's subject if it has to keep its order within its chat.
func inspect(w *worker, h *hook, e *account.Event) (skip bool, s *subject, err error) {
	w.unlocked(func() {
		skip = !h.wants(e)
		if !skip && (h.asksBot(e) || h.target().keepsOrder()) {
			s = new(subjectOf(e))
		}
	})

	if skip || !h.UnlessBotPaused || h.collects(e) { // a burst is checked when it leaves
		return skip, s, nil
	}
	left, err := w.leftToBot(h, *e)
	return len(left) == 0, s, err
}

// handOver passes the next event to the deliveryLane without a call. If there is no room, the event waits in the log.
func (l *logLane) handOver(d *delivery) bool {
	if l.queue.deliveryLane(l.webhook).isFull() || l.queue.dispatcher.unsaved.isFull() {
		l.retryIn(storeRetry)
		return false
	}

	l.queue.saveDelivery(d)
	l.advance(d.Sequence())
	l.queue.openDeliveryLane(l.hook).add(d)
	return true
}

// send makes a call for the next event.
func (l *logLane) send(w *worker, h *hook, e *account.Event, chat int64, rest batch) bool {
	res := w.call(h, e, l.head.tries, e.Sequence)
	switch {
	case l.settle(w, h, e, res):
		return res.outcome == done
	case res.outcome == rejected:
		return l.reject(w, h, e, chat, res)
	case res.onlyThisChat:
		l.retryLater(w, h, e, chat, l.head.tries, res)
		return true
	}

	// The event is retried in place. Later events wait meanwhile, which is why a Retry-After or slow responses lead to a probe early.
	l.recordUnavailable(w, h, e, res)
	l.countTry(res)
	shouldProbe := l.head.tries >= quickTries || l.head.elapsed >= maxHold || res.retryAfter > 0
	if shouldProbe && !h.target().keepsOrder() && l.probe(w, h, e, res, rest) {
		return true
	}

	if e.Sequence > l.cursor && l.isExpired() {
		l.giveUp(w, l.newDelivery(e, chat), res.status, res.reason())
	}
	return false
}

// settle handles a result that needs no retry policy, and reports whether it was one.
func (l *logLane) settle(w *worker, h *hook, e *account.Event, res result) (settled bool) {
	switch {
	case res.outcome == done:
		l.advance(e.Sequence)
		l.firstFailure = time.Time{}
		l.pauseEnd = time.Time{}
		w.recordSuccess(h)
	case res.isAborted():
	case res.isGone():
		w.recordGone(h)
		l.retryIn(storeRetry)
	default:
		return false
	}
	return true
}

// countTry schedules the retry of the next event.
func (l *logLane) countTry(res result) {
	l.head.tries++
	l.head.elapsed += res.attempt.Duration
	l.head.last = res.attempt
	l.lastFailure = time.Now()

	l.retryIn(l.queue.dispatcher.timing.retryDelay(l.head.tries, rand.Float64()))
	if expires := l.expires(); expires.After(l.lastFailure) {
		l.due = earlier(l.due, expires)
	}
}

// reject makes the next event a delivery after its first attempt, so that later events don't wait for all of its retries.
func (l *logLane) reject(w *worker, h *hook, e *account.Event, chat int64, res result) bool {
	// A Retry-After applies only to the event if that event alone may be at fault.
	res.pausesAccount = res.pausesAccount || res.retryAfter > 0 && l.endpoint.failures > 0
	l.endpoint.recordRejection(res)

	l.retryLater(w, h, e, chat, l.head.tries, res)
	if res.pausesAccount {
		l.recordUnavailable(w, h, e, res)
	} else {
		w.metrics.logFailures.Inc()
		w.recordFailedAttempt(h, res)
	}

	if w.unsaved.isFull() {
		l.retryIn(storeRetry)
		return false
	}
	return !l.pausedUntil().After(time.Now())
}

// retryLater makes the next event a delivery after a failed call. tries is the number of its earlier calls.
func (l *logLane) retryLater(w *worker, h *hook, e *account.Event, chat int64, tries int, res result) {
	d := l.newDelivery(e, chat)
	d.Tries = tries
	d.last = res.attempt
	*d = l.policy(h).afterFailure(*d, res, time.Now())

	l.queue.saveDelivery(d)
	l.advance(e.Sequence)
	if d.State == account.DeliveryDead {
		w.recordDead(d)
		return
	}

	if !l.isStopped() { // otherwise the delivery is read from the store later
		l.queue.openDeliveryLane(l.hook).addFailed(d, res, earlier(e.StoredAt, d.At))
	}
	w.report(slog.LevelInfo, "webhook call failed; deferring the event", errors.New(d.Reason), "event", e.ID)
}

// giveUp stores the delivery of the next event as dead.
func (l *logLane) giveUp(w *worker, d *delivery, status int, reason string) {
	d.State = account.DeliveryDead
	d.Tries = l.head.tries
	d.Status = status
	d.Reason = reason
	d.At = time.Now()

	l.queue.saveDelivery(d)
	l.advance(d.Sequence())
	w.recordDead(d)
}

func (l *logLane) isExpired() bool { return !l.expires().After(time.Now()) }

// expires returns when the next event becomes a dead letter if the endpoint accepts nothing until then. The event's age isn't enough,
// because it may have waited through a pause or while the account had no owner. An outage reported by earlier owners counts too, but this
// node must have observed its last part, since the endpoint may not have been tried for a long time.
func (l *logLane) expires() time.Time {
	if l.oldest.IsZero() {
		return l.oldest
	}

	maxAge := l.queue.dispatcher.timing.MaxAge
	since := l.failingSince()
	end := since.Add(maxAge / 2)
	if stored := l.queue.dispatcher.failing[l.webhook].since; !stored.IsZero() {
		end = earlier(end, later(stored.Add(maxAge/2), since.Add(maxAge/8)))
	}
	return later(l.oldest.Add(maxAge), end)
}

// failingSince returns the start of the period in which this node has seen the endpoint accept nothing while the account had pending
// events. If nothing has failed, it returns the current time.
func (l *logLane) failingSince() time.Time {
	since := time.Now()
	if l.endpoint.failures > 0 {
		since = l.endpoint.since
	}
	if !l.firstFailure.IsZero() {
		since = earlier(since, l.firstFailure)
	}
	if l.hook != nil {
		since = later(since, l.hook.since)
	}
	return later(since, l.opened)
}

package webhook

import (
	"cmp"
	"net/http"
	"time"

	"session-manager/node/account"
)

// A receiver may act on an event and fail afterwards, like a bot that replies and then crashes. Every further call
// repeats that action, so the calls that it may have processed (callResult.isAttempt) are limited for each event.
const (
	// attemptsPerMinute and attemptsPerTenMinutes limit the attempts in the first minute and in the first ten minutes.
	attemptsPerMinute, attemptsPerTenMinutes = 3, 6
	// defaultMaxAttempts limits all attempts, unless the webhook sets max_attempts.
	defaultMaxAttempts = 15
	// maxHold is how long an event may wait for the retry of an earlier one, which keeps the order through a single failure. The
	// documentation promises 2 s; the rest is a margin for a busy node.
	maxHold = 1800 * time.Millisecond
	// blameWindow is how soon after an event's first failure another event must be accepted for the first one to count as bad. An event
	// that has failed for longer may just have met an outage.
	blameWindow = time.Minute
)

// deferredEvent is an event that is retried while later ones are delivered. It is stored as a dead letter that is
// marked for redelivery, together with its attempts, so the account's next owner continues the same schedule.
// DeadLetter.At is the time of the last failure. Dispatcher.mu guards a deferredEvent.
type deferredEvent struct {
	account.DeadLetter
	added        time.Time // when the event entered this node's deferred lane
	notBefore    time.Time // from the last Retry-After
	blamed       time.Time // when the endpoint showed that this event is at fault, by accepting another one; zero: it hasn't
	misses       int       // consecutive failed calls that weren't attempts
	badGateway   bool      // a call has got a 502
	retriedEarly bool      // the event was already retried ahead of its schedule
	due          time.Time
	index        int // position in backlog.deferred
}

// maxAttempts returns the limit of attempts for one event.
func (h *hook) maxAttempts() int { return cmp.Or(h.MaxAttempts, defaultMaxAttempts) }

// record updates the event after a failed call.
func (ev *deferredEvent) record(res callResult, t Timing) {
	ev.Status, ev.Reason, ev.At = res.status, res.reason(), time.Now()
	ev.notBefore = ev.At.Add(min(res.retryAfter, t.MaxAge))
	ev.badGateway = ev.badGateway || res.status == http.StatusBadGateway
	if !res.isAttempt() {
		ev.misses++
		return
	}
	if ev.Attempts == 0 {
		ev.FirstAttempt = ev.At
	}
	ev.Attempts, ev.misses = ev.Attempts+1, 0
}

// suggestsOutage reports whether a failed retry points to the endpoint rather than the event. A bad event gets the same
// response from the receiver every time, so a different response or a proxy's error may be the start of an outage. Call
// it before record.
func (ev *deferredEvent) suggestsOutage(res callResult) bool {
	switch res.status {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusGatewayTimeout:
		return true
	}
	return res.unsent || res.status != ev.Status
}

// firstFailure returns the time of the event's first known failure.
func (ev *deferredEvent) firstFailure() time.Time {
	if ev.Attempts > 0 {
		return ev.FirstAttempt
	}
	return ev.added
}

// earliest returns the first time at which the limits and the endpoint's Retry-After allow another call.
func (ev *deferredEvent) earliest() time.Time {
	switch {
	case ev.Attempts >= attemptsPerTenMinutes:
		return later(ev.notBefore, ev.FirstAttempt.Add(10*time.Minute))
	case ev.Attempts >= attemptsPerMinute:
		return later(ev.notBefore, ev.FirstAttempt.Add(time.Minute))
	}
	return ev.notBefore
}

// expires returns when the retries of the event end. A backlog that was just opened, after a pause or a move, gets some time of its own,
// because the endpoint may not have been tried for long.
func (ev *deferredEvent) expires(b *backlog) time.Time {
	maxAge := b.owner.dispatcher.timing.MaxAge
	return later(ev.firstFailure().Add(maxAge), b.opened.Add(maxAge/8))
}

// scheduled returns when the event is retried if nothing shows that the endpoint has recovered. The pauses between attempts double, but
// no further than needed to spread the remaining attempts until the event expires. So the attempts outlast an outage of up to MaxAge.
func (ev *deferredEvent) scheduled(b *backlog, h *hook) time.Time {
	t := b.owner.dispatcher.timing
	var pause time.Duration
	switch {
	case ev.misses > 0:
		pause = t.backoff(deferredRetry, ev.misses-1)
	case ev.Attempts == 1:
		pause = deferredRetry
	case ev.Attempts > 1:
		// Every move extends expires, which must not postpone the call forever.
		left := min(ev.expires(b).Sub(ev.At), max(ev.FirstAttempt.Add(t.MaxAge).Sub(ev.At), t.MaxAge/8))
		spread := left / time.Duration(max(h.maxAttempts()-ev.Attempts, 1))
		pause = max(min(t.Probe<<min(ev.Attempts-2, 16), spread), deferredRetry)
	}
	due := ev.At.Add(pause)
	if !ev.blamed.IsZero() {
		due = earlier(due, ev.blamed.Add(t.Defer))
	}
	return later(due, ev.earliest())
}

// retryEarly moves the next call ahead of the schedule, to start if possible, because the endpoint seems to work again.
// If an earlier such retry failed, the event waits for Timing.Probe, so that an unreliable endpoint doesn't use up its
// attempts within seconds.
func (ev *deferredEvent) retryEarly(start time.Time, t Timing) {
	pause := deferredRetry
	if ev.retriedEarly {
		pause = max(pause, t.Probe)
	}
	due := later(ev.At.Add(pause), ev.earliest())
	ev.retriedEarly = ev.retriedEarly || due.Before(ev.due) && start.Before(ev.due)
	ev.due = later(earlier(ev.due, due), start) // events that are due together are sent in sequence order
}

// isExhausted reports whether the event becomes a dead letter after the call that has just failed.
func (ev *deferredEvent) isExhausted(b *backlog, h *hook) bool {
	if ev.Attempts >= h.maxAttempts() || !ev.At.Before(ev.expires(b)) {
		return true
	}
	return !ev.blamed.IsZero() && !ev.earliest().Before(ev.blamed.Add(b.owner.dispatcher.timing.Defer))
}

// before implements heapItem. Events are ordered by due time, then by sequence.
func (ev *deferredEvent) before(o *deferredEvent) bool {
	return ev.due.Before(o.due) || ev.due.Equal(o.due) && ev.Sequence < o.Sequence
}

func (ev *deferredEvent) setIndex(i int) { ev.index = i }

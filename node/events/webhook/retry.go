package webhook

import (
	"net/http"
	"time"

	"session-manager/node/account"
)

// This file is the retry policy. With the default settings, an event that gets a 500 is treated as follows:
//
//  1. It is retried after 1 s. Later events wait for that retry, so a single failure keeps the order (holdUntil).
//  2. Later events then pass it. Its pauses double from 30 s (Timing.Probe), and the 15th attempt comes after 24 hours (nextTry).
//  3. Whenever the endpoint accepts another event, it is retried early (early). If that happens within a minute of its first failure, the
//     event is blamed, and gets only 5 more minutes (blame, Timing.Defer).
//  4. When its attempts or its time are used up, it is dead (afterFailure). The API then lists it as a dead letter, until a redrive.
//
// Every failed call is a try. It is also an attempt if it was rejected, and a miss if the receiver was unavailable. Misses have no limit.

const (
	// A receiver may act on an event and fail afterwards, like a bot that replies and then crashes. Every further call repeats that action,
	// so an event's attempts are limited in the first minute, in the first ten minutes, and in total.
	attemptsPerMinute     = 3
	attemptsPerTenMinutes = 6
	defaultMaxAttempts    = 15

	// minRetryPause is the shortest pause between two attempts.
	minRetryPause = time.Second
	// maxHold is how long an event may wait for the retry of an earlier one. The manual promises 2 s; the rest is a margin for a busy node.
	maxHold = 1800 * time.Millisecond
	// blameWindow is how soon after an event's first failure another event must be accepted for the first one to count as bad. An event
	// that has failed for longer may just have met an outage.
	blameWindow = time.Minute
)

// policy holds everything besides a delivery that its retries depend on.
type policy struct {
	Timing      // Call is the webhook's own timeout
	maxAttempts int
	keepsOrder  bool      // see target.keepsOrder
	isOutage    bool      // the webhook's other events fail too
	resumed     time.Time // when this node took up the deliveries, after a pause or a move
	jitter      float64   // from 0 to 1
}

// afterFailure returns a delivery as it is after a failed call: retrying at its due time, or dead.
func (p policy) afterFailure(d delivery, res result, now time.Time) delivery {
	if p.isOutage || suggestsOutage(res, d.Status) {
		d.blamed = time.Time{}
	}
	d = p.count(d, res, now)

	isBlameOver := !d.blamed.IsZero() && !d.earliest().Before(d.blamed.Add(p.Defer))
	if res.isFinal || d.Attempts >= p.maxAttempts || !now.Before(p.expires(&d)) || isBlameOver {
		d.State = account.DeliveryDead
		return d
	}

	d.State = account.DeliveryRetrying
	d.due = p.nextTry(&d)
	return d
}

// suggestsOutage reports whether a failure points to the endpoint rather than the event. A bad event gets the same response every time, so
// a different response or a proxy's error may be the start of an outage.
func suggestsOutage(res result, lastStatus int) bool {
	switch res.status {
	case http.StatusTooManyRequests, http.StatusBadGateway, http.StatusGatewayTimeout:
		return true
	}
	return res.isUnsent() || res.status != lastStatus
}

// count returns a delivery with one more failed call.
func (p policy) count(d delivery, res result, now time.Time) delivery {
	d.Tries++
	d.Status = res.status
	d.Reason = res.reason()
	d.At = now
	d.notBefore = now.Add(min(res.retryAfter, p.MaxAge))
	d.badGateway = d.badGateway || res.status == http.StatusBadGateway

	if res.outcome == unavailable {
		d.misses++
		return d
	}

	if d.Attempts == 0 {
		d.FirstAttempt = now
	}
	d.Attempts++
	d.misses = 0
	return d
}

// expires returns when the retries end. After a pause or a move, a delivery gets some more time, because the endpoint may not have been
// tried for long.
func (p policy) expires(d *delivery) time.Time {
	return later(d.firstFailure().Add(p.MaxAge), p.resumed.Add(p.MaxAge/8))
}

// nextTry returns when a delivery is retried if nothing shows that the endpoint has recovered. The pauses between attempts double, but no
// further than needed to spread the remaining attempts until it expires. So the attempts outlast an outage of up to MaxAge.
func (p policy) nextTry(d *delivery) time.Time {
	var pause time.Duration
	switch {
	case d.misses > 0 && p.keepsOrder:
		pause = p.retryDelay(d.misses, p.jitter)
	case d.misses > 0:
		pause = p.backoff(minRetryPause, d.misses-1, p.jitter)
	case d.Attempts == 1:
		pause = minRetryPause
	case d.Attempts > 1:
		// Every move extends expires, which must not postpone the call forever.
		left := min(p.expires(d).Sub(d.At), max(d.FirstAttempt.Add(p.MaxAge).Sub(d.At), p.MaxAge/8))
		spread := left / time.Duration(max(p.maxAttempts-d.Attempts, 1))
		pause = max(min(p.Probe<<min(d.Attempts-2, 16), spread), minRetryPause)
	}

	due := d.At.Add(pause)
	if !d.blamed.IsZero() {
		due = earlier(due, d.blamed.Add(p.Defer))
	}
	return later(due, d.earliest())
}

// earliest returns the first time at which the limits on attempts and the endpoint's Retry-After allow another call.
func (d *delivery) earliest() time.Time {
	switch {
	case d.Attempts >= attemptsPerTenMinutes:
		return later(d.notBefore, d.FirstAttempt.Add(10*time.Minute))
	case d.Attempts >= attemptsPerMinute:
		return later(d.notBefore, d.FirstAttempt.Add(time.Minute))
	}
	return d.notBefore
}

// early returns a delivery whose next call is moved forward, to start if possible, because the endpoint seems to work again. If an earlier
// such retry failed, it waits for Timing.Probe, so that an unreliable endpoint doesn't use up its attempts within seconds.
func (p policy) early(d delivery, start time.Time) delivery {
	pause := minRetryPause
	if d.retriedEarly {
		pause = max(pause, p.Probe)
	}

	if d.blamed.IsZero() { // a blamed delivery keeps its schedule
		due := later(d.At.Add(pause), d.earliest())
		d.retriedEarly = d.retriedEarly || due.Before(d.due) && start.Before(d.due)
		d.due = earlier(d.due, due)
	}
	d.due = later(d.due, start) // deliveries that are due together are sent in sequence order
	return d
}

// blame returns a delivery as it is after the endpoint has accepted another event. A 503 blames no burst: a bot whose model is down still
// accepts the bursts that need no answer.
func blame(d delivery, now time.Time) delivery {
	hasFailed := (d.Attempts > 0 || d.misses > 0 && !d.IsBurst()) && d.Status != http.StatusTooManyRequests
	if d.blamed.IsZero() && hasFailed && now.Sub(d.firstFailure()) <= blameWindow {
		d.blamed = now
	}
	return d
}

// holdUntil returns until when the log's later events, which have waited since the given time, wait for the retry of a delivery. It is zero
// if the retry comes too late for that.
func holdUntil(d *delivery, since time.Time) time.Time {
	if end := since.Add(maxHold); d.due.Before(end) {
		return end
	}
	return time.Time{}
}

// holdForDeployment is like holdUntil, but waits for the third attempt after a 502. A proxy responds with 502 while the receiver restarts,
// which usually takes less time than that.
func (p policy) holdForDeployment(d *delivery) time.Time {
	end := d.FirstAttempt.Add(minRetryPause + p.Probe + 2*p.Call) // the latest end of the third attempt
	if d.badGateway && d.Attempts < attemptsPerMinute && d.due.Before(end) {
		return end
	}
	return time.Time{}
}

// holdsChat reports whether the later deliveries of a chat wait for this one. They wait for a single event's first retry, and for as many
// attempts of a burst as outlast a restart of the bot.
func (d *delivery) holdsChat() bool {
	if d.IsBurst() {
		return d.Attempts < attemptsPerMinute
	}
	return d.Chat != 0 && d.Attempts <= 1
}

package webhook

import (
	"time"
)

// Timing holds the durations of delivery. A zero field selects its default.
type Timing struct {
	Call  time.Duration // timeout of a call, unless the webhook has its own: 15 s
	Retry time.Duration // pause between the first quickTries calls that don't reach the receiver, doubled for each further one: 10 ms
	Probe time.Duration // longest pause between such calls; also the pause after an event's second attempt, which then doubles: 30 s
	Defer time.Duration // how long an event is retried once the endpoint has shown that the event is at fault: 5 min
	// MaxAge is the age at which an undelivered event becomes a dead letter, if the endpoint has accepted nothing for half that time: 24 h.
	// It is also the longest pause that an endpoint may ask for.
	MaxAge time.Duration
}

const (
	// writeDelay is how long cursors are collected before one statement stores them. A crash repeats the deliveries of that time.
	writeDelay = 100 * time.Millisecond
	// finishTimeout bounds how long a call may continue after its account is released, and then how long storing its outcome may
	// take. The account may be without an owner meanwhile. Twice this value must stay below ownership.Timing.Exit, in case the
	// lease is lost just then.
	finishTimeout = 300 * time.Millisecond
	// storeRetry is the pause before a failed store operation is retried.
	storeRetry = time.Second
	// quickTries is how often an event is tried before a later one is sent as a probe. It is also the number of
	// consecutive pauses that mark an endpoint as down.
	quickTries = 8
	// maxSharedPause is how long a Retry-After for one account may pause the others.
	maxSharedPause = time.Minute
)

func (t Timing) withDefaults() Timing {
	for _, row := range []struct {
		value    *time.Duration
		fallback time.Duration
	}{
		{&t.Call, 15 * time.Second}, {&t.Retry, 10 * time.Millisecond}, {&t.Probe, 30 * time.Second}, {&t.Defer, 5 * time.Minute},
		{&t.MaxAge, 24 * time.Hour},
	} {
		if *row.value <= 0 {
			*row.value = row.fallback
		}
	}
	return t
}

// retryDelay returns how long to wait after the given number of calls.
func (t Timing) retryDelay(tries int, jitter float64) time.Duration {
	return t.backoff(t.Retry, tries-quickTries+1, jitter)
}

// backoff returns pause doubled n times, but at most Probe. A jitter from 0 to 1 subtracts up to 25%, so that accounts that
// failed together don't retry together.
func (t Timing) backoff(pause time.Duration, n int, jitter float64) time.Duration {
	if pause <<= min(max(n, 0), 20); pause <= 0 || pause > t.Probe { // 20 shifts of a sensible pause can't overflow
		pause = t.Probe
	}
	return pause - time.Duration(jitter*float64(pause)/4)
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

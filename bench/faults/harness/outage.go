package harness

import (
	"sync"
	"time"
)

const (
	// maxUnreported is how long work may fail before "status --check" must fail too.
	maxUnreported = 90 * time.Second
	// maxFailureGap is the longest time within one outage in which no failing attempt is in flight.
	maxFailureGap = 3 * time.Second
)

// outage follows the latest series of failed attempts, and decides whether "status --check" has missed it.
type outage struct {
	mu       sync.Mutex // guards the fields below
	span     Span
	hasGrown bool      // since the last call of needsCheck
	passedAt time.Time // when a needed check passed, or zero
	missed   int       // checks that passed although the outage went on
}

// recordFailure adds an attempt that has just failed.
func (o *outage) recordFailure(attempt Span) {
	o.mu.Lock()
	defer o.mu.Unlock()

	switch {
	case attempt.From.Sub(o.span.To) > maxFailureGap:
		o.span.From = attempt.From
		o.passedAt = time.Time{}
	case attempt.From.Before(o.span.From):
		o.span.From = attempt.From
	case !o.passedAt.IsZero() && attempt.From.Sub(o.passedAt) > maxFailureGap: // an earlier attempt may fail after the repair
		o.missed++
		o.passedAt = time.Time{}
	}

	o.span.To = attempt.To
	o.hasGrown = true
}

// needsCheck reports whether work has failed for maxUnreported, and again since the last call.
func (o *outage) needsCheck() bool {
	o.mu.Lock()
	defer o.mu.Unlock()

	isDue := o.hasGrown && o.passedAt.IsZero() && o.span.To.Sub(o.span.From) >= maxUnreported
	o.hasGrown = false
	return isDue
}

// recordPass records that a needed check has passed on all nodes that responded.
func (o *outage) recordPass(at time.Time) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.passedAt = at
}

func (o *outage) missedChecks() int {
	o.mu.Lock()
	defer o.mu.Unlock()

	return o.missed
}

package database

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
)

// openTimeout is the time limit of a write while the breaker is open, so that callers fail fast.
const openTimeout = time.Second

// Breaker is a circuit breaker for writes. It opens when no write has succeeded for the time that one write may take.
// While it is open, writes get only openTimeout, except for one trial at a time, which keeps the full limit. The trial
// detects a database that is back but slow.
type Breaker struct {
	failingSince atomic.Int64 // start of the failures, in Unix nanoseconds; 0 if writes succeed
	trial        atomic.Bool  // a trial is in progress
}

// Begin returns the time limit of a write and whether it is the trial. The caller must call End afterwards.
func (b *Breaker) Begin(writeTimeout time.Duration) (limit time.Duration, trial bool) {
	failingSince := b.failingSince.Load()
	switch {
	case failingSince == 0 || time.Since(time.Unix(0, failingSince)) < writeTimeout:
		return writeTimeout, false
	case b.trial.CompareAndSwap(false, true):
		return writeTimeout, true
	}
	return min(writeTimeout, openTimeout), false
}

// End records the outcome of a write. Only an unreachable database opens the breaker; other errors don't affect it.
func (b *Breaker) End(err error, trial bool) {
	if trial {
		b.trial.Store(false)
	}
	switch {
	case err == nil:
		if b.failingSince.Load() != 0 {
			b.failingSince.Store(0)
		}
	case errors.Is(err, context.Canceled): // the caller gave up
	case Classify(err) == Unavailable:
		b.failingSince.CompareAndSwap(0, time.Now().UnixNano())
	}
}

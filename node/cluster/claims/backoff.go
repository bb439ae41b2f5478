package claims

import (
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// firstSetback and longestSetback bound the pause before an account that couldn't be acquired is tried again.
	firstSetback   = 500 * time.Millisecond
	longestSetback = 5 * time.Second
	// manySetbacks is how many consecutive failures indicate a general outage. From then on, one account at a time is tried as a
	// probe.
	manySetbacks = 3
	// setbackShown is how long Setback reports the last failure. An account that should run is tried again within a sweep.
	setbackShown = 30 * time.Second
	// setbackLogged is the interval between log lines about the same outage.
	setbackLogged = time.Minute
	// mostSetbacks limits the accounts whose failures are remembered.
	mostSetbacks = 10_000
)

// setbacks delays new attempts for accounts that couldn't be acquired: each attempt costs etcd two revisions and makes callers wait
// for nothing. Keeper.mu guards it.
type setbacks struct {
	of     map[ownership.Cliente]setback
	streak int       // consecutive failures, across accounts
	next   time.Time // during an outage: time of the next probe
	last   *SetbackError
	at     time.Time // time of the last failure
	logged time.Time
	random func(c ownership.Cliente) uint64
}

// setback is the state of one account after failures.
type setback struct {
	failures int
	until    time.Time
}

// SetbackError is why an account couldn't be acquired. Requests during the pause that follows get it at once.
type SetbackError struct{ Cause error }

func (e *SetbackError) Error() string { return e.Cause.Error() }
func (e *SetbackError) Unwrap() error { return e.Cause }

// check returns the last error if the account must not be tried yet, else nil.
func (s *setbacks) check(c ownership.Cliente, now time.Time) error {
	if now.Before(s.of[c].until) {
		return s.last
	}
	if s.streak < manySetbacks {
		return nil
	}
	if now.Before(s.next) {
		return s.last
	}
	s.next = now.Add(s.pause(c, s.streak)) // this one is the probe
	return nil
}

// failed records a failure. It reports whether to log it.
func (s *setbacks) failed(c ownership.Cliente, err *SetbackError, now time.Time) (shouldLog bool) {
	if s.of == nil || len(s.of) >= mostSetbacks {
		s.of = make(map[ownership.Cliente]setback)
	}
	failures := s.of[c].failures + 1
	s.of[c] = setback{failures, now.Add(s.pause(c, failures))}
	s.streak++
	shouldLog = s.streak == 1 || now.Sub(s.logged) >= setbackLogged
	s.next = now.Add(s.pause(c, s.streak))
	s.last, s.at = err, now
	if shouldLog {
		s.logged = now
	}
	return shouldLog
}

// succeeded records that the account was acquired. It reports whether that ends an outage.
func (s *setbacks) succeeded(c ownership.Cliente) (recovered bool) {
	delete(s.of, c)
	recovered = s.streak >= manySetbacks
	s.streak = 0
	if recovered {
		clear(s.of)
	}
	return recovered
}

// pause returns the pause after the n-th failure, with up to a quarter added so that accounts don't retry together.
func (s *setbacks) pause(c ownership.Cliente, n int) time.Duration {
	d := min(firstSetback<<min(n-1, 10), longestSetback)
	return d + time.Duration(s.random(c)%uint64(d/4))
}

// recordSetback records that an account couldn't be acquired and returns the error for waiting requests. It returns cause unchanged
// if an immediate retry may work.
func (k *Keeper) recordSetback(en *entry, cause error) error {
	by := Culprit(cause)
	if by == "" || en.lease.Passed(time.Now()) {
		return cause
	}
	err := &SetbackError{cause}
	k.mu.Lock()
	shouldLog := k.setbacks.failed(en.cliente, err, time.Now())
	if k.setbacks.streak >= manySetbacks {
		k.flush(err)
	}
	k.mu.Unlock()
	k.metrics.setbacks.WithLabelValues(by).Inc()
	if shouldLog {
		k.log.Error("clientes cannot be taken here: this goes on by itself when it works again, and is tried again ever more rarely until then",
			"cliente", en.cliente, "by", by, "err", cause)
	}
	return err
}

// Culprit returns "store" or "etcd" if that is why an account couldn't be acquired and an immediate retry would fail too. Otherwise
// it returns "".
func Culprit(cause error) string {
	switch {
	case errors.Is(cause, ownership.ErrFenced), errors.Is(cause, context.Canceled):
		return ""
	case errors.Is(cause, account.ErrStoreUnavailable):
		return "store"
	case errors.Is(cause, ownership.ErrRefused):
		return "etcd"
	}
	return ""
}

// recordAcquired records that an account was acquired.
func (k *Keeper) recordAcquired(c ownership.Cliente) {
	k.mu.Lock()
	recovered := k.setbacks.succeeded(c)
	k.mu.Unlock()
	if recovered {
		k.log.Info("clientes can be taken here again")
		k.able.Raise()
	}
}

// Setback returns why accounts couldn't be acquired here recently, or nil.
func (k *Keeper) Setback() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.setbacks.streak == 0 || time.Since(k.setbacks.at) > setbackShown {
		return nil
	}
	return k.setbacks.last
}

package claims

import (
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// minBackoff and maxBackoff bound the delay before an account that couldn't be acquired is tried again.
	minBackoff = 500 * time.Millisecond
	maxBackoff = 5 * time.Second
	// outageThreshold is the number of consecutive failures that indicate an outage. From then on, one account at a
	// time is tried as a probe.
	outageThreshold = 3
	// failureReportTTL is how long RecentFailure reports the last failure. An account that should run is retried within
	// a sweep.
	failureReportTTL = 30 * time.Second
	// outageLogInterval is the interval between log lines about the same outage.
	outageLogInterval = time.Minute
	// maxBackoffEntries limits the accounts whose failures are remembered.
	maxBackoffEntries = 10_000
)

// backoff delays new attempts for accounts that couldn't be acquired, because each attempt costs etcd two revisions and
// makes callers wait. Keeper.mu guards it.
type backoff struct {
	accounts map[ownership.Cliente]accountBackoff
	streak   int       // consecutive failures, across accounts
	next     time.Time // during an outage: time of the next probe
	last     *BackoffError
	at       time.Time // time of the last failure
	logged   time.Time
	random   func(c ownership.Cliente) uint64
}

// accountBackoff is the backoff state of one account.
type accountBackoff struct {
	failures int
	until    time.Time
}

// BackoffError wraps the reason why an account couldn't be acquired. Requests during the backoff fail with it
// immediately.
type BackoffError struct{ Cause error }

func (e *BackoffError) Error() string { return e.Cause.Error() }
func (e *BackoffError) Unwrap() error { return e.Cause }

// check returns the last error if the account must not be tried yet, else nil.
func (b *backoff) check(c ownership.Cliente, now time.Time) error {
	if now.Before(b.accounts[c].until) {
		return b.last
	}
	if b.streak < outageThreshold {
		return nil
	}
	if now.Before(b.next) {
		return b.last
	}
	b.next = now.Add(b.delay(c, b.streak)) // this one is the probe
	return nil
}

// failed records a failure. It reports whether to log it.
func (b *backoff) failed(c ownership.Cliente, err *BackoffError, now time.Time) (shouldLog bool) {
	if b.accounts == nil || len(b.accounts) >= maxBackoffEntries {
		b.accounts = make(map[ownership.Cliente]accountBackoff)
	}
	failures := b.accounts[c].failures + 1
	b.accounts[c] = accountBackoff{failures, now.Add(b.delay(c, failures))}
	b.streak++
	shouldLog = b.streak == 1 || now.Sub(b.logged) >= outageLogInterval
	b.next = now.Add(b.delay(c, b.streak))
	b.last, b.at = err, now
	if shouldLog {
		b.logged = now
	}
	return shouldLog
}

// succeeded records that the account was acquired. It reports whether that ends an outage.
func (b *backoff) succeeded(c ownership.Cliente) (recovered bool) {
	delete(b.accounts, c)
	recovered = b.streak >= outageThreshold
	b.streak = 0
	if recovered {
		clear(b.accounts)
	}
	return recovered
}

// delay returns the delay after the nth failure. It adds up to 25% jitter so that accounts don't retry together.
func (b *backoff) delay(c ownership.Cliente, n int) time.Duration {
	d := min(minBackoff<<min(n-1, 10), maxBackoff)
	return d + time.Duration(b.random(c)%uint64(d/4))
}

// recordFailure records that an account couldn't be acquired and returns the error for waiting requests. It returns
// cause unchanged if an immediate retry may work.
func (k *Keeper) recordFailure(en *entry, cause error) error {
	by := FailureSource(cause)
	if by == "" || en.lease.Expired(time.Now()) {
		return cause
	}
	err := &BackoffError{cause}
	k.mu.Lock()
	shouldLog := k.backoff.failed(en.cliente, err, time.Now())
	if k.backoff.streak >= outageThreshold {
		k.flush(err)
	}
	k.mu.Unlock()
	k.metrics.failures.WithLabelValues(by).Inc()
	if shouldLog {
		k.log.Error("cannot acquire accounts; retrying with backoff",
			"cliente", en.cliente, "by", by, "err", cause)
	}
	return err
}

// FailureSource returns "store" or "etcd" if that is why an account couldn't be acquired and an immediate retry would
// fail too. Otherwise it returns "".
func FailureSource(cause error) string {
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
	recovered := k.backoff.succeeded(c)
	k.mu.Unlock()
	if recovered {
		k.log.Info("acquiring accounts works again")
		k.capacityChanged.Broadcast()
	}
}

// RecentFailure returns why accounts couldn't be acquired here recently, or nil.
func (k *Keeper) RecentFailure() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.backoff.streak == 0 || time.Since(k.backoff.at) > failureReportTTL {
		return nil
	}
	return k.backoff.last
}

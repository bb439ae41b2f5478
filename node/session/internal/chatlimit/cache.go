package chatlimit

import (
	"context"
	"time"

	"session-manager/node/account"
)

// reportTTL is how long a Report is served without new queries. WhatsApp Web asks at most hourly, too.
const reportTTL = time.Hour

// Report is what WhatsApp last said about the limits. Lock and Quota are nil if their queries failed, and must not be modified.
type Report struct {
	Lock      *account.Lock
	Quota     *account.Quota
	CheckedAt time.Time // when the queries were last sent; zero if they never were
}

// Report returns the latest Report. If that is older than reportTTL and the session is READY, it first queries WhatsApp and stores the
// limits that it finds. Concurrent calls share the queries. Report returns only the store's errors.
func (t *Tracker) Report(ctx context.Context) (Report, error) {
	isStale := func() bool { return time.Since(t.lastReport().CheckedAt) >= reportTTL }
	if isStale() && t.conn.Current().State == account.Ready {
		known, err := t.storedLimits(ctx)
		if err != nil {
			return Report{}, err
		}
		select {
		case <-t.queries.DoChan("report", func() (any, error) {
			if !isStale() { // another call has just finished
				return nil, nil
			}
			return t.refreshLimits(withoutPause(known), 0)
		}):
		case <-ctx.Done():
		}
	}
	report := t.lastReport()
	if lock := report.Lock; lock != nil && !lock.Until.IsZero() && lock.Until.Before(time.Now()) {
		report.Lock = new(account.Lock) // it has ended since
	}
	return report, nil
}

func (t *Tracker) lastReport() Report {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.report
}

// recordReport caches the results of queries that were sent at report.CheckedAt, except for what has been superseded since.
func (t *Tracker) recordReport(report Report) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.announcedAt.After(report.CheckedAt) {
		report.Lock = t.report.Lock
	}
	if !t.resetAt.After(report.CheckedAt) {
		t.report = report
	}
}

// recordLock caches a lock that WhatsApp has announced or confirmed.
func (t *Tracker) recordLock(lock account.Lock) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.report.Lock = &lock
	t.announcedAt = time.Now()
	t.lockCheckedAt = t.announcedAt
}

// Reset discards everything that is cached. Call it when a device is linked or unlinked.
func (t *Tracker) Reset() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.report, t.resetAt, t.stored = Report{}, time.Now(), nil
	t.generation++
}

// storedLimits returns the limits in the store, which the caller must not modify. They can be cached because only the owner writes them.
func (t *Tracker) storedLimits(ctx context.Context) (account.ChatLimits, error) {
	t.mu.Lock()
	cached, generation := t.stored, t.generation
	t.mu.Unlock()
	if cached != nil {
		return *cached, nil
	}
	limits, err := t.store.ChatLimits(ctx)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.generation == generation {
		t.stored = &limits
	}
	return limits, nil
}

// storeLimit stores the end of a limit. It drops the cache instead of updating it, because a write that fails may have taken effect.
func (t *Tracker) storeLimit(ctx context.Context, kind account.ChatLimit, until time.Time) error {
	err := t.store.PutChatLimit(ctx, kind, until)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.stored = nil
	t.generation++
	return err
}

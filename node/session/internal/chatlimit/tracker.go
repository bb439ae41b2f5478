package chatlimit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow/types/events"
	"golang.org/x/sync/singleflight"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
)

// WhatsApp rejects a new chat with 463 both if the account is limited and if the recipient accepts no strangers. Only
// the first case is temporary, so callers must be able to tell them apart. The store has the known limits.

// Store stores WhatsApp's limits on the account's new chats.
type Store interface {
	// ChatLimits reads the limits that WhatsApp has put on the new chats of the linked account.
	ChatLimits(ctx context.Context) (account.ChatLimits, error)
	// PutChatLimit stores the end of such a limit. The zero time lifts it.
	PutChatLimit(ctx context.Context, kind account.ChatLimit, until time.Time) error
}

// EventStore stores the events that report a change of a limit.
type EventStore interface {
	// Put stores an event that doesn't belong to a message.
	Put(ctx context.Context, event string, at time.Time, payload []byte) error
}

// Tracker keeps an account's limits on new chats up to date, and explains the rejections that they cause. It is safe
// for concurrent use.
type Tracker struct {
	conn   *conn.Conn
	store  Store
	events EventStore

	queries     singleflight.Group // queries for the limits, keyed by their cause
	rechecking  chan struct{}      // capacity 1; held by CheckLock, so that concurrent messages wait for one query
	isNewDevice atomic.Bool

	mu            sync.Mutex          // guards the caches, below; see cache.go
	stored        *account.ChatLimits // nil if the store must be read
	generation    int                 // grows whenever stored is dropped, so that a read in flight doesn't restore it
	report        Report
	announcedAt   time.Time // when WhatsApp last announced a change of the lock
	lockCheckedAt time.Time
	resetAt       time.Time
}

// NewTracker returns the Tracker of an account.
func NewTracker(c *conn.Conn, store Store, events EventStore) *Tracker {
	return &Tracker{conn: c, store: store, events: events, rechecking: make(chan struct{}, 1)}
}

const (
	// DefaultDuration is how long a limit is assumed to last if WhatsApp names no end.
	DefaultDuration = time.Hour
	// limitsTimeout bounds the queries for the limits, because a caller is waiting.
	limitsTimeout = 3 * time.Second
	// limitsTTL is how long an active limit explains further rejections without new queries.
	limitsTTL = 10 * time.Minute
)

// HandleLock stores a notification that WhatsApp has locked new chats or lifted the lock. It returns false if WhatsApp must deliver
// the notification again.
func (t *Tracker) HandleLock(connCtx context.Context, e *events.NotifyAccountReachoutTimelock) bool {
	change := limitChange{kind: account.ChatLock, active: e.IsActive, reason: e.EnforcementType}
	if end := e.TimeEnforcementEnds.Time; e.IsActive && end.Unix() > 0 {
		change.until = end
	}
	t.recordLock(account.Lock{Active: change.active, Until: change.until, Type: change.reason})
	return t.conn.Persist(func() error {
		if !change.active { // before the event, which wakes the outbox
			if err := t.storeLimit(connCtx, account.ChatPause, time.Time{}); err != nil {
				return err
			}
		}
		return t.putLimit(connCtx, change, cmp.Or(e.Mex.Timestamp, time.Now()))
	})
}

// limitChange is the state of one limit as reported by WhatsApp.
type limitChange struct {
	kind   account.ChatLimit
	active bool
	until  time.Time // zero if the limit is not active, or WhatsApp names no end
	reason string
}

// end returns the time to store for the limit.
func (c limitChange) end() time.Time {
	if c.active && c.until.IsZero() {
		return time.Now().Add(DefaultDuration).Truncate(time.Second)
	}
	return c.until
}

// putLimit stores a limit and its session.restriction event.
func (t *Tracker) putLimit(ctx context.Context, c limitChange, at time.Time) error {
	if err := t.storeLimit(ctx, c.kind, c.end()); err != nil {
		return err
	}
	t.conn.Log.Warn("limit on new chats changed",
		"kind", string(c.kind), "active", c.active, "until", c.until, "type", c.reason)
	return t.events.Put(ctx, account.EventRestriction, at, payload.Restriction(string(c.kind), c.active, 0, c.reason, c.until))
}

// Explain returns err, but adds the end of the account's limits to the rejection of a new chat. If it can't tell
// whether a limit applies, it returns a temporary error instead of a permanent rejection.
func (t *Tracker) Explain(ctx context.Context, err error) error {
	rejection, ok := errors.AsType[*account.RejectedError](err)
	if !ok || !rejection.Until.IsZero() || rejection.Code != account.RejectedReachout && rejection.Code != account.RejectedQuota {
		return err
	}
	until, queryErr := t.limitsEnd(ctx, rejection.Code)
	if until.IsZero() && rejection.Code == account.RejectedQuota {
		until = time.Now().Add(DefaultDuration)
	}
	if until.IsZero() && queryErr != nil {
		return fmt.Errorf("check the limits on new chats after code %d: %w", rejection.Code, queryErr)
	}
	explained := *rejection
	explained.Until = until
	return &explained
}

// limitsEnd returns when the account may start chats again after a rejection with code, or the zero time if no limit
// applies. An error means that an unknown limit may still apply.
func (t *Tracker) limitsEnd(ctx context.Context, code int) (time.Time, error) {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-conn.ResponseTime))
		defer cancel()
	}
	stored, storeErr := t.storedLimits(ctx)
	known := withoutPause(stored)
	end := known.End(time.Now())
	if !end.IsZero() && time.Since(t.lastReport().CheckedAt) < limitsTTL {
		return end, nil
	}
	select {
	case result := <-t.queries.DoChan(fmt.Sprint(code), func() (any, error) { return t.refreshLimits(known, code) }):
		return result.Val.(account.ChatLimits).End(time.Now()), cmp.Or(result.Err, storeErr)
	case <-ctx.Done():
		return end, account.ErrNoResponse
	}
}

// refreshLimits queries both limits after a rejection with code, or with 0 for a report. It stores what has changed, and returns the
// limits. It also returns an error if a query got no response.
func (t *Tracker) refreshLimits(known account.ChatLimits, code int) (account.ChatLimits, error) {
	changes, err := t.queryLimits(code)
	return t.storeChanges(known, changes...), err
}

// storeChanges stores the limits that differ from the known ones, and returns all limits.
func (t *Tracker) storeChanges(known account.ChatLimits, changes ...limitChange) account.ChatLimits {
	now := time.Now()
	limits := maps.Clone(known)
	for _, c := range changes {
		wasActive := known[c.kind].After(now)
		if !c.until.After(now) {
			c.until = time.Time{}
		}
		if c.active == wasActive && (c.until.IsZero() || c.until.Equal(known[c.kind])) {
			continue
		}
		limits[c.kind] = c.end()
		if err := t.putLimit(t.conn.Context(), c, now); err != nil {
			t.conn.Log.Warn("storing a limit on new chats failed", "err", err)
		}
	}
	return limits
}

// queryLimits sends both queries and returns their results. It doesn't report the end of a lock, which is left to
// CheckLock. It returns no error if WhatsApp rejects a query, for example after retiring its ID, because a retry
// wouldn't help.
func (t *Tracker) queryLimits(code int) (changes []limitChange, err error) {
	ctx, cancel := context.WithTimeout(t.conn.Context(), limitsTimeout)
	defer cancel()
	report := Report{CheckedAt: time.Now()}
	var lock account.Lock
	var lockErr error
	var lockQuery sync.WaitGroup
	lockQuery.Go(func() { lock, lockErr = QueryLock(ctx, t.conn.QueryMex) })
	quota, quotaErr := QueryQuota(ctx, t.conn.QueryMex)
	lockQuery.Wait()
	if lockErr == nil {
		report.Lock = &lock
	}
	if quotaErr == nil {
		report.Quota = &quota
	}
	t.recordReport(report)
	if lock.Active {
		changes = append(changes, limitChange{account.ChatLock, true, lock.Until, lock.Type})
	}
	switch {
	case quota.Exhausted() || code == account.RejectedQuota && !lock.Active:
		changes = append(changes, limitChange{account.ChatQuota, true, quota.CycleEnd, quota.Status})
	case quotaErr == nil:
		changes = append(changes, limitChange{kind: account.ChatQuota})
	}
	joined := errors.Join(lockErr, quotaErr)
	switch {
	case joined == nil:
		return changes, nil
	case t.conn.Context().Err() != nil:
		return changes, t.conn.Cause()
	}
	t.conn.LogLimiter.Log(t.conn.Log, slog.LevelWarn, "querying the limits on new chats failed", joined)
	if ctx.Err() != nil || isTemporary(lockErr) || isTemporary(quotaErr) {
		return changes, account.ErrNoResponse
	}
	return changes, nil
}

// isTemporary reports whether a query that failed with err may succeed later.
func isTemporary(err error) bool {
	code := conn.QueryErrorCode(err)
	return conn.IsDisconnect(err) || code == conn.CodeRateOverLimit || code >= 500 && code != conn.CodeNotImplemented
}

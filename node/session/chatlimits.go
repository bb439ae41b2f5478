package session

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow/types/events"
	"golang.org/x/sync/singleflight"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/chatlimit"
)

// WhatsApp refuses a new chat with 463 both if the account is limited and if the recipient accepts no strangers. Only the first case is
// temporary, so callers must be able to tell them apart. The store has the known limits, and is read only after such a refusal.

const (
	// unknownLimit is how long a limit is assumed to last if WhatsApp names no end.
	unknownLimit = time.Hour
	// limitsTimeout bounds the queries for the limits, because a caller is waiting.
	limitsTimeout = 3 * time.Second
	// limitsFresh is how long a limit that applies explains further refusals without new queries.
	limitsFresh = 10 * time.Minute
)

// limitQueries is the state of a session's queries for its limits on new chats.
type limitQueries struct {
	running singleflight.Group
	last    atomic.Int64 // when they were last sent, in seconds since 1970
}

// lockChanged stores a notification that WhatsApp has locked new chats or lifted the lock. It returns false if WhatsApp must deliver
// the notification again.
func (s *Session) lockChanged(link context.Context, e *events.NotifyAccountReachoutTimelock) bool {
	change := limitChange{kind: account.ChatLock, active: e.IsActive, reason: e.EnforcementType}
	if end := e.TimeEnforcementEnds.Time; e.IsActive && end.Unix() > 0 {
		change.until = end
	}
	return s.stored(func() error { return s.putLimit(link, change, cmp.Or(e.Mex.Timestamp, time.Now())) })
}

// limitChange is what WhatsApp has said about one limit.
type limitChange struct {
	kind   account.ChatLimit
	active bool
	until  time.Time // zero if the limit is not active, or WhatsApp names no end
	reason string
}

// end returns the time to store for the limit.
func (c limitChange) end() time.Time {
	if c.active && c.until.IsZero() {
		return time.Now().Add(unknownLimit).Truncate(time.Second)
	}
	return c.until
}

// putLimit stores a limit and its session.restriction event.
func (s *Session) putLimit(ctx context.Context, c limitChange, at time.Time) error {
	if err := s.stores.ChatLimits.PutChatLimit(ctx, c.kind, c.end()); err != nil {
		return err
	}
	s.log.Warn("WhatsApp has changed a limit on this account's new chats",
		"kind", string(c.kind), "active", c.active, "until", c.until, "type", c.reason)
	return s.stores.Events.Put(ctx, account.EventRestriction, at, payload.Restriction(string(c.kind), c.active, 0, c.reason, c.until))
}

// withChatLimit returns err, but adds the end of the account's limits to a refusal of a new chat. If it can't tell whether a limit
// applies, it returns a temporary error instead of a permanent refusal.
func (s *Session) withChatLimit(ctx context.Context, err error) error {
	refusal, ok := errors.AsType[*account.Refusal](err)
	if !ok || !refusal.Until.IsZero() || refusal.Code != account.RefusedReachout && refusal.Code != account.RefusedQuota {
		return err
	}
	until, unknown := s.limitsEnd(ctx, refusal.Code)
	if until.IsZero() && refusal.Code == account.RefusedQuota {
		until = time.Now().Add(unknownLimit)
	}
	if until.IsZero() && unknown != nil {
		return fmt.Errorf("check the limits on new chats after code %d: %w", refusal.Code, unknown)
	}
	explained := *refusal
	explained.Until = until
	return &explained
}

// limitsEnd returns when the account may start chats again after a refusal with code, or the zero time if no limit applies. The error
// means that there may be a limit all the same.
func (s *Session) limitsEnd(ctx context.Context, code int) (time.Time, error) {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-answerTime))
		defer cancel()
	}
	known, storeErr := s.stores.ChatLimits.ChatLimits(ctx)
	end := known.End(time.Now())
	if !end.IsZero() && time.Since(time.Unix(s.limits.last.Load(), 0)) < limitsFresh {
		return end, nil
	}
	select {
	case result := <-s.limits.running.DoChan(fmt.Sprint(code), func() (any, error) { return s.refreshLimits(known, code) }):
		return result.Val.(account.ChatLimits).End(time.Now()), cmp.Or(result.Err, storeErr)
	case <-ctx.Done():
		return end, account.ErrNoAnswer
	}
}

// refreshLimits asks WhatsApp for both limits after a refusal with code, stores what has changed, and returns the limits. It returns
// an error as well if a query got no answer.
func (s *Session) refreshLimits(known account.ChatLimits, code int) (account.ChatLimits, error) {
	changes, err := s.queryLimits(code)
	now := time.Now()
	s.limits.last.Store(now.Unix())
	limits := account.ChatLimits{account.ChatLock: known[account.ChatLock], account.ChatQuota: known[account.ChatQuota]}
	for _, c := range changes {
		wasActive := known[c.kind].After(now)
		if !c.until.After(now) {
			c.until = time.Time{}
		}
		if c.active == wasActive && (c.until.IsZero() || c.until.Equal(known[c.kind])) {
			continue
		}
		limits[c.kind] = c.end()
		if err := s.putLimit(s.ctx, c, now); err != nil {
			s.log.Warn("a limit on new chats was not stored", "err", err)
		}
	}
	return limits, err
}

// queryLimits sends both queries, and returns what their answers say. It doesn't report the end of a lock, because WhatsApp announces
// that. If WhatsApp rejects a query, as after retiring its ID, a retry is of no use, so that is no error.
func (s *Session) queryLimits(code int) (changes []limitChange, err error) {
	ctx, cancel := context.WithTimeout(s.ctx, limitsTimeout)
	defer cancel()
	var lock chatlimit.Lock
	var lockErr error
	var lockQuery sync.WaitGroup
	lockQuery.Go(func() { lock, lockErr = chatlimit.QueryLock(ctx, s.queryMex) })
	quota, quotaErr := chatlimit.QueryQuota(ctx, s.queryMex)
	lockQuery.Wait()
	if lock.Active {
		changes = append(changes, limitChange{account.ChatLock, true, lock.Until, lock.Type})
	}
	switch {
	case quota.Exhausted() || code == account.RefusedQuota && !lock.Active:
		changes = append(changes, limitChange{account.ChatQuota, true, quota.CycleEnd, quota.Status})
	case quotaErr == nil:
		changes = append(changes, limitChange{kind: account.ChatQuota})
	}
	failed := errors.Join(lockErr, quotaErr)
	switch {
	case failed == nil:
		return changes, nil
	case s.ctx.Err() != nil:
		return changes, s.cause()
	}
	s.news.Log(s.log, slog.LevelWarn, "WhatsApp did not report the account's limits on new chats", failed)
	if ctx.Err() != nil || isTemporary(lockErr) || isTemporary(quotaErr) {
		return changes, account.ErrNoAnswer
	}
	return changes, nil
}

// isTemporary reports whether a query that failed with err may succeed later.
func isTemporary(err error) bool {
	const notImplemented = 501
	code := codeOf(err)
	return dropped(err) || code == codeRateOverLimit || code >= 500 && code != notImplemented
}

// queryMex sends a GraphQL query. It is the session's chatlimit.Querier.
func (s *Session) queryMex(ctx context.Context, queryID string, variables any) (data json.RawMessage, err error) {
	if err := s.hold.Check(time.Now()); err != nil {
		return nil, err
	}
	client, err := s.present()
	if err != nil {
		return nil, err
	}
	err = s.onBehalf(func() error {
		//lint:ignore SA1019 whatsmeow has no function for these queries
		data, err = client.DangerousInternals().SendMexIQ(ctx, queryID, variables)
		return err
	})
	return data, err
}

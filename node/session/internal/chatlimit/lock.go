package chatlimit

import (
	"context"
	"log/slog"
	"time"

	"session-manager/node/account"
)

// Writing to strangers during a lock reportedly leads to bans, so those messages are rejected here. WhatsApp may end a lock early and
// without a notification, so the lock must be confirmed now and then.

// lockRecheck is how long a lock counts as confirmed.
const lockRecheck = time.Minute

// LockedUntil returns the end of the known lock, or the zero time if there is none. It never asks WhatsApp.
func (t *Tracker) LockedUntil(ctx context.Context) (time.Time, error) {
	limits, err := t.storedLimits(ctx)
	return account.ChatLimits{account.ChatLock: limits[account.ChatLock]}.End(time.Now()), err
}

// CheckLock returns the rejection that WhatsApp would give a message to a stranger, or nil. If the lock can't be confirmed, one message
// per lockRecheck passes as a trial. The caller must call LiftLock if WhatsApp accepts that.
func (t *Tracker) CheckLock(ctx context.Context) (isTrial bool, err error) {
	if err := t.conn.Acquire(ctx, t.rechecking); err != nil {
		return false, err
	}
	defer func() { <-t.rechecking }()

	if t.beginRecheck() && !t.refreshLock(ctx) {
		return true, nil
	}

	until, err := t.LockedUntil(ctx)
	if err != nil || until.IsZero() {
		return false, err
	}
	return false, &account.RejectedError{Code: account.RejectedReachout, Until: until}
}

// beginRecheck reports whether a recheck is due, and if so postpones the next one.
func (t *Tracker) beginRecheck() bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	if time.Since(t.lockCheckedAt) < lockRecheck {
		return false
	}
	t.lockCheckedAt = time.Now()
	return true
}

// ExpectFirstLogin makes the next HandleLogin ask for the lock, which WhatsApp doesn't announce to a new device.
func (t *Tracker) ExpectFirstLogin() { t.isNewDevice.Store(true) }

// HandleLogin must be called before the session becomes READY.
func (t *Tracker) HandleLogin(connCtx context.Context) {
	if t.isNewDevice.Swap(false) {
		t.refreshLock(connCtx)
	}
}

// refreshLock asks WhatsApp for the lock, and reports whether it got an answer.
func (t *Tracker) refreshLock(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, limitsTimeout)
	defer cancel()

	askedAt := time.Now()
	lock, err := QueryLock(ctx, t.conn.QueryMex)
	if err != nil {
		t.conn.LogLimiter.Log(t.conn.Log, slog.LevelWarn, "querying the limits on new chats failed", err)
		return false
	}

	t.mu.Lock()
	isSuperseded := t.announcedAt.After(askedAt)
	t.mu.Unlock()
	if !isSuperseded {
		t.setLock(lock)
	}
	return true
}

// LiftLock ends the lock.
func (t *Tracker) LiftLock() { t.setLock(account.Lock{}) }

func (t *Tracker) setLock(lock account.Lock) {
	if !lock.Active {
		lock = account.Lock{}
	}
	t.recordLock(lock)

	known, _ := t.storedLimits(t.conn.Context()) // if they are unknown, an active lock is stored again
	t.storeChanges(withoutPause(known), limitChange{account.ChatLock, lock.Active, lock.Until, lock.Type})
}

package chatlimit

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// An account that keeps writing to strangers after a rejection risks a ban. So the outbox starts no chat until the lock or quota ends, or,
// if neither explains the rejection, for the length of an account.ChatPause. Direct sends ignore the pause.

// maxPause limits the backoff that WhatsApp may name.
const maxPause = 24 * time.Hour

// PausedUntil returns when the outbox may start chats again, or the zero time if it may now. It usually makes no query.
func (t *Tracker) PausedUntil(ctx context.Context) (time.Time, error) {
	limits, err := t.storedLimits(ctx)
	return limits.End(time.Now()), err
}

// HandleRejection pauses the outbox's new chats if WhatsApp has rejected a message with one of the codes for too many of them. Call it
// after Explain, which stores the limit that applies, if any.
func (t *Tracker) HandleRejection(r *account.RejectedError) {
	if r.Code == account.RejectedReachout || r.Code == account.RejectedQuota || r.Code == conn.CodeRateOverLimit {
		t.Pause(r.Backoff)
	}
}

// Pause keeps the outbox from starting chats for the backoff that WhatsApp has named. If backoff is 0, the pause lasts DefaultDuration,
// unless a lock or quota applies. It never shortens an earlier pause.
func (t *Tracker) Pause(backoff time.Duration) {
	ctx, now := t.conn.Context(), time.Now()
	limits, _ := t.storedLimits(ctx) // if they are unknown, pause anyway
	if backoff == 0 {
		if !withoutPause(limits).End(now).IsZero() {
			return
		}
		backoff = DefaultDuration
	}
	until := now.Add(min(backoff, maxPause))
	if !until.After(limits[account.ChatPause]) {
		return
	}
	if err := t.storeLimit(ctx, account.ChatPause, until); err != nil {
		t.conn.Log.Warn("storing a pause of new chats failed", "err", err)
	}
}

// withoutPause returns the limits that WhatsApp has confirmed.
func withoutPause(limits account.ChatLimits) account.ChatLimits {
	return account.ChatLimits{account.ChatLock: limits[account.ChatLock], account.ChatQuota: limits[account.ChatQuota]}
}

package admin

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

var (
	//go:embed statements/fenced/lift_restriction.sql
	liftRestrictionSQL string
	//go:embed statements/fenced/end_quarantine.sql
	endQuarantineSQL string
	//go:embed statements/fenced/put_chat_limit.sql
	putChatLimitSQL string
)

// Restrictions manages the restrictions of one account: WhatsApp's limits on new chats, a ban, and a quarantine.
type Restrictions struct{ guard *fence.Guard }

// NewRestrictions returns the restrictions of guard's account.
func NewRestrictions(guard *fence.Guard) *Restrictions { return &Restrictions{guard: guard} }

// LiftRestriction deletes the account's restriction and what is left of the restricted device. Without a restriction it does
// nothing.
func (r *Restrictions) LiftRestriction(ctx context.Context) error {
	_, err := r.guard.ExecChecked(ctx, liftRestrictionSQL)
	return err
}

// EndQuarantine ends the account's quarantine early. The next crash still doubles the duration.
func (r *Restrictions) EndQuarantine(ctx context.Context) error {
	_, err := r.guard.ExecChecked(ctx, endQuarantineSQL)
	return err
}

// ChatLimits returns the stored limits on the account's new chats. It ignores those of a previously linked number.
func (r *Restrictions) ChatLimits(ctx context.Context) (account.ChatLimits, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) (account.ChatLimits, error) {
		var locked, capped, paused int64
		err := r.guard.DB.QueryRow(ctx, `SELECT chats_locked_until, chats_capped_until, chats_paused_until FROM clientes
			WHERE cliente = $1 AND chats_limited_jid = jid`, int64(r.guard.Hold.Cliente())).Scan(&locked, &capped, &paused)
		if errors.Is(err, sql.ErrNoRows) {
			err = nil
		}
		return account.ChatLimits{
			account.ChatLock:  database.FromMicros(locked),
			account.ChatQuota: database.FromMicros(capped),
			account.ChatPause: database.FromMicros(paused),
		}, err
	})
}

// PutChatLimit stores the end of a limit on the account's new chats. The zero time lifts the limit.
func (r *Restrictions) PutChatLimit(ctx context.Context, kind account.ChatLimit, until time.Time) error {
	_, err := r.guard.ExecChecked(ctx, putChatLimitSQL, string(kind), database.Micros(until))
	return err
}

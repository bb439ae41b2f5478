package traffic

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/database"
)

const (
	// chargeSQL adds $3 seconds to day $2 of account $1, up to the limit $4. The first check includes the ID's deleted accounts, so that a
	// deletion doesn't renew the minutes. The second sees concurrent charges.
	chargeSQL = `INSERT INTO usage_days (cliente, day, deleted_at, ends_at, sent, sent_from_phone, received, transcribed_seconds)
		SELECT cliente, $2::bigint, 0, ($2::bigint + 1) * 86400000000, 0, 0, 0, $3::bigint FROM clientes WHERE cliente = $1::bigint
			AND (SELECT COALESCE(SUM(transcribed_seconds), 0) FROM usage_days WHERE cliente = $1 AND day = $2) + $3 <= $4::bigint
		ON CONFLICT (cliente, day, deleted_at) DO UPDATE SET transcribed_seconds = usage_days.transcribed_seconds + $3
		WHERE usage_days.transcribed_seconds + $3 <= $4`

	refundSQL = `UPDATE usage_days SET transcribed_seconds = transcribed_seconds - $3
		WHERE cliente = $1 AND day = $2 AND deleted_at = 0 AND transcribed_seconds >= $3`
)

// ChargeTranscription adds seconds of audio to an account's count for the UTC day of at. It returns account.ErrTranscriptionLimit if the
// count would exceed limit, or the account no longer exists.
func (c *Counter) ChargeTranscription(ctx context.Context, cliente int64, at time.Time, seconds, limit int64) error {
	charged, err := database.RowsAffected(c.db.Exec(ctx, chargeSQL, cliente, at.Unix()/secondsPerDay, seconds, limit))
	if err == nil && charged == 0 {
		return account.ErrTranscriptionLimit
	}
	return c.db.WrapError(err)
}

// RefundTranscription undoes the charge with the same arguments.
func (c *Counter) RefundTranscription(ctx context.Context, cliente int64, at time.Time, seconds int64) error {
	_, err := c.db.Exec(ctx, refundSQL, cliente, at.Unix()/secondsPerDay, seconds)
	return c.db.WrapError(err)
}

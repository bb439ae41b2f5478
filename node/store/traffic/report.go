package traffic

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

const secondsPerDay = 24 * 60 * 60

// reportSQL sums the counts of the accounts $1 from day $2 until before day $3. $4: by day; $5: with deleted accounts.
const reportSQL = `SELECT cliente, deleted_at, CASE WHEN $4::boolean THEN day * 86400000000 ELSE 0 END,
	SUM(sent)::bigint, SUM(sent_from_phone)::bigint, SUM(received)::bigint, SUM(transcribed_seconds)::bigint
	FROM usage_days WHERE cliente = ANY ($1::bigint[]) AND day >= $2 AND day < $3 AND ($5::boolean OR deleted_at = 0)
	GROUP BY 1, 2, 3 ORDER BY 1, 2, 3`

// CountedUntil returns the time up to which all events are counted. It is zero before the first count.
func (c *Counter) CountedUntil(ctx context.Context) (time.Time, error) {
	var micros int64
	err := c.db.QueryRow(ctx, "SELECT COALESCE((SELECT counted_until FROM usage_progress WHERE id = 1), 0)").Scan(&micros)
	return database.FromMicros(max(micros, c.idleUntil.Load())), c.db.WrapError(err)
}

// Accounts returns the IDs of all accounts that have ever had a message, in order. That includes deleted ones.
func (c *Counter) Accounts(ctx context.Context) ([]ownership.Cliente, error) {
	rows, err := c.db.Query(ctx, "SELECT cliente FROM usage_cursors WHERE cliente > 0 ORDER BY cliente")
	all, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	return all, c.db.WrapError(err)
}

// Report returns the counts of some accounts, ordered by account, time of deletion and day. It omits periods without messages.
func (c *Counter) Report(ctx context.Context, among []ownership.Cliente, q account.TrafficQuery) ([]account.Traffic, error) {
	rows, err := c.db.Query(ctx, reportSQL,
		database.ClienteList(among), q.Since.Unix()/secondsPerDay, q.Until.Unix()/secondsPerDay, q.ByDay, q.WithDeleted)

	all, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (t account.Traffic, err error) {
		var deletedAt, day int64
		err = row.Scan(&t.Cliente, &deletedAt, &day, &t.Sent, &t.SentFromPhone, &t.Received, &t.TranscribedSeconds)
		t.DeletedAt = database.FromMicros(deletedAt)
		t.Day = database.FromMicros(day)
		return t, err
	}, err).AsList()
	return all, c.db.WrapError(err)
}

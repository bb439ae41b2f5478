package webhooks

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
)

//go:embed statements/redrive.sql
var redriveSQL string

// DeadLetters returns up to limit dead letters of a webhook, latest first. If before
// isn't 0, it returns only those with a smaller number. Account 0 means all accounts.
func (d *Deliveries) DeadLetters(ctx context.Context, webhook string, cliente, before int64, limit int) ([]account.Delivery, error) {
	rows, err := d.db.Query(ctx, deliveryColumns+`WHERE webhook = $1 AND state = 'dead' AND $2::bigint IN (0, cliente)
		AND ($3::bigint = 0 OR number < $3::bigint) ORDER BY number DESC LIMIT $4`, webhook, cliente, before, limit)
	list, err := dbutil.ConvertRowFn[account.Delivery](scanDelivery).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

// redriveBatchSize is how many dead letters are queued per statement, which takes some 20 ms.
const redriveBatchSize = 1000

// LastDeadLetter returns the highest number of a webhook's dead letters, or 0 if it has none.
func (d *Deliveries) LastDeadLetter(ctx context.Context, webhook string) (number int64, err error) {
	err = d.db.QueryRow(ctx, "SELECT COALESCE(MAX(number), 0) FROM webhook_deliveries WHERE webhook = $1", webhook).Scan(&number)
	return number, d.db.WrapError(err)
}

// Redrive queues the dead letters among a webhook's first redriveBatchSize deliveries with a number in (after, upTo] again. cliente 0
// means all accounts. It returns their count, and the number of the batch's last delivery, which is 0 if there are no more.
func (d *Deliveries) Redrive(ctx context.Context, webhook string, cliente, after, upTo int64) (n int, last int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, d.db.Timeout)
	defer cancel()
	err = d.db.QueryRow(ctx, `SELECT count(*) FILTER (WHERE state = 'dead'), COALESCE(MAX(number), 0) FROM (
		SELECT number, state FROM webhook_deliveries
		WHERE webhook = $1 AND number > $3::bigint AND number <= $4::bigint AND $2::bigint IN (0, cliente)
		ORDER BY number LIMIT $5) AS next`,
		webhook, cliente, after, upTo, redriveBatchSize).Scan(&n, &last)
	if err == nil && n > 0 {
		_, err = d.db.Exec(ctx, redriveSQL, webhook, cliente, after, last)
	}
	return n, last, d.db.WrapError(err)
}

package webhooks

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

const withPendingSQL = "SELECT DISTINCT cliente, webhook FROM webhook_deliveries WHERE state <> 'dead' AND cliente = ANY ($1::bigint[])"

// WithPending returns, for each of the given accounts, the webhooks that have pending deliveries.
func (d *Deliveries) WithPending(ctx context.Context, clientes []ownership.Cliente) (map[ownership.Cliente][]string, error) {
	type entry struct {
		cliente ownership.Cliente
		webhook string
	}
	rows, err := d.db.Query(ctx, withPendingSQL, database.ClienteList(clientes))
	list, err := dbutil.ConvertRowFn[entry](func(row dbutil.Scannable) (e entry, err error) {
		return e, row.Scan(&e.cliente, &e.webhook)
	}).NewRowIter(rows, err).AsList()
	found := make(map[ownership.Cliente][]string)
	for _, e := range list {
		found[e.cliente] = append(found[e.cliente], e.webhook)
	}
	return found, d.db.WrapError(err)
}

// pendingSQL uses CASE to make Postgres read in the order of the primary key, and stop at the limit. Just after a redrive, its
// statistics say that hardly any rows are pending, so it would read and sort all pending rows each time.
const pendingSQL = deliveryColumns + `WHERE webhook = $1 AND cliente = $2 AND sequence > $3
	AND CASE WHEN state <> 'dead' THEN 1 ELSE 0 END <> 0
	ORDER BY sequence LIMIT $4`

// Pending returns up to limit pending deliveries of one webhook and account with a sequence above after, in order.
func (d *Deliveries) Pending(
	ctx context.Context, c ownership.Cliente, webhook string, after int64, limit int,
) ([]account.Delivery, error) {
	rows, err := d.db.Query(ctx, pendingSQL, webhook, int64(c), after, limit)
	list, err := dbutil.ConvertRowFn[account.Delivery](scanDelivery).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

package webhooks

import (
	"context"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// DeliveriesOf returns the stored deliveries that contain an event. A burst is stored under its first event, so it reads earlier rows too.
func (d *Deliveries) DeliveriesOf(ctx context.Context, c ownership.Cliente, webhooks []string, sequence int64) ([]account.Delivery, error) {
	rows, err := d.db.Query(database.Typed(ctx), deliveryColumns+`WHERE webhook = ANY ($1::text[]) AND cliente = $2::bigint
		AND sequence <= $3::bigint AND events LIKE $4::text`, webhooks, int64(c), sequence, fmt.Sprintf("%%%d%%", sequence))
	list, err := dbutil.ConvertRowFn[account.Delivery](scanDelivery).NewRowIter(rows, err).AsList()
	return slices.DeleteFunc(list, func(d account.Delivery) bool { return !slices.Contains(d.Events, sequence) }), d.db.WrapError(err)
}

// FailuresAt returns the latest 1,000 deliveries that begin with one of the events, and are being retried or dead.
func (d *Deliveries) FailuresAt(
	ctx context.Context, c ownership.Cliente, webhooks []string, sequences []int64,
) ([]account.Delivery, error) {
	rows, err := d.db.Query(database.Typed(ctx), deliveryColumns+`WHERE webhook = ANY ($1::text[]) AND cliente = $2::bigint
		AND sequence = ANY ($3::bigint[]) AND state <> 'waiting' ORDER BY sequence DESC LIMIT 1000`, webhooks, int64(c), sequences)
	list, err := dbutil.ConvertRowFn[account.Delivery](scanDelivery).NewRowIter(rows, err).AsList()
	return list, d.db.WrapError(err)
}

// StoredAt returns when an event was stored, or the zero time if it is gone.
func (d *Deliveries) StoredAt(ctx context.Context, c ownership.Cliente, sequence int64) (time.Time, error) {
	var at int64
	err := d.db.QueryRow(ctx, "SELECT COALESCE((SELECT created_at FROM events WHERE cliente = $1 AND sequence = $2), 0)", int64(c), sequence).
		Scan(&at)
	return database.FromMicros(at), d.db.WrapError(err)
}

// NumberOf returns the Number of a webhook's delivery of an event, or 0 if none is stored.
func (d *Deliveries) NumberOf(ctx context.Context, webhook, eventID string) (number int64, err error) {
	err = d.db.QueryRow(ctx, "SELECT COALESCE(MAX(number), 0) FROM webhook_deliveries WHERE webhook = $1 AND event_id = $2",
		webhook, database.SafeKey(eventID)).Scan(&number)
	return number, d.db.WrapError(err)
}

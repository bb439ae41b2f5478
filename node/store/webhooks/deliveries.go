package webhooks

import (
	"context"
	_ "embed"
	"encoding/json"
	"iter"
	"maps"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// Owners record their deliveries for many accounts at once. An entry is written only if the fence of its account holds
// the owner's token. The ownership itself may have ended, because the last writes come after the end of a session.

//go:embed statements/put_cursors.sql
var putCursorsSQL string

//go:embed statements/put_deliveries.sql
var putDeliveriesSQL string

//go:embed statements/delete_deliveries.sql
var deleteDeliveriesSQL string

const deliveryColumns = `SELECT number, webhook, cliente, events, event, event_id, chat, state, tries, attempts, first_attempt,
	status, reason
	FROM webhook_deliveries `

func scanDelivery(row dbutil.Scannable) (d account.Delivery, err error) {
	var first int64
	err = row.Scan(&d.Number, &d.Webhook, &d.Cliente, dbutil.JSON{Data: &d.Events}, &d.Event, &d.EventID, &d.Chat, &d.State, &d.Tries,
		&d.Attempts, &first, &d.Status, &d.Reason)
	d.At = time.Unix(0, d.Number).UTC()
	d.FirstAttempt = database.FromMicros(first)
	return d, err
}

// Deliveries stores the cursors and deliveries of webhooks.
type Deliveries struct{ db *database.Client }

// NewDeliveries returns the deliveries in db.
func NewDeliveries(db *database.Client) *Deliveries { return &Deliveries{db: db} }

// Cursors returns each webhook's position in the logs of the given accounts.
func (d *Deliveries) Cursors(ctx context.Context, clientes []ownership.Cliente) (map[ownership.Cliente][]account.Cursor, error) {
	type entry struct {
		cliente ownership.Cliente
		cursor  account.Cursor
	}
	rows, err := d.db.Query(ctx, "SELECT cliente, webhook, sequence FROM webhook_cursors WHERE cliente = ANY ($1::bigint[])",
		database.ClienteList(clientes))
	list, err := dbutil.ConvertRowFn[entry](func(row dbutil.Scannable) (e entry, err error) {
		return e, row.Scan(&e.cliente, &e.cursor.Webhook, &e.cursor.Sequence)
	}).NewRowIter(rows, err).AsList()
	found := make(map[ownership.Cliente][]account.Cursor, len(clientes))
	for _, e := range list {
		found[e.cliente] = append(found[e.cliente], e.cursor)
	}
	return found, d.db.WrapError(err)
}

// Save advances cursors, stores or replaces deliveries and deletes those that are done, all in one commit. A cursor never moves back.
func (d *Deliveries) Save(
	ctx context.Context, cursors map[*ownership.Hold][]account.Cursor, deliveries map[*ownership.Hold][]account.Delivery,
) error {
	holds := make(map[*ownership.Hold]bool)
	for _, keys := range []iter.Seq[*ownership.Hold]{maps.Keys(cursors), maps.Keys(deliveries)} {
		for hold := range keys {
			holds[hold] = true
		}
	}
	owners, release := fence.PinTokens(holds)
	defer release()

	ctx, cancel := context.WithTimeout(ctx, d.db.Timeout)
	defer cancel()
	if len(deliveries) == 0 { // the usual case needs no transaction
		return d.db.WrapError(d.advanceCursors(ctx, owners, cursors))
	}
	return d.db.WrapError(d.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := d.putDeliveries(ctx, owners, deliveries); err != nil {
			return err
		}
		return d.advanceCursors(ctx, owners, cursors)
	}))
}

func (d *Deliveries) advanceCursors(ctx context.Context, owners []fence.Owner, cursors map[*ownership.Hold][]account.Cursor) error {
	var e entries
	for _, o := range owners {
		for _, c := range cursors[o.Hold] {
			e.add(o, c.Webhook, c.Sequence)
		}
	}
	return d.putEntries(ctx, owners, putCursorsSQL, e)
}

func (d *Deliveries) putDeliveries(ctx context.Context, owners []fence.Owner, deliveries map[*ownership.Hold][]account.Delivery) error {
	var put, done entries
	var number, tries, status, attempts, first, chats []int64
	var ids, names, reasons, states, events []string
	now := time.Now().UnixNano()

	for _, o := range owners {
		for _, one := range deliveries[o.Hold] {
			if one.State == account.DeliveryDone {
				done.add(o, one.Webhook, one.Sequence())
				continue
			}

			list, _ := json.Marshal(one.Events) // can't fail for numbers
			put.add(o, one.Webhook, one.Sequence())
			number = append(number, now+int64(len(number)))
			ids = append(ids, one.EventID)
			tries = append(tries, int64(one.Tries))
			status = append(status, int64(one.Status))
			reasons = append(reasons, one.Reason)
			states = append(states, string(one.State))
			attempts = append(attempts, int64(one.Attempts))
			first = append(first, database.Micros(one.FirstAttempt))
			events = append(events, string(list))
			chats = append(chats, one.Chat)
			names = append(names, one.Event)
		}
	}

	err := d.putEntries(ctx, owners, putDeliveriesSQL, put,
		number, ids, tries, status, reasons, states, attempts, first, events, chats, names)
	if err != nil {
		return err
	}
	return d.putEntries(ctx, owners, deleteDeliveriesSQL, done)
}

// entries is a list of log positions, one slice per column, for statements that write for many accounts.
type entries struct {
	clientes, generations, revisions []int64
	webhooks                         []string
	sequences                        []int64
}

func (e *entries) add(o fence.Owner, webhook string, sequence int64) {
	e.clientes, e.generations = append(e.clientes, int64(o.Cliente())), append(e.generations, o.Pinned.Generation)
	e.revisions, e.webhooks = append(e.revisions, o.Pinned.Revision), append(e.webhooks, webhook)
	e.sequences = append(e.sequences, sequence)
}

// putEntries executes a statement whose first parameters are entries. If it skips any, the fenced ownerships end, because a stopped
// account has no other write that would notice.
func (d *Deliveries) putEntries(ctx context.Context, owners []fence.Owner, statement string, e entries, more ...any) error {
	if len(e.clientes) == 0 {
		return nil
	}

	lists := []any{e.clientes, e.generations, e.revisions, e.webhooks, e.sequences}
	written, err := database.RowsAffected(d.db.Exec(database.Typed(ctx), statement, append(lists, more...)...))
	if err != nil || int(written) == len(e.clientes) {
		return err
	}
	return fence.EndFenced(ctx, d.db, owners)
}

package webhooks

import (
	"context"
	_ "embed"
	"maps"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
	"session-manager/node/store/purge"
)

//go:embed statements/undelivered.sql
var undeliveredSQL string

const (
	addExpiredSQL = `UPDATE webhooks SET expired_events = expired_events + l.n, expired_at = $3::bigint
		FROM unnest($1::text[], $2::bigint[]) AS l (webhook, n) WHERE webhooks.id = l.webhook`
	deleteExpiredSQL = `DELETE FROM webhook_deliveries WHERE (webhook, cliente, sequence) IN (
		SELECT l.webhook, l.cliente, l.sequence FROM unnest($1::text[], $2::bigint[], $3::bigint[]) AS l (webhook, cliente, sequence))`
)

// position identifies an event.
type position struct{ cliente, sequence int64 }

// backlog is a delivery or, if it has no events, a cursor.
type backlog struct {
	position
	events []int64
}

// CountExpired adds deleted events to the count of each webhook that hasn't got them, and deletes the deliveries whose last event is among
// them. It must run in the transaction that deletes the events.
func (s *Store) CountExpired(ctx context.Context, deleted []purge.ExpiredEvent) error {
	backlogs, err := s.backlogs(ctx, deleted)
	if err != nil || len(backlogs) == 0 {
		return err
	}
	webhooks, err := s.Webhooks(ctx, nil, slices.Collect(maps.Keys(backlogs)))
	if err != nil {
		return err
	}

	var ids []string
	var counts []int64
	for _, w := range webhooks {
		if n := countMissed(deleted, backlogs[w.ID], w.Reads); n > 0 {
			ids = append(ids, w.ID)
			counts = append(counts, n)
		}
	}
	if len(ids) == 0 {
		return nil
	}

	if _, err := s.db.Exec(database.Typed(ctx), addExpiredSQL, ids, counts, database.Micros(time.Now())); err != nil {
		return err
	}
	return s.deleteExpired(ctx, deleted, backlogs)
}

// backlogs returns, by webhook, the cursors and deliveries that may need some of the events.
func (s *Store) backlogs(ctx context.Context, events []purge.ExpiredEvent) (map[string][]backlog, error) {
	clientes := make([]int64, len(events))
	for i, e := range events {
		clientes[i] = e.Cliente
	}

	type entry struct {
		webhook string
		backlog
	}
	rows, err := s.db.Query(database.Typed(ctx), undeliveredSQL, clientes)
	list, err := dbutil.ConvertRowFn[entry](func(row dbutil.Scannable) (e entry, err error) {
		return e, row.Scan(&e.webhook, &e.cliente, &e.sequence, dbutil.JSON{Data: &e.events})
	}).NewRowIter(rows, err).AsList()

	found := make(map[string][]backlog)
	for _, e := range list {
		found[e.webhook] = append(found[e.webhook], e.backlog)
	}
	return found, err
}

// countMissed returns how many of the events are in one webhook's deliveries, or follow its cursors and have a name that it reads.
func countMissed(events []purge.ExpiredEvent, backlogs []backlog, reads func(name string) bool) (n int64) {
	cursors := make(map[int64]int64)
	inDelivery := make(map[position]bool)
	for _, b := range backlogs {
		if len(b.events) == 0 {
			cursors[b.cliente] = b.sequence
		}
		for _, sequence := range b.events {
			inDelivery[position{b.cliente, sequence}] = true
		}
	}

	for _, e := range events {
		cursor, isBehind := cursors[e.Cliente]
		if inDelivery[position{e.Cliente, e.Sequence}] || isBehind && e.Sequence > cursor && !e.IsLegacy && reads(e.Name) {
			n++
		}
	}
	return n
}

// deleteExpired deletes the deliveries whose last event was deleted. They can't be sent, and every later batch would read them again.
func (s *Store) deleteExpired(ctx context.Context, deleted []purge.ExpiredEvent, backlogs map[string][]backlog) error {
	isDeleted := make(map[position]bool)
	for _, e := range deleted {
		isDeleted[position{e.Cliente, e.Sequence}] = true
	}

	var ids []string
	var clientes, sequences []int64
	for id, list := range backlogs {
		for _, b := range list {
			if len(b.events) > 0 && isDeleted[position{b.cliente, slices.Max(b.events)}] {
				ids = append(ids, id)
				clientes = append(clientes, b.cliente)
				sequences = append(sequences, b.sequence)
			}
		}
	}
	if len(ids) == 0 {
		return nil
	}

	_, err := s.db.Exec(database.Typed(ctx), deleteExpiredSQL, ids, clientes, sequences)
	return err
}

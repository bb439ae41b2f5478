package purge

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/redact"
	"session-manager/node/store/searchindex"
)

const (
	// personWindow is how many sequence numbers of the log one statement searches.
	personWindow = 20_000
	// PersonBatchSize is how many events or files are read at a time. Each may be several hundred kilobytes.
	PersonBatchSize = 50
)

const (
	// eventsOfSQL reads up to $6 events of account $1 after number $2, up to number $3, whose payload has one of the patterns $4 and $5.
	// Unless $7 is true, it reads only eventsOfEitherForm.
	eventsOfSQL = `SELECT sequence, id, event, happened_at, payload, message FROM events
		WHERE cliente = $1 AND sequence > $2 AND sequence <= $3
		AND ($7::boolean OR event IN ('outbox.failed', 'outbox.delayed', 'outbox.canceled',
			'contact.opted_out', 'contact.opted_in', 'chat.needs_person'))
		AND (payload LIKE $4 OR payload LIKE $5) ORDER BY sequence LIMIT $6`
	deleteEventsSQL      = "DELETE FROM events WHERE cliente = $1 AND sequence = ANY ($2::bigint[])"
	deleteDeadLettersSQL = `DELETE FROM webhook_deliveries WHERE cliente = $1 AND sequence = ANY ($2::bigint[])
		AND webhook IN (SELECT id FROM webhooks WHERE cliente IN (0, $1))`
	changeEventSQL = "UPDATE events SET payload = $3, message = $4 WHERE cliente = $1 AND sequence = $2"
)

// eventScope says which events are searched for a person.
type eventScope int

const (
	allEvents eventScope = iota
	// eventsOfEitherForm are the events that may name a person by the national form that WhatsApp doesn't know, because they take the
	// number from a caller. In other events, that form would be someone else.
	eventsOfEitherForm
)

// eventSearch finds the events that mention a person, for an erasure or for a copy of their data.
type eventSearch struct {
	eraser      *Eraser
	cliente     ownership.Cliente
	person      redact.Redactor
	scope       eventScope
	after, last int64 // the sequence numbers that remain to be searched
}

// searchEvents starts a search from a sequence number, exclusive, to the current end of the log.
func (e *Eraser) searchEvents(
	ctx context.Context, c ownership.Cliente, p redact.Redactor, scope eventScope, after int64,
) (*eventSearch, error) {
	first, last, err := e.events.SequenceRange(ctx, c)
	return &eventSearch{eraser: e, cliente: c, person: p, scope: scope, after: max(after, first-1), last: last}, err
}

func (s *eventSearch) isDone() bool { return s.after >= s.last }

// next returns up to limit events from the next window of the log, which may have none.
func (s *eventSearch) next(ctx context.Context, limit int) ([]account.Event, error) {
	start, _, err := s.eraser.events.NextSequence(ctx, s.cliente, s.after) // a restore leaves a gap of many windows
	if err != nil {
		return nil, err
	}
	upTo := min(cmp.Or(start, s.last)-1+personWindow, s.last)

	digits := s.person.Digits()
	rows, err := s.eraser.db.Query(ctx, eventsOfSQL, int64(s.cliente), s.after, upTo,
		"%"+digits[0]+"%", "%"+digits[len(digits)-1]+"%", limit, s.scope == allEvents)
	found, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (e account.Event, err error) {
		var at int64
		err = row.Scan(&e.Sequence, &e.ID, &e.Name, &at, &e.Payload, &e.Message)
		e.At = database.FromMicros(at)
		return e, err
	}, err).AsList()
	if err != nil {
		return nil, err
	}

	s.after = upTo
	if len(found) == limit {
		s.after = found[limit-1].Sequence
	}
	// The patterns also match a longer number that contains the same digits.
	return slices.DeleteFunc(found, func(e account.Event) bool { return !s.person.AppearsIn(e.Payload) }), nil
}

// eraseEventsOf deletes the events about a person, with their dead letters, and removes the person from others.
func (a *Account) eraseEventsOf(ctx context.Context, p redact.Redactor, scope eventScope, onFile func(message []byte)) error {
	search, err := a.eraser.searchEvents(ctx, a.guard.Hold.Cliente(), p, scope, 0)
	if err != nil {
		return a.guard.Fail(ctx, err)
	}

	for !search.isDone() {
		found, err := fence.Read(ctx, a.guard, func(ctx context.Context) ([]account.Event, error) { return search.next(ctx, PersonBatchSize) })
		if err != nil {
			return err
		}
		if err := a.redactEvents(ctx, p, found, onFile); err != nil {
			return err
		}
	}
	return nil
}

// redactEvents deletes those of the found events that are about a person, and removes the person from the others.
func (a *Account) redactEvents(ctx context.Context, p redact.Redactor, found []account.Event, onFile func(message []byte)) error {
	var toDelete []int64
	changed := make(map[int64]account.Event)
	for _, e := range found {
		redacted, about := p.RedactEvent(e.Payload)
		if about {
			toDelete = append(toDelete, e.Sequence)
			if e.Message != nil {
				onFile(e.Message)
			}
			continue
		}
		if e.Payload = redacted; e.Message != nil {
			e.Message = p.RedactMessage(e.Message)
		}
		changed[e.Sequence] = e
	}
	if len(toDelete)+len(changed) == 0 {
		return nil
	}
	if len(toDelete) > 0 {
		if err := a.parts.Log.ExtendPast(ctx, toDelete[len(toDelete)-1]); err != nil {
			return err
		}
	}
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		if err := searchindex.Forget(ctx, a.guard.DB, a.guard.Hold.Cliente(), toDelete, slices.Collect(maps.Keys(changed))); err != nil {
			return err
		}

		c := int64(a.guard.Hold.Cliente())
		for _, statement := range []string{deleteEventsSQL, deleteDeadLettersSQL} {
			if _, err := a.guard.DB.Exec(database.Typed(ctx), statement, c, toDelete); err != nil {
				return err
			}
		}
		for _, sequence := range slices.Sorted(maps.Keys(changed)) {
			e := changed[sequence]
			if _, err := a.guard.DB.Exec(ctx, changeEventSQL, c, sequence, string(e.Payload), e.Message); err != nil {
				return err
			}
		}
		return nil
	})
}

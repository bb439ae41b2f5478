package purge

import (
	"context"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/redact"
)

const (
	// personWindow is how many sequence numbers of the log one statement searches.
	personWindow = 20_000
	// PersonBatchSize is how many events and files are read at a time. One may have several hundred kilobytes.
	PersonBatchSize = 50
)

const (
	// eventsOfSQL reads up to $6 events of cliente $1 after number $2, up to number $3, whose payload has one of the patterns $4 and $5.
	eventsOfSQL = `SELECT sequence, payload, message FROM events WHERE cliente = $1 AND sequence > $2 AND sequence <= $3
		AND (payload LIKE $4 OR payload LIKE $5) ORDER BY sequence LIMIT $6`
	dropEventsSQL  = "DELETE FROM events WHERE cliente = $1 AND sequence = ANY ($2::bigint[])"
	dropLettersSQL = `DELETE FROM dead_letters WHERE cliente = $1 AND sequence = ANY ($2::bigint[])
		AND webhook IN (SELECT id FROM webhooks WHERE cliente IN (0, $1))`
	changeEventSQL = "UPDATE events SET payload = $3, message = $4 WHERE cliente = $1 AND sequence = $2"
)

// forgetEventsOf deletes the events about a person, with their dead letters, and removes the person from others.
func (a *Account) forgetEventsOf(ctx context.Context, who redact.Person, file func(message []byte)) error {
	first, last, err := a.eraser.events.Numbers(ctx, a.guard.Hold.Cliente())
	if err != nil {
		return a.guard.Fail(ctx, err)
	}
	for after := first - 1; after < last; {
		upTo := min(after+personWindow, last)
		found, err := a.eventsOf(ctx, who, after, upTo)
		if err != nil {
			return err
		}
		if after = upTo; len(found) == PersonBatchSize {
			after = found[len(found)-1].Sequence
		}
		if err := a.forgetEvents(ctx, who, found, file); err != nil {
			return err
		}
	}
	return nil
}

func (a *Account) eventsOf(ctx context.Context, who redact.Person, after, upTo int64) ([]account.Event, error) {
	digits := who.Digits()
	return fence.Read(ctx, a.guard, func(ctx context.Context) ([]account.Event, error) {
		rows, err := a.guard.DB.Query(ctx, eventsOfSQL, int64(a.guard.Hold.Cliente()), after, upTo,
			"%"+digits[0]+"%", "%"+digits[len(digits)-1]+"%", PersonBatchSize)
		return dbutil.ConvertRowFn[account.Event](func(row dbutil.Scannable) (e account.Event, err error) {
			err = row.Scan(&e.Sequence, &e.Payload, &e.Message)
			return e, err
		}).NewRowIter(rows, err).AsList()
	})
}

// forgetEvents removes a person from events.
func (a *Account) forgetEvents(ctx context.Context, who redact.Person, found []account.Event, file func(message []byte)) error {
	var gone []int64
	changed := make(map[int64]account.Event)
	for _, e := range found {
		if !who.In(e.Payload) { // but a longer number that has the same digits
			continue
		}
		rest, about := who.Event(e.Payload)
		if about {
			gone = append(gone, e.Sequence)
			if e.Message != nil {
				file(e.Message)
			}
			continue
		}
		if e.Payload = rest; e.Message != nil {
			e.Message = who.Message(e.Message)
		}
		changed[e.Sequence] = e
	}
	if len(gone)+len(changed) == 0 {
		return nil
	}
	if len(gone) > 0 {
		if err := a.log.ExtendPast(ctx, gone[len(gone)-1]); err != nil {
			return err
		}
	}
	return a.guard.Transact(ctx, func(ctx context.Context) error {
		c := int64(a.guard.Hold.Cliente())
		for _, statement := range []string{dropEventsSQL, dropLettersSQL} {
			if _, err := a.guard.DB.Exec(database.Typed(ctx), statement, c, gone); err != nil {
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

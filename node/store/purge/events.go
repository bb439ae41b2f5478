package purge

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
)

// ExpiredEvent is an event that was deleted by the retention, or with its account.
type ExpiredEvent struct {
	Cliente, Sequence int64
	Name              string
	IsLegacy          bool // it counts as delivered; see eventlog.Log.Events
	storedAt          int64
}

// PruneEvents deletes at most limit events that were stored longer ago than age, by the database's clock, whether they
// were delivered or not. Sequence numbers aren't reused.
func (p *Pruner) PruneEvents(ctx context.Context, age time.Duration, limit int) (int64, error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, err
	}
	deleted, err := p.expireEvents(ctx, pruneEventsSQL, database.Micros(now.Add(-age)), limit, p.events.From())
	if err != nil {
		return 0, err
	}

	times := make([]int64, len(deleted))
	for i, e := range deleted {
		times[i] = e.storedAt
	}
	p.events.Advance(times, limit)
	return int64(len(deleted)), nil
}

// TrimEvents deletes at most limit events from the longest of the logs that have grown most recently, if that log spans more than
// maxLength sequence numbers.
func (p *Pruner) TrimEvents(ctx context.Context, maxLength int64, limit int) (int64, error) {
	var cliente, last int64
	err := p.db.QueryRow(ctx, longestLogSQL, maxLength, eventlog.RestoreGap).Scan(&cliente, &last)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	} else if err != nil {
		return 0, p.db.WrapError(err)
	}
	return p.trimLog(ctx, cliente, last, int64(limit))
}

// trimLog deletes at most limit of an account's oldest events, up to the sequence number last.
func (p *Pruner) trimLog(ctx context.Context, cliente, last, limit int64) (int64, error) {
	deleted, err := p.expireEvents(ctx, trimEventsSQL, cliente, limit, last)
	return int64(len(deleted)), err
}

// expireEvents runs a statement that deletes and returns events, and passes them to onExpiry.
func (p *Pruner) expireEvents(ctx context.Context, statement string, args ...any) (deleted []ExpiredEvent, err error) {
	err = p.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		rows, err := p.db.Query(ctx, statement, args...)
		deleted, err = dbutil.ConvertRowFn[ExpiredEvent](func(row dbutil.Scannable) (e ExpiredEvent, err error) {
			return e, row.Scan(&e.Cliente, &e.Sequence, &e.Name, &e.IsLegacy, &e.storedAt)
		}).NewRowIter(rows, err).AsList()
		if err != nil || len(deleted) == 0 {
			return err
		}
		return p.onExpiry(ctx, deleted)
	})
	if err != nil {
		return nil, p.db.WrapError(err)
	}
	return deleted, nil
}

package eventlog

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

//go:embed statements/tail.sql
var tailSQL string

// Tail returns up to limit events of all accounts after a position, in order of storage time. Each account's events are
// in order of sequence.
//
// An event may become visible some time after its storage time, for as long as its statement took. So a reader that
// follows the log must restart slightly before its last event and drop duplicates by Event.ID.
func (s *Store) Tail(ctx context.Context, after account.Position, limit int) ([]account.PositionedEvent, error) {
	rows, err := s.db.Query(ctx, tailSQL, database.Micros(after.Time), after.Cliente, after.Sequence, limit)
	list, err := dbutil.ConvertRowFn[account.PositionedEvent](func(row dbutil.Scannable) (p account.PositionedEvent, err error) {
		p.Event, err = scanEvent(row, &p.Cliente)
		p.Position.Sequence, p.Time = p.Event.Sequence, p.StoredAt
		return p, err
	}).NewRowIter(rows, err).AsList()
	return list, s.db.WrapError(err)
}

// Expired returns the highest sequence that was deleted from an account's log, or 0 if the log is complete.
func (s *Store) Expired(ctx context.Context, c ownership.Cliente) (int64, error) {
	var last int64
	err := s.db.QueryRow(ctx, "SELECT sequence FROM expired WHERE cliente = $1", int64(c)).Scan(&last)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return last, s.db.WrapError(err)
}

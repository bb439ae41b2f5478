package eventlog

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"time"

	"session-manager/node/store/database"
)

// Release 5496dd9 stored incoming messages in the table outbox. The next owner of a cliente moves them to the table
// events.

var (
	//go:embed statements/move_outbox.postgres.sql
	moveOutboxPostgresSQL string
	//go:embed statements/move_outbox.sqlite.sql
	moveOutboxSQLiteSQL string
)

// moveBatch is the number of rows that one transaction moves.
const moveBatch = 2000

const deleteMoved = `DELETE FROM outbox WHERE cliente = $1 AND message_id IN
	(SELECT message_id FROM outbox WHERE cliente = $1 ORDER BY created_at, message_id LIMIT $2)`

// moveOutbox moves what is left in the cliente's outbox. The caller holds the turn, and the highest sequence is known.
func (l *Log) moveOutbox(ctx context.Context) error {
	for !l.moved {
		n, err := l.moveSome(ctx)
		if err != nil {
			l.known = false
			return err
		}
		if n > 0 {
			l.learn(l.last + n)
		}
		l.moved = n < moveBatch
	}
	return nil
}

// moveSome moves the oldest rows and returns their number.
func (l *Log) moveSome(ctx context.Context) (n int64, err error) {
	err = l.guard.Transact(ctx, func(ctx context.Context) error {
		c, token := int64(l.guard.Hold.Cliente()), l.guard.Hold.Token()
		statement, args := moveOutboxPostgresSQL, []any{c, moveBatch, l.last, l.guard.DB.Process.Node,
			token.Generation, token.Revision, database.Micros(time.Now())}
		if !l.guard.DB.HasWritableCTEs() {
			fitted, err := l.fittedIDs(ctx)
			if err != nil {
				return err
			}
			statement, args = moveOutboxSQLiteSQL, append(args, fitted)
		}
		if _, err := l.guard.DB.Exec(ctx, statement, args...); err != nil {
			return err
		}
		result, err := l.guard.DB.Exec(ctx, deleteMoved, c, moveBatch)
		if err != nil {
			return err
		}
		n, err = result.RowsAffected()
		return err
	})
	return n, err
}

// fittedIDs returns a JSON object with the hashed form (fit) of those message IDs that an identity cannot contain
// unchanged, by rowid. SQLite has no SHA-256 function.
func (l *Log) fittedIDs(ctx context.Context) (string, error) {
	fitted := make(map[int64]string)
	rows, err := l.guard.DB.Query(ctx, "SELECT rowid, message_id FROM outbox WHERE cliente = $1 ORDER BY created_at, message_id LIMIT $2",
		int64(l.guard.Hold.Cliente()), moveBatch)
	if err != nil {
		return "", err
	}
	defer rows.Close()
	for rows.Next() {
		var row int64
		var id string
		if err := rows.Scan(&row, &id); err != nil {
			return "", err
		}
		if fit := database.SafeKey(id); fit != id {
			fitted[row] = fit
		}
	}
	text, err := json.Marshal(fitted)
	return string(text), cmp.Or(rows.Err(), err)
}

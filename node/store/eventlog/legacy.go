package eventlog

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"time"

	"session-manager/node/store/database"
)

// Release 5496dd9 stored incoming messages in a table named outbox, which has nothing to do with package outbox. The
// next owner of an account moves these legacy messages to the table events.

var (
	//go:embed statements/move_legacy.postgres.sql
	moveLegacyPostgresSQL string
	//go:embed statements/move_legacy.sqlite.sql
	moveLegacySQLiteSQL string
)

// moveBatchSize is the number of rows that one transaction moves.
const moveBatchSize = 2000

const deleteMoved = `DELETE FROM outbox WHERE cliente = $1 AND message_id IN
	(SELECT message_id FROM outbox WHERE cliente = $1 ORDER BY created_at, message_id LIMIT $2)`

// moveLegacy moves the account's remaining legacy messages. The caller holds the lock, and the highest sequence is known.
func (l *Log) moveLegacy(ctx context.Context) error {
	for !l.legacyMoved {
		n, err := l.moveBatch(ctx)
		if err != nil {
			l.known = false
			return err
		}
		if n > 0 {
			l.advanceTo(l.last + n)
		}
		l.legacyMoved = n < moveBatchSize
	}
	return nil
}

// moveBatch moves the oldest rows and returns their number.
func (l *Log) moveBatch(ctx context.Context) (n int64, err error) {
	err = l.guard.Transact(ctx, func(ctx context.Context) error {
		c, token := int64(l.guard.Hold.Cliente()), l.guard.Hold.Token()
		statement, args := moveLegacyPostgresSQL, []any{c, moveBatchSize, l.last, l.guard.DB.Process.Node,
			token.Generation, token.Revision, database.Micros(time.Now())}
		if !l.guard.DB.HasWritableCTEs() {
			hashed, err := l.hashedIDs(ctx)
			if err != nil {
				return err
			}
			statement, args = moveLegacySQLiteSQL, append(args, hashed)
		}
		if _, err := l.guard.DB.Exec(ctx, statement, args...); err != nil {
			return err
		}
		result, err := l.guard.DB.Exec(ctx, deleteMoved, c, moveBatchSize)
		if err != nil {
			return err
		}
		n, err = result.RowsAffected()
		return err
	})
	return n, err
}

// hashedIDs returns a JSON object that maps rowids to hashed message IDs, for the IDs that database.SafeKey changes.
// SQLite has no SHA-256 function.
func (l *Log) hashedIDs(ctx context.Context) (string, error) {
	hashed := make(map[int64]string)
	rows, err := l.guard.DB.Query(ctx, "SELECT rowid, message_id FROM outbox WHERE cliente = $1 ORDER BY created_at, message_id LIMIT $2",
		int64(l.guard.Hold.Cliente()), moveBatchSize)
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
		if key := database.SafeKey(id); key != id {
			hashed[row] = key
		}
	}
	text, err := json.Marshal(hashed)
	return string(text), cmp.Or(rows.Err(), err)
}

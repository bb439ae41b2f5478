package eventlog

import (
	"context"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// These statements return $2 if they find nothing. The last two take one lookup in the index for each chat.
const (
	logStartSQL      = `SELECT COALESCE((SELECT created_at FROM events WHERE cliente = $1::bigint ORDER BY sequence LIMIT 1), $2::bigint)`
	oldestMessageSQL = `SELECT COALESCE(MIN((
		SELECT position FROM messages m WHERE m.cliente = c.cliente AND m.chat = c.chat AND kind < 2 ORDER BY position LIMIT 1
	)), $2::bigint) FROM chats c WHERE c.cliente = $1::bigint`
	oldestInChatsSQL = oldestMessageSQL + ` AND c.chat = ANY ($3::text[])`
)

// StoredSince returns the time before which an account has no messages in the chats with these JIDs, or in any chat if there are none.
// That is the start of the log, unless an imported message is older.
func (s *Store) StoredSince(ctx context.Context, c ownership.Cliente, chats []string) (time.Time, error) {
	var start, oldest int64
	err := s.db.QueryRow(ctx, logStartSQL, int64(c), database.Micros(time.Now())).Scan(&start)
	if err != nil {
		return time.Time{}, s.db.WrapError(err)
	}

	if len(chats) == 0 {
		err = s.db.QueryRow(ctx, oldestMessageSQL, int64(c), start).Scan(&oldest)
	} else if chats, err = s.contacts.Addresses(ctx, c, chats); err == nil {
		err = s.db.QueryRow(ctx, oldestInChatsSQL, int64(c), start, chats).Scan(&oldest)
	}
	return database.FromMicros(min(start, oldest)), s.db.WrapError(err)
}

package outbox

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Backlog returns what limits an account's outbox at the time at, as far as that is known now.
func (s *Store) Backlog(ctx context.Context, c ownership.Cliente, at time.Time) (b account.OutboxBacklog, err error) {
	var lastChat, locked, capped, paused int64
	err = s.db.QueryRow(ctx, backlogSQL, int64(c), database.Micros(at.Add(-account.NewChatWindow))).
		Scan(&b.Unfinished, &b.NewChats, &lastChat, &locked, &capped, &paused)

	b.LastNewChat = database.FromMicros(lastChat)
	b.LimitedUntil = database.FromMicros(max(locked, capped, paused))
	return b, s.db.WrapError(err)
}

// CountScheduled counts the unfinished items that are scheduled after the time from and up to the time to, and aren't paused. It counts
// either the held items or the others, and stops at limit.
func (s *Store) CountScheduled(ctx context.Context, c ownership.Cliente, from, to time.Time, held bool, limit int) (n int, err error) {
	err = s.db.QueryRow(ctx, `SELECT count(*) FROM (SELECT 1 FROM outbox_items WHERE cliente = $1 AND finished_at = 0 AND held = $2
		AND send_at > $3 AND send_at <= $4 AND NOT paused ORDER BY send_at LIMIT $5) AS scheduled`,
		int64(c), held, database.Micros(from), database.Micros(to), limit).Scan(&n)
	return n, s.db.WrapError(err)
}

// QueuedByKey returns the accounts that have queued items, by the reference to the API key that created the items.
func (s *Store) QueuedByKey(ctx context.Context) (map[string][]ownership.Cliente, error) {
	// The first two conditions select the index outbox_items_deadline, which has no finished items.
	rows, err := s.db.Query(ctx, `SELECT DISTINCT cliente, api_key FROM outbox_items
		WHERE finished_at = 0 AND message IS NOT NULL AND state = 'queued' AND api_key <> ''`)
	if err != nil {
		return nil, s.db.WrapError(err)
	}
	defer rows.Close()

	byKey := make(map[string][]ownership.Cliente)
	for rows.Next() {
		var c ownership.Cliente
		var key string
		if err := rows.Scan(&c, &key); err != nil {
			return nil, s.db.WrapError(err)
		}
		byKey[key] = append(byKey[key], c)
	}
	return byKey, s.db.WrapError(rows.Err())
}

package optouts

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// recentIncomingSQL reads the last incoming messages of account $1 in chat $2 after position $3. The lookups are scalar subqueries for the
// reason given in put_event.sql.
const recentIncomingSQL = `SELECT
		COALESCE((SELECT happened_at FROM events e WHERE e.cliente = m.cliente AND e.sequence = m.sequence), 0),
		COALESCE((SELECT created_at FROM events e WHERE e.cliente = m.cliente AND e.sequence = m.sequence), 0),
		COALESCE((SELECT payload FROM events e WHERE e.cliente = m.cliente AND e.sequence = m.sequence), '{}')
	FROM messages m WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2 AND kind <> 1
	AND position > $3::bigint ORDER BY position DESC, sequence DESC LIMIT 20`

// RecentIncoming returns the last few messages that have arrived from a person since a time, readable or not, in no particular order.
func (l *List) RecentIncoming(ctx context.Context, jids address.Chat, since time.Time) ([]account.LiveMessage, error) {
	return fence.Read(ctx, l.guard, func(ctx context.Context) (recent []account.LiveMessage, _ error) {
		for _, jid := range jids {
			rows, err := l.store.db.Query(ctx, recentIncomingSQL, int64(l.guard.Hold.Cliente()), jid, database.Micros(since))
			found, err := dbutil.NewRowIterWithError(rows, scanMessage, err).AsList()
			if err != nil {
				return nil, err
			}
			recent = append(recent, found...)
		}
		return recent, nil
	})
}

func scanMessage(row dbutil.Scannable) (m account.LiveMessage, err error) {
	var written, stored int64
	err = row.Scan(&written, &stored, &m.Payload)

	m.WrittenAt = database.FromMicros(written)
	m.StoredAt = database.FromMicros(stored)
	return m, err
}

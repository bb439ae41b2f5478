package chatindex

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// sentWithIDsSQL reads the outgoing messages of account $1 with the IDs $2. It is a lookup by keys: see database.translator.
	sentWithIDsSQL = `SELECT message_id, chat, position, sequence FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
		LATERAL (SELECT * FROM messages WHERE cliente = $1::bigint AND message_id = key AND kind = 1 ORDER BY message_id, kind, sequence) AS m`
	// incomingAfterSQL reads the events of the first $4 incoming messages of account $1 in chat $2 after position $3. The event is a
	// scalar subquery for the same reason as in read_messages.sql.
	incomingAfterSQL = `SELECT m.sequence, (SELECT payload FROM events e WHERE e.cliente = m.cliente AND e.sequence >= m.sequence
		ORDER BY e.sequence LIMIT 1) FROM messages m WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2 AND kind <> 1
		AND position > $3::bigint ORDER BY position, sequence LIMIT $4::bigint`
)

// SentMessages returns the messages that an account has sent with these IDs, by ID. It sets only their Place and Chat.
func (x *Index) SentMessages(ctx context.Context, c ownership.Cliente, ids []string) (map[string]account.IndexedMessage, error) {
	found := make(map[string]account.IndexedMessage, len(ids))
	_, err := queryAll(ctx, x, func(row dbutil.Scannable) (id string, err error) {
		var m account.IndexedMessage
		err = row.Scan(&id, &m.Chat, &m.Position, &m.Sequence)
		found[id] = m
		return id, err
	}, sentWithIDsSQL, int64(c), ids)
	return found, err
}

// IncomingAfter returns the Sequence and Payload of up to limit incoming messages of a chat that follow a position, oldest first.
func (x *Index) IncomingAfter(ctx context.Context, c ownership.Cliente, chat string, position int64, limit int) ([]account.Event, error) {
	return queryAll(ctx, x, func(row dbutil.Scannable) (e account.Event, err error) {
		err = row.Scan(&e.Sequence, (*[]byte)(&e.Payload))
		return e, err
	}, incomingAfterSQL, int64(c), chat, position, int64(limit))
}

package chatindex

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

//go:embed statements/fenced/see_calls.sql
var seeCallsSQL string

// These statements have the parameters of their counterparts for chats and messages.
const (
	// readOfCaller is the read position of the chat of call c. A caller who has never written has no row in chats.
	readOfCaller = `COALESCE((SELECT CASE WHEN h.chat = c.chat THEN read_position END FROM chats h
		WHERE h.cliente = c.cliente AND h.chat >= c.chat ORDER BY h.chat LIMIT 1), 0)`
	selectCaller = "SELECT chat, position, sequence, CASE WHEN seen THEN 0 ELSE position END AS unseen, ended_at, " + readOfCaller
	// fromLastCalls finds the last call of each of the chats $2. It is a lookup by keys: see database.translator.
	fromLastCalls = ` FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
		LATERAL (SELECT * FROM missed_calls WHERE cliente = $1::bigint AND chat = key AND is_last IS NOT NULL ORDER BY chat) AS c`

	callersAtSQL     = selectCaller + fromLastCalls
	callersBeforeSQL = selectCaller + ` FROM missed_calls c WHERE cliente = $1::bigint AND is_last IS NOT NULL
		AND (position, sequence) < ($2::bigint, $3::bigint) AND ((SELECT NOT $5::boolean) OR NOT seen AND position > ` + readOfCaller + `)
		ORDER BY position DESC, sequence DESC LIMIT (SELECT $4::bigint)`
	countUnreadCallsSQL = `SELECT chat, (SELECT count(*) FROM (
		SELECT seen FROM missed_calls m WHERE m.cliente = c.cliente AND m.chat = c.chat AND m.position > $3::bigint
		AND m.position > ` + readOfCaller + ` ORDER BY m.position DESC LIMIT $4::bigint) AS latest WHERE NOT seen)` + fromLastCalls
	callsBeforeSQL = `SELECT position, sequence FROM missed_calls WHERE cliente = $1::bigint AND chat = $2::text
		AND (position, sequence) < ($3::bigint, $4::bigint) ORDER BY position DESC, sequence DESC LIMIT $5::bigint`
	callsAtSQL = `SELECT sequence, position, chat, 0, NULL FROM (SELECT DISTINCT unnest($2::bigint[])) AS wanted (key),
		LATERAL (SELECT * FROM missed_calls WHERE cliente = $1::bigint AND sequence >= key ORDER BY sequence LIMIT 1) AS c WHERE sequence = key`
)

// CallersBefore is like ChatsBefore for missed calls.
func (x *Index) CallersBefore(
	ctx context.Context, c ownership.Cliente, before account.Place, limit int, unread bool,
) ([]account.IndexedChat, error) {
	return queryAll(ctx, x, scanCaller, callersBeforeSQL, int64(c), before.Position, before.Sequence, int64(limit), unread)
}

// CallersAt is like ChatsAt for missed calls.
func (x *Index) CallersAt(ctx context.Context, c ownership.Cliente, chats []string) ([]account.IndexedChat, error) {
	return queryAll(ctx, x, scanCaller, callersAtSQL, int64(c), chats)
}

func scanCaller(row dbutil.Scannable) (c account.IndexedChat, err error) {
	var endedAt int64
	err = row.Scan(&c.Chat, &c.Last.Position, &c.Last.Sequence, &c.LastIncoming, &endedAt, &c.Read)
	c.MissedCallAt = database.FromMicros(endedAt)
	return c, err
}

// CountUnreadCalls is like CountUnread for missed calls.
func (x *Index) CountUnreadCalls(ctx context.Context, c ownership.Cliente, chats []string, read int64, most int) (map[string]int, error) {
	return x.countByChat(ctx, countUnreadCallsSQL, int64(c), chats, read, int64(most))
}

// CallsBefore is like PlacesBefore for missed calls.
func (x *Index) CallsBefore(
	ctx context.Context, c ownership.Cliente, chat string, before account.Place, limit int,
) ([]account.Place, error) {
	return queryAll(ctx, x, scanPlace, callsBeforeSQL, int64(c), chat, before.Position, before.Sequence, int64(limit))
}

// CallsAt is like MessagesAt for missed calls. It sets only their Place and Chat.
func (x *Index) CallsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.IndexedMessage, error) {
	return queryAll(ctx, x, scanMessage, callsAtSQL, int64(c), sequences)
}

// markCallsRead applies a mark to a chat's missed calls, which the read position can't cover if they follow the last message.
func (w *Writer) markCallsRead(ctx context.Context, mark account.ReadMark) error {
	until := max(database.Micros(mark.Until), database.Micros(mark.CallsUntil))
	_, err := w.guard.ExecChecked(ctx, seeCallsSQL, safeKeys(mark.Chat), until, safeKeys(mark.IDs))
	return err
}

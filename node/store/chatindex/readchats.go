package chatindex

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

//go:embed statements/read_unread.sql
var countUnreadSQL string

const (
	selectChat = "SELECT chat, name, last_position, last_sequence, last_incoming, read_position"
	// chatsBeforeSQL reads up to $4 chats of account $1 whose last message is before the place ($2, $3), and only unread ones if $5 is true.
	// The subqueries hide $4 and $5 from Postgres, which would sort all of the account's chats if it estimated that few of them match.
	chatsBeforeSQL = selectChat + ` FROM chats WHERE cliente = $1::bigint AND (last_position, last_sequence) < ($2::bigint, $3::bigint)
		AND ((SELECT NOT $5::boolean) OR last_incoming > read_position)
		ORDER BY last_position DESC, last_sequence DESC LIMIT (SELECT $4::bigint)`
	// chatsAtSQL reads the chats $2 of account $1. It is a lookup by keys: see database.translator.
	chatsAtSQL = selectChat + ` FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
		LATERAL (SELECT * FROM chats WHERE cliente = $1::bigint AND chat >= key ORDER BY chat LIMIT 1) AS c WHERE chat = key ORDER BY chat`
)

// ChatsBefore returns up to limit chats whose last message is older than before, newest first. If unread is true, it omits the chats that
// have been read up to their last incoming message.
func (x *Index) ChatsBefore(
	ctx context.Context, c ownership.Cliente, before account.Place, limit int, unread bool,
) ([]account.IndexedChat, error) {
	return queryAll(ctx, x, scanChat, chatsBeforeSQL, int64(c), before.Position, before.Sequence, int64(limit), unread)
}

// ChatsAt returns those of the chats that have messages.
func (x *Index) ChatsAt(ctx context.Context, c ownership.Cliente, chats []string) ([]account.IndexedChat, error) {
	return queryAll(ctx, x, scanChat, chatsAtSQL, int64(c), chats)
}

func scanChat(row dbutil.Scannable) (c account.IndexedChat, err error) {
	err = row.Scan(&c.Chat, &c.Name, &c.Last.Position, &c.Last.Sequence, &c.LastIncoming, &c.Read)
	return c, err
}

// CountUnread returns the number of unread messages in each chat, up to most. Messages up to the position read count as read.
func (x *Index) CountUnread(ctx context.Context, c ownership.Cliente, chats []string, read int64, most int) (map[string]int, error) {
	return x.countByChat(ctx, countUnreadSQL, int64(c), chats, read, int64(most))
}

func (x *Index) countByChat(ctx context.Context, query string, args ...any) (map[string]int, error) {
	counts := make(map[string]int)
	_, err := queryAll(ctx, x, func(row dbutil.Scannable) (chat string, err error) {
		var n int
		err = row.Scan(&chat, &n)
		counts[chat] = n
		return chat, err
	}, query, args...)
	return counts, err
}

// queryAll returns the rows of a query whose parameters all have casts. It translates the error.
func queryAll[T any](ctx context.Context, x *Index, scan dbutil.ConvertRowFn[T], query string, args ...any) ([]T, error) {
	rows, err := x.db.Query(database.Typed(ctx), query, args...)
	list, err := scan.NewRowIter(rows, err).AsList()
	return list, x.db.WrapError(err)
}

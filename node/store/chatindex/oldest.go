package chatindex

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
)

// placesFromSQL reads up to $5 messages of account $1 in chat $2, starting at the place ($3, $4).
// The event is a scalar subquery for the same reason as in read_messages.sql.
const placesFromSQL = `SELECT position, sequence FROM messages m WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2
	AND (position, sequence) >= ($3::bigint, $4::bigint) AND (SELECT ` + contacts.OfLinkedNumber + `
		FROM events e WHERE e.cliente = m.cliente AND e.sequence >= m.sequence ORDER BY e.sequence LIMIT 1)
	ORDER BY position, sequence LIMIT $5::bigint`

// PlacesFrom returns up to limit messages of a chat that aren't older than first, oldest first. It omits those of a previous number.
func (x *Index) PlacesFrom(ctx context.Context, c ownership.Cliente, chat string, first account.Place, limit int) ([]account.Place, error) {
	return queryAll(ctx, x, func(row dbutil.Scannable) (p account.Place, err error) {
		err = row.Scan(&p.Position, &p.Sequence)
		return p, err
	}, placesFromSQL, int64(c), chat, first.Position, first.Sequence, int64(limit))
}

package chatindex

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

//go:embed statements/read_messages.sql
var messagesAtSQL string

const (
	// placesBeforeSQL reads up to $5 messages of account $1 in chat $2 that are before the place ($3, $4).
	placesBeforeSQL = `SELECT position, sequence FROM messages WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2
		AND (position, sequence) < ($3::bigint, $4::bigint) ORDER BY position DESC, sequence DESC LIMIT $5::bigint`
	// recentSQL reads the latest 100 messages of account $1 in chat $2 that are at most $3 microseconds old. The subquery makes the clock
	// a constant, without which Postgres couldn't use it in the index.
	recentSQL = `SELECT sequence FROM messages WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2
		AND position > (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $3::bigint)
		ORDER BY position DESC, sequence DESC LIMIT 100`
	// withIDSQL reads the rows of account $1 with the ID $2 and a kind from $3 to $4. Within its limit it prefers the higher kinds, and
	// then the newer rows.
	withIDSQL = `SELECT kind, position, sequence, chat FROM messages WHERE cliente = $1::bigint AND message_id = $2::text
		AND kind >= $3::integer AND kind <= $4::integer ORDER BY kind DESC, sequence DESC LIMIT $5::bigint`
	// queuedAfterSQL finds out whether account $1 may have unindexed events after sequence number $2.
	queuedAfterSQL = "SELECT first_sequence FROM unindexed_events WHERE cliente = $1::bigint AND last_sequence > $2::bigint LIMIT 1"
)

// PlacesBefore returns up to limit messages of a chat that are older than before, newest first.
func (x *Index) PlacesBefore(
	ctx context.Context, c ownership.Cliente, chat string, before account.Place, limit int,
) ([]account.Place, error) {
	return queryAll(ctx, x, scanPlace, placesBeforeSQL, int64(c), chat, before.Position, before.Sequence, int64(limit))
}

func scanPlace(row dbutil.Scannable) (p account.Place, err error) {
	err = row.Scan(&p.Position, &p.Sequence)
	return p, err
}

// RecentMessages returns the sequence numbers of a chat's latest 100 messages that are younger than age, by the database's clock.
func (x *Index) RecentMessages(ctx context.Context, c ownership.Cliente, chat string, age time.Duration) ([]int64, error) {
	return queryAll(ctx, x, dbutil.ScanSingleColumn[int64], recentSQL, int64(c), chat, age.Microseconds())
}

// MessagesAt returns the messages with these sequence numbers, in any order. It omits other events, and legacy messages.
func (x *Index) MessagesAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.IndexedMessage, error) {
	return queryAll(ctx, x, scanMessage, messagesAtSQL, int64(c), sequences)
}

func scanMessage(row dbutil.Scannable) (m account.IndexedMessage, err error) {
	var text []byte
	if err := row.Scan(&m.Sequence, &m.Position, &m.Chat, &m.Size, &text); err != nil || text == nil {
		return m, err
	}
	var related [][3]int64
	err = json.Unmarshal(text, &related)
	for _, e := range related {
		m.Related = append(m.Related, account.RelatedEvent{Kind: int(e[0]), Sequence: e[1], Size: int(e[2])})
	}
	slices.SortFunc(m.Related, func(a, b account.RelatedEvent) int { return cmp.Compare(b.Sequence, a.Sequence) })
	return m, err
}

// maxSenders limits the messages with one ID. A sender can use an ID only once, so a long list takes as many phone numbers.
const maxSenders = 10_000

// MessagesWithID returns the messages with an ID: the account's own first, then the oldest. It sets only their Place and Chat, which is
// empty for a legacy message.
func (x *Index) MessagesWithID(ctx context.Context, c ownership.Cliente, id string) ([]account.IndexedMessage, error) {
	rows, err := x.withID(ctx, c, id, Incoming, Outgoing, maxSenders)
	slices.SortFunc(rows, func(a, b rowWithID) int { return cmp.Or(cmp.Compare(b.kind, a.kind), a.Compare(b.Place)) })
	list := make([]account.IndexedMessage, len(rows))
	for i, r := range rows {
		list[i] = r.IndexedMessage
	}
	return list, err
}

// SequencesWithID returns the sequence numbers of up to limit rows that have an ID and a kind from first to last. If there are more, it
// prefers the higher kinds, and then the newer rows.
func (x *Index) SequencesWithID(ctx context.Context, c ownership.Cliente, id string, first, last Kind, limit int) ([]int64, error) {
	rows, err := x.withID(ctx, c, id, first, last, limit)
	sequences := make([]int64, len(rows))
	for i, r := range rows {
		sequences[i] = r.Sequence
	}
	return sequences, err
}

// rowWithID is a row of withIDSQL.
type rowWithID struct {
	account.IndexedMessage
	kind Kind
}

func (x *Index) withID(ctx context.Context, c ownership.Cliente, id string, first, last Kind, limit int) ([]rowWithID, error) {
	return queryAll(ctx, x, func(row dbutil.Scannable) (r rowWithID, err error) {
		err = row.Scan(&r.kind, &r.Position, &r.Sequence, &r.Chat)
		return r, err
	}, withIDSQL, int64(c), database.SafeKey(id), int64(first), int64(last), int64(limit))
}

// CatchUpAfter is like CatchUp, but concerns only the events after a sequence number. It returns immediately if they are indexed.
func (x *Index) CatchUpAfter(ctx context.Context, c ownership.Cliente, sequence int64) (complete bool, err error) {
	isComplete := func() (bool, error) {
		queued, err := queryAll(ctx, x, dbutil.ScanSingleColumn[int64], queuedAfterSQL, int64(c), sequence)
		return err == nil && len(queued) == 0, err
	}
	if complete, err = isComplete(); complete || err != nil {
		return complete, err
	}
	if complete, err = x.CatchUp(ctx, c); complete || err != nil {
		return complete, err
	}
	return isComplete()
}

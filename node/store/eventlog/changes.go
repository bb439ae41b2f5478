package eventlog

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/fence"
)

// The event log has no index by chat or by changed message, so the queries for those read a bounded range of sequence numbers.

const (
	// eventColumns are the columns that readMessages scans, without the protobuf.
	eventColumns = "NULL, sequence, id, event, happened_at, payload, node, generation, revision, created_at"
	// newestSQL is the highest sequence number of account $1.
	newestSQL = "(SELECT COALESCE(MAX(sequence), 0) FROM events WHERE cliente = $1)"
	// isChangeSQL selects edits and deletions whose payload matches the pattern $3.
	isChangeSQL = "event IN ('message.edited', 'message.revoked') AND payload LIKE $3::text"

	// changesSQL reads changes from the 10,000 events after number $2, and from the latest 10,000. Most changes follow their message
	// closely, and a recent deletion is the one that a caller is most likely to have missed.
	changesSQL = "SELECT " + eventColumns + ` FROM events
		WHERE cliente = $1 AND sequence > $2::bigint AND sequence <= $2::bigint + 10000 AND ` + isChangeSQL + `
		UNION ALL SELECT ` + eventColumns + ` FROM events WHERE cliente = $1
			AND sequence > (SELECT MAX(n) FROM (SELECT $2::bigint + 10000 AS n UNION ALL SELECT ` + newestSQL + ` - 10000) AS bounds)
			AND ` + isChangeSQL + `
		ORDER BY sequence DESC LIMIT 100`

	// eventsByIdentitySQL reads the events of account $1 with the identities $2.
	eventsByIdentitySQL = "SELECT " + eventColumns + " FROM events WHERE cliente = $1 AND identity = ANY ($2::text[])"

	// recentMessagesSQL reads, from the latest 2,000 events of account $1, the messages of the last $2 microseconds that match the
	// pattern $3 or $4. The sum keeps the databases from using the index on created_at, which covers all accounts.
	recentMessagesSQL = "SELECT " + eventColumns + " FROM events WHERE cliente = $1 AND sequence > " + newestSQL + ` - 2000
		AND event IN ('message', 'message.sent') AND created_at + $2::bigint > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
		AND (payload LIKE $3::text OR payload LIKE $4::text) ORDER BY sequence DESC LIMIT 100`
)

// Changes returns the edits and deletions that mention a message ID and were stored after a sequence number, newest first. In a long log
// it searches only the events that closely follow that number, and the latest ones. The caller must check each event's target and author.
func (r *MessageReader) Changes(ctx context.Context, id string, after int64) ([]account.Event, error) {
	return r.readEvents(ctx, changesSQL, after, `%"`+id+`"%`)
}

// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one
// of the JIDs in people. It uses only the index.
func (r *MessageReader) EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error) {
	return r.readEvents(ctx, eventsByIdentitySQL, append(identitiesOf(id, people), SentIdentity(id)))
}

// RecentMessages returns the messages of a chat that were stored within age, by the database's clock, newest first. The chat has one or
// two addresses.
func (r *MessageReader) RecentMessages(ctx context.Context, age time.Duration, chat ...string) ([]account.Event, error) {
	return r.readEvents(ctx, recentMessagesSQL, age.Microseconds(), `%"chat":"`+chat[0]+`"%`, `%"chat":"`+chat[len(chat)-1]+`"%`)
}

func (r *MessageReader) readEvents(ctx context.Context, query string, args ...any) ([]account.Event, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) ([]account.Event, error) {
		return r.store.readMessages(ctx, query, append([]any{int64(r.guard.Hold.Cliente())}, args...)...)
	})
}

// Acks returns the delivery state of messages that the account has sent, including receipts that were still queued. A message without
// any receipt is omitted.
func (r *MessageReader) Acks(ctx context.Context, ids ...string) (map[string]account.Ack, error) {
	read := func(ctx context.Context) (map[string]account.Ack, error) {
		return r.store.Acks(ctx, r.guard.Hold.Cliente(), ids)
	}
	acks, err := fence.Read(ctx, r.guard, read)
	if err != nil || !slices.ContainsFunc(ids, func(id string) bool { return acks[id] < account.AckServer }) {
		return acks, err
	}
	r.store.receipts.Flush(ctx)
	return fence.Read(ctx, r.guard, read)
}

package eventlog

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/fence"
)

const (
	// eventColumns are the columns that readMessages scans, without the protobuf.
	eventColumns = "NULL, sequence, id, event, happened_at, payload, node, generation, revision, created_at"
	// eventsByIdentitySQL reads the events of account $1 with the identities $2.
	eventsByIdentitySQL = "SELECT " + eventColumns + fromEventsNamed
	// eventsBySequenceSQL reads the events of account $1 with the sequence numbers $2, newest first.
	eventsBySequenceSQL = "SELECT " + eventColumns + fromEventsAt + " ORDER BY sequence DESC"
)

// maxChanges limits the edits and deletions of a message that Changes returns. Deletions take precedence.
const maxChanges = 100

// Changes returns the edits and deletions that refer to a message ID, newest first. Some may precede a message that had to be resent. The
// caller must check each event's chat and author. The error is account.ErrIndexing unless the events after a sequence number are indexed.
func (r *MessageReader) Changes(ctx context.Context, id string, after int64) ([]account.Event, error) {
	c := r.guard.Hold.Cliente()
	return r.readIndexed(ctx, func(ctx context.Context) ([]account.Event, bool, error) {
		if complete, err := r.store.index.CatchUpAfter(ctx, c, after); !complete {
			return nil, false, err
		}
		sequences, err := r.store.index.SequencesWithID(ctx, c, id, chatindex.Edit, chatindex.Revocation, maxChanges)
		if err != nil {
			return nil, false, err
		}
		list, err := r.eventsAt(ctx, sequences)
		return list, true, err
	})
}

// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one
// of the JIDs in people.
func (r *MessageReader) EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) ([]account.Event, error) {
		return r.store.readMessages(ctx, eventsByIdentitySQL, int64(r.guard.Hold.Cliente()), append(identitiesOf(id, people), SentIdentity(id)))
	})
}

// RecentMessages returns the latest messages of a chat that are younger than age, by the database's clock, newest first. The chat has one
// or two addresses.
func (r *MessageReader) RecentMessages(ctx context.Context, age time.Duration, chat ...string) ([]account.Event, error) {
	c := r.guard.Hold.Cliente()
	return fence.Read(ctx, r.guard, func(ctx context.Context) ([]account.Event, error) {
		if _, err := r.store.index.CatchUp(ctx, c); err != nil { // the latest events are indexed first
			return nil, err
		}
		var sequences []int64
		for _, jid := range chat {
			found, err := r.store.index.RecentMessages(ctx, c, jid, age)
			if err != nil {
				return nil, err
			}
			sequences = append(sequences, found...)
		}
		return r.eventsAt(ctx, sequences)
	})
}

func (r *MessageReader) eventsAt(ctx context.Context, sequences []int64) ([]account.Event, error) {
	if len(sequences) == 0 {
		return nil, nil
	}
	return r.store.readMessages(ctx, eventsBySequenceSQL, int64(r.guard.Hold.Cliente()), sequences)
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

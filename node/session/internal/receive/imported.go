package receive

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// An import commits this many events or bytes at once. The account's live messages wait for one such commit, and on SQLite all writes do.
const (
	importBatchEvents = 50
	importBatchBytes  = 1 << 20
)

// Import stores messages from the phone's history, in batches. It is not safe for concurrent use.
type Import struct {
	receiver *Receiver
	client   *whatsmeow.Client

	// IsFull marks the messages with payload.Message.FullHistory, which most webhooks skip. Those that were written since UnlinkedAt aren't
	// marked, because their senders still wait for an answer.
	IsFull     bool
	UnlinkedAt time.Time
	// Gap is set if Missed stores the reactions and votes from that time.
	Gap account.Gap

	batch []account.Incoming
	bytes int
}

// NewImport returns an Import. Call Flush after the last message.
func (rc *Receiver) NewImport(client *whatsmeow.Client) *Import {
	return &Import{receiver: rc, client: client}
}

// Add adds a message, and reports whether its chat shows it as one. at becomes the event's time, which places it in that chat. Duplicates
// are ignored.
func (im *Import) Add(ctx context.Context, m *events.Message, at time.Time) (isShown bool, err error) {
	a, err := im.add(ctx, m, at)
	if a == nil || err != nil {
		return false, err
	}
	if a.payload.Poll != nil { // describe reads a poll for its votes
		if err := im.Flush(ctx); err != nil {
			return false, err
		}
	}

	// Reactions and votes get the message's place, so that the account's own don't mark later messages as read.
	for _, change := range changesIn(im.client, m) {
		if im.Gap.Recovers(change.Info.Timestamp) {
			continue
		}
		if _, err := im.add(ctx, change, at); err != nil {
			return false, err
		}
	}
	return a.isMessage(), nil
}

// add adds one event, and returns the result of describeImported.
func (im *Import) add(ctx context.Context, m *events.Message, at time.Time) (*arrival, error) {
	rc := im.receiver
	a, err := rc.describeImported(ctx, im.client, m, at)
	if a == nil {
		return nil, err
	}
	a.payload.History = true
	a.payload.FullHistory = im.IsFull && (im.UnlinkedAt.IsZero() || at.Before(im.UnlinkedAt.Truncate(time.Second)))

	if known, err := rc.hasOtherIdentity(ctx, a.people, &m.Info); err != nil || known {
		return a, err
	}
	if !rc.media.RecordReceived(ctx, &m.Info, &a.payload) {
		return nil, account.ErrStoreUnavailable
	}
	return a, im.put(ctx, a.incoming())
}

func (im *Import) put(ctx context.Context, in account.Incoming) error {
	im.batch = append(im.batch, in)
	im.bytes += len(in.JSON) + len(in.Payload)
	if len(im.batch) < importBatchEvents && im.bytes < importBatchBytes {
		return nil
	}
	return im.Flush(ctx)
}

// Flush stores the messages that were added.
func (im *Import) Flush(ctx context.Context) error {
	batch := im.batch
	im.batch = nil
	im.bytes = 0
	if len(batch) == 0 {
		return nil
	}

	err := im.receiver.store.PutImported(ctx, batch)
	if err == nil {
		im.receiver.conn.Node.Metrics.Incoming.WithLabelValues("stored").Add(float64(len(batch)))
	}
	return err
}

// hasOtherIdentity reports whether a message is stored in a form that the store wouldn't recognize as a duplicate: as sent through the API,
// or as the notice of a view-once message.
func (rc *Receiver) hasOtherIdentity(ctx context.Context, people payload.People, info *types.MessageInfo) (bool, error) {
	if info.IsFromMe {
		if sent, err := rc.store.EventsWithID(ctx, info.ID); err != nil || len(sent) > 0 {
			return err == nil, err
		}
	}
	placeholder, ok, err := rc.store.Placeholder(ctx, info.ID, addr.OfChat(people, info.Sender, types.EmptyJID)...)
	return ok && placeholder.Name != account.EventUndecryptable, err
}

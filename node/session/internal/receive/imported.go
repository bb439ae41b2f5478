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

	// These describe the current message of Missed.
	isMissed, isUnanswered bool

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
	rc := im.receiver
	people := addr.People(ctx, im.client)
	people.BaseURL = rc.conn.Node.PublicURL
	p := im.newPayload(&m.Info, people)
	if p.FromMe {
		p.HistoryAck = importedAcks[m.SourceWebMsg.GetStatus()]
		p.Broadcast = m.SourceWebMsg.GetBroadcast()
	}

	event, ok := rc.describe(ctx, im.client, people, m, payload.ClassifyEvent(m), &p)
	if !ok {
		return false, account.ErrStoreUnavailable
	}
	if event == "" {
		return false, nil
	}
	if isErased, err := rc.store.IsErased(ctx, at, p.JSON()); err != nil || isErased {
		return false, err
	}
	p.ReadImportedTimer(m.SourceWebMsg)

	switch known, err := rc.hasOtherIdentity(ctx, people, &m.Info); {
	case err != nil:
		return false, err
	case known:
	case im.isMissed && !rc.prepareMissed(ctx, at, event, &p):
		return false, account.ErrStoreUnavailable
	case !rc.media.RecordReceived(ctx, &m.Info, &p):
		return false, account.ErrStoreUnavailable
	default:
		raw, _ := storedForm(m.Message) // never fails, as in HandleMessage
		in := newIncoming(&m.Info, event, &p, raw)
		in.Timestamp = at
		if err := im.put(ctx, in); err != nil {
			return false, err
		}
	}

	err = im.addChanges(ctx, m, &p, at)
	if err == nil && p.Poll != nil { // describe reads a poll for its votes
		err = im.Flush(ctx)
	}
	return event == account.EventMessage || event == account.EventSent, err
}

func (im *Import) newPayload(info *types.MessageInfo, people payload.People) payload.Message {
	p := payload.NewMessage(info, people, true)
	p.History = !im.isUnanswered
	p.Missed = im.isMissed
	p.FullHistory = im.IsFull && (im.UnlinkedAt.IsZero() || info.Timestamp.Before(im.UnlinkedAt.Truncate(time.Second)))
	return p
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

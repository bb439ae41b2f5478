package receive

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/optout"
)

// ImportedKeywords finds the opt-outs in one chunk of history that were written since the account was unlinked. They count even if their
// messages exceed the limits of the import. They get no reply, and history never removes anyone from the list.
type ImportedKeywords struct {
	receiver *Receiver
	since    time.Time
	latest   map[types.JID]*events.Message // the last keyword of each chat
}

// ImportedKeywords returns an empty collection. unlinkedAt is zero if the account was never unlinked, and no keyword counts then.
func (rc *Receiver) ImportedKeywords(unlinkedAt time.Time) *ImportedKeywords {
	return &ImportedKeywords{receiver: rc, since: unlinkedAt.Truncate(time.Second), latest: make(map[types.JID]*events.Message)}
}

// Add takes the chunk's next message. Phones list the latest messages of a chat first.
func (ik *ImportedKeywords) Add(m *events.Message) {
	if ik.since.IsZero() || m.Info.Timestamp.Before(ik.since) || ik.find(m, payload.People{}) == nil {
		return
	}
	if other := ik.latest[m.Info.Chat]; other == nil || m.Info.Timestamp.After(other.Info.Timestamp) {
		ik.latest[m.Info.Chat] = m
	}
}

func (ik *ImportedKeywords) find(m *events.Message, people payload.People) *optout.Keyword {
	p := payload.NewMessage(&m.Info, people, true)
	return ik.receiver.findKeyword(m.Info.Timestamp, p.Describe(m.Message, nil), &p)
}

// Apply lists the people whose last keyword is an opt-out. Call it after storing the chunk's addresses, and before storing its messages.
func (ik *ImportedKeywords) Apply(ctx context.Context, client *whatsmeow.Client) error {
	for _, m := range ik.latest {
		if k := ik.find(m, addr.People(ctx, client)); k != nil && k.OptOut {
			if err := ik.receiver.applyImportedOptOut(ctx, k); err != nil {
				return err
			}
		}
	}
	return nil
}

// applyImportedOptOut applies a keyword unless the log has its message already, or an opt-in keyword that follows it.
func (rc *Receiver) applyImportedOptOut(ctx context.Context, k *optout.Keyword) error {
	if stored, err := rc.store.EventsWithID(ctx, k.MessageID, k.JIDs...); err != nil || len(stored) > 0 {
		return err
	}
	if _, optIn, err := rc.lastKeywords(ctx, k.JIDs); err != nil || !optIn.Before(k.At) {
		return err
	}
	return rc.optOuts.Apply(ctx, k)
}

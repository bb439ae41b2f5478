package receive

import (
	"context"
	"fmt"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/optout"
)

// These limits bound the memory of an ImportedKeywords.
const (
	maxKeywordChats = 25_000 // phones put about 5,000 messages into a chunk
	maxKeywordField = 128    // length of a keyword's text, message ID or sender
)

// ImportedKeywords finds the opt-outs in chunks of history that were written since the account was unlinked. They count even if their
// messages exceed the limits of the import. They get no reply, and history never removes anyone from the list.
type ImportedKeywords struct {
	receiver *Receiver
	since    time.Time
	latest   map[types.JID]importedKeyword // the last keyword of each chat
	skipped  int                           // keywords beyond maxKeywordChats
}

// importedKeyword is a keyword whose sender's other addresses may come later in the chunk.
type importedKeyword struct {
	*optout.Keyword
	sender    types.JID
	isApplied bool
}

// ImportedKeywords returns an empty collection. unlinkedAt is zero if the account was never unlinked, and no keyword counts then.
func (rc *Receiver) ImportedKeywords(unlinkedAt time.Time) *ImportedKeywords {
	return &ImportedKeywords{receiver: rc, since: unlinkedAt.Truncate(time.Second), latest: make(map[types.JID]importedKeyword)}
}

// Add takes the chunk's next message. Phones list the latest messages of a chat first.
func (ik *ImportedKeywords) Add(m *events.Message) {
	if ik.since.IsZero() || m.Info.Timestamp.Before(ik.since) {
		return
	}

	p := payload.NewMessage(&m.Info, payload.People{}, true)
	k := ik.receiver.findKeyword(m.Info.Timestamp, p.Describe(m.Message, nil), &p)
	if k == nil || max(len(k.MessageID), len(m.Info.Sender.String())) > maxKeywordField {
		return
	}
	k.Text = fmt.Sprintf("%.*s", maxKeywordField, strings.TrimSpace(k.Text)) // a keyword matches with any amount of padding

	switch other, ok := ik.latest[m.Info.Chat]; {
	case !ok && len(ik.latest) == maxKeywordChats:
		ik.skipped++
	case !ok || k.At.After(other.At):
		ik.latest[m.Info.Chat] = importedKeyword{Keyword: k, sender: m.Info.Sender}
	}
}

// Apply lists the people whose last keyword is an opt-out. Call it after storing the chunk's addresses, and before storing its messages.
func (ik *ImportedKeywords) Apply(ctx context.Context, client *whatsmeow.Client) error {
	if ik.skipped > 0 {
		ik.receiver.conn.Log.Warn("a history chunk has keywords in too many chats", "skipped", ik.skipped)
	}

	for chat, k := range ik.latest {
		if k.OptOut && !k.isApplied {
			info := types.MessageInfo{MessageSource: types.MessageSource{Chat: chat, Sender: k.sender}}
			p := payload.NewMessage(&info, addr.People(ctx, client), true)
			k.Person = p.Person
			k.JIDs = p.In("").WithForms()
			if err := ik.receiver.applyImportedOptOut(ctx, k.Keyword); err != nil {
				return err
			}
			k.isApplied = true
			ik.latest[chat] = k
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

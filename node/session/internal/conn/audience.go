package conn

import (
	"context"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// whatsmeow has no parameter for the recipients of a status. It queries the account's status privacy, and sends to the allow list if there
// is one, and otherwise to all saved contacts. Two wrappers around the device's stores narrow that down: audienceContacts replaces the
// contacts, and audienceGuard stops a status for which whatsmeow hasn't read them.

// audience is the list of recipients of one call to SendMessage. Only the goroutine of that call uses it.
type audience struct {
	people []types.JID
	used   bool
}

type audienceKey struct{}

// WithAudience returns the context for sending one message to status@broadcast. The message goes to these people and the account's own
// devices, except for addresses on the phone's deny list. If the phone has an allow list, SendMessage transmits nothing and fails with
// account.ErrStoryPrivacy.
func WithAudience(ctx context.Context, people []types.JID) context.Context {
	return context.WithValue(ctx, audienceKey{}, &audience{people: people})
}

// audienceContacts presents the audience of a status as the whole address book.
type audienceContacts struct{ wastore.ContactStore }

// GetAllContacts returns the context's audience if it has one, and otherwise the stored contacts.
func (c audienceContacts) GetAllContacts(ctx context.Context) (map[types.JID]types.ContactInfo, error) {
	a, ok := ctx.Value(audienceKey{}).(*audience)
	if !ok {
		return c.ContactStore.GetAllContacts(ctx)
	}
	a.used = true
	contacts := make(map[types.JID]types.ContactInfo, len(a.people))
	for _, person := range a.people {
		contacts[person] = types.ContactInfo{Found: true, FullName: person.User} // whatsmeow skips contacts without a name
	}
	return contacts, nil
}

// audienceGuard intercepts the first store call that whatsmeow makes after it has chosen the recipients, and before it encrypts.
type audienceGuard struct{ wastore.EventBuffer }

// AddOutgoingEvent keeps a message for retry receipts. It fails for a status whose recipients didn't come from WithAudience.
func (g audienceGuard) AddOutgoingEvent(ctx context.Context, chat types.JID, id types.MessageID, format string, plaintext []byte) error {
	if chat == types.StatusBroadcastJID {
		if a, ok := ctx.Value(audienceKey{}).(*audience); !ok || !a.used {
			return account.ErrStoryPrivacy
		}
	}
	return g.EventBuffer.AddOutgoingEvent(ctx, chat, id, format, plaintext)
}

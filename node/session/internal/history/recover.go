package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/keyed"
)

// maxRecoveryAge is the age beyond which WhatsApp Web no longer asks for a copy of a message.
const maxRecoveryAge = 14 * 24 * time.Hour

// unsharedTypes are the words in the type of an <unavailable> node for which WhatsApp Web doesn't ask for a copy. The type is the end of
// the placeholder's reason.
var unsharedTypes = []string{"view_once", "bot", "hosted"}

// RecoverMessage asks the phone for a copy of a message that couldn't be read. The copy arrives like any message, and replaces the event
// message.undecryptable. Besides the errors of a send, it fails with ErrNoSuchMessage, ErrMessageReadable, ErrRecoveryClosed,
// ErrNotRecoverable or ErrNoPhoneSession.
func (r *Requester) RecoverMessage(ctx context.Context, c *account.RecoverMessage) error {
	return r.keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error {
		if c.Replayed = request.Acked; c.Replayed {
			return nil
		}
		m, err := r.findUnreadable(ctx, c)
		if request.Duplicate && errors.Is(err, account.ErrMessageReadable) { // the interrupted attempt has succeeded
			c.Replayed = true
			return nil
		}
		if err != nil {
			return err
		}
		if err := request.Put(ctx); err != nil {
			return err
		}
		return r.ask(ctx, request.MessageID, func(ctx context.Context, client *whatsmeow.Client) *waE2E.Message {
			return client.BuildUnavailableMessageRequest(preferLID(ctx, client, m.Chat, m.LID), preferLID(ctx, client, m.From, m.LID), m.ID)
		})
	})
}

// findUnreadable returns the payload of the event message.undecryptable that c refers to, provided that the phone may supply a copy.
func (r *Requester) findUnreadable(ctx context.Context, c *account.RecoverMessage) (*payload.Message, error) {
	chat, err := r.addresses(ctx, c.Chat)
	if err != nil {
		return nil, err
	}
	author := cmp.Or(c.Sender, c.Chat)
	if jid, err := addr.ParseRecipient(author); err == nil && jid.Server == types.GroupServer {
		return nil, fmt.Errorf("%w: in a group, sender must name the person who wrote the message", account.ErrInvalidMessage)
	}
	sender, err := r.addresses(ctx, author)
	if err != nil {
		return nil, err
	}
	event, ok, err := r.log.Placeholder(ctx, c.ID, sender...)
	if err != nil {
		return nil, err
	}
	m := message.Parse(event)
	switch {
	case !ok || !m.Addresses().Is(chat):
		return nil, r.whyNoPlaceholder(ctx, chat, c.ID)
	case m.ViewOnce, slices.ContainsFunc(unsharedTypes, func(word string) bool { return strings.Contains(m.Reason, word) }):
		return nil, account.ErrNotRecoverable
	case time.Since(event.At) > maxRecoveryAge:
		return nil, account.ErrRecoveryClosed
	}
	return &m.Message, nil
}

// whyNoPlaceholder returns the error for a message ID that has no placeholder in a chat.
func (r *Requester) whyNoPlaceholder(ctx context.Context, chat address.Chat, id string) error {
	stored, err := r.log.OldestMessages(ctx, chat, id, 1)
	switch {
	case err != nil:
		return err
	case len(stored) == 0:
		return account.ErrNoSuchMessage
	}
	return account.ErrMessageReadable
}

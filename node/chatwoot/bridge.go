package chatwoot

import (
	"context"
	"encoding/json"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// Store holds what the bridges know about Chatwoot's contacts and messages. Its methods take the bridge's webhook.
type Store interface {
	// ContactsAt returns the contacts that have one of these JIDs.
	ContactsAt(ctx context.Context, w *account.Webhook, jids []string) ([]account.ChatwootContact, error)
	PutContact(ctx context.Context, w *account.Webhook, c account.ChatwootContact) error
	DeleteContact(ctx context.Context, w *account.Webhook, sourceID string) error
	// MarkWritten sets HasWritten for the contacts of a chat, and clears Withheld for its messages.
	MarkWritten(ctx context.Context, w *account.Webhook, jids []string) error

	// MessageByKey returns the message with a key. Its Key is empty if there is none.
	MessageByKey(ctx context.Context, w *account.Webhook, key string) (account.ChatwootMessage, error)
	// LastMessage returns the message with the highest ID in a conversation. Its Key is empty if there is none.
	LastMessage(ctx context.Context, w *account.Webhook, conversation int64) (account.ChatwootMessage, error)
	// LastInChat is like LastMessage for all conversations of a chat.
	LastInChat(ctx context.Context, w *account.Webhook, jids []string) (account.ChatwootMessage, error)
	// Withheld returns the last withheld messages of a chat.
	Withheld(ctx context.Context, w *account.Webhook, jids []string, limit int) ([]account.ChatwootMessage, error)
	MessagesByWhatsAppID(ctx context.Context, w *account.Webhook, id string) ([]account.ChatwootMessage, error)
	// Parts returns the rows for one message of Chatwoot, in order.
	Parts(ctx context.Context, w *account.Webhook, conversation, id int64) ([]account.ChatwootMessage, error)
	PutMessage(ctx context.Context, w *account.Webhook, m account.ChatwootMessage) error
}

// Webhooks reads the stored webhooks.
type Webhooks interface {
	// Webhooks returns all webhooks of the given accounts, and those with the given IDs.
	Webhooks(ctx context.Context, accounts []ownership.Cliente, ids []string) ([]account.Webhook, error)
}

// Accounts gives access to the accounts that this node owns.
type Accounts interface {
	// File opens the file of a message.
	File(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error)
	// Name returns the name that the account has for a chat, or "".
	Name(ctx context.Context, c ownership.Cliente, chat string) (string, error)
	// CompleteDisplays looks up what messages quote, and whom they mention.
	CompleteDisplays(ctx context.Context, c ownership.Cliente, displays ...*payload.Display) error
	// MessagesBefore returns up to limit messages of a chat that precede an event, newest first, as the API lists them.
	MessagesBefore(ctx context.Context, c ownership.Cliente, chat address.Chat, e *account.Event, limit int) ([]json.RawMessage, error)
	// WaitOf returns why an outbox item waits, or "".
	WaitOf(ctx context.Context, c ownership.Cliente, item string) (account.WaitReason, error)
	// Do runs a command in the account's session.
	Do(ctx context.Context, c ownership.Cliente, command account.Command) error
}

// Bridge makes the requests of all bridges on a node. It is safe for concurrent use.
type Bridge struct {
	Store     Store
	Webhooks  Webhooks
	Accounts  Accounts
	Transport http.RoundTripper // applies the address guard of webhooks
	PublicURL string            // where Chatwoot reaches the nodes; without a trailing slash
}

// Deliver makes Chatwoot show an event. It is safe to repeat. tries is the number of earlier calls for the event that have failed.
func (b *Bridge) Deliver(ctx context.Context, hold *ownership.Hold, w *account.Webhook, e *account.Event, tries int) error {
	c := client{Bridge: b, webhook: w, hold: hold}
	switch e.Name {
	case account.EventAck:
		return c.reportAck(ctx, e)
	case account.EventOutboxDelayed, account.EventOutboxCanceled, account.EventOutboxFailed:
		return c.reportItem(ctx, e)
	}

	m := message.Parse(*e).Message // a call names its chat and its person in the same way
	if m.OutboxID != "" {
		part, err := b.Store.MessageByKey(ctx, w, m.OutboxID)
		switch {
		case err != nil:
			return err
		case e.Name == account.EventRevoked: // only a bridge queues a deletion, and the agent knows about it
			return c.recordDeletion(ctx, &m)
		case part.Key != "":
			return c.recordSentPart(ctx, part, &m)
		}
	}
	return c.post(ctx, e, &m, tries)
}

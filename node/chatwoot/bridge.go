package chatwoot

import (
	"context"
	"encoding/json"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// Store holds what the bridges know about Chatwoot's contacts and messages. Its methods take the bridge's webhook.
type Store interface {
	// ContactsAt returns the contacts that have one of these JIDs.
	ContactsAt(ctx context.Context, w *account.Webhook, jids []string) ([]account.ChatwootContact, error)
	PutContact(ctx context.Context, w *account.Webhook, c account.ChatwootContact) error
	// MessageByKey returns the message with a key. Its Key is empty if there is none.
	MessageByKey(ctx context.Context, w *account.Webhook, key string) (account.ChatwootMessage, error)
	// LastMessage returns the message with the highest ID in a conversation. Its Key is empty if there is none.
	LastMessage(ctx context.Context, w *account.Webhook, conversation int64) (account.ChatwootMessage, error)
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

// Bridge makes the requests of all bridges on a node. It is safe for concurrent use.
type Bridge struct {
	Store     Store
	Webhooks  Webhooks
	Transport http.RoundTripper // applies the address guard of webhooks
	PublicURL string            // where Chatwoot reaches the nodes; without a trailing slash

	// File opens the file of a message.
	File func(ctx context.Context, c ownership.Cliente, of account.FileRef) (*account.ReceivedFile, error)
	// Name returns the name that the account has for a chat, or "".
	Name func(ctx context.Context, c ownership.Cliente, chat string) (string, error)
	// FindQuotes looks up the stored messages that replies quote.
	FindQuotes func(ctx context.Context, c ownership.Cliente, replies ...*payload.Display) error
}

// Deliver makes Chatwoot show an event. It is safe to repeat. tries is the number of earlier calls for the event that have failed.
func (b *Bridge) Deliver(ctx context.Context, w *account.Webhook, e *account.Event, tries int) error {
	c := client{b, w}
	switch e.Name {
	case account.EventAck:
		return c.reportAck(ctx, e)
	case account.EventOutboxFailed:
		return c.reportFailedItem(ctx, e)
	}

	var m payload.Message
	if err := json.Unmarshal(e.Payload, &m); err != nil {
		return err
	}
	if m.OutboxID != "" {
		part, err := b.Store.MessageByKey(ctx, w, m.OutboxID)
		switch {
		case err != nil, e.Name == account.EventRevoked: // only a bridge queues a deletion, and the agent knows about it
			return err
		case part.Key != "":
			part.Chat = m.Chat
			part.WhatsAppID = m.ID
			return b.Store.PutMessage(ctx, w, part)
		}
	}
	return c.post(ctx, e, &m, tries)
}

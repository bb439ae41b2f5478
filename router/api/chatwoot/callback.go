package chatwoot

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/chatwoot"
	"session-manager/node/lib/parse"
	"session-manager/node/ownership"
	"session-manager/router/api/outbox"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// The events that the bridge acts on.
const (
	messageCreated = "message_created"
	messageUpdated = "message_updated"
	statusChanged  = "conversation_status_changed" // its body is the conversation
)

// message is the body of the events about messages.
type message struct {
	Event       string       `json:"event"`
	ID          int64        `json:"id"`
	CreatedAt   time.Time    `json:"created_at"`
	Type        string       `json:"message_type"`
	Private     bool         `json:"private"`
	SourceID    string       `json:"source_id"`
	Content     string       `json:"content"`
	ContentType string       `json:"content_type"`
	Attachments []attachment `json:"attachments"`
	Attributes  struct {
		InReplyTo     flexibleID `json:"in_reply_to"`
		Deleted       bool       `json:"deleted"`
		ExternalError string     `json:"external_error"`
		Items         []struct {
			Title string `json:"title"`
		} `json:"items"`
	} `json:"content_attributes"`
	Sender struct {
		Type string `json:"type"`
	} `json:"sender"`

	Account, Inbox struct {
		ID int64 `json:"id"`
	}
	Conversation chatwoot.Conversation `json:"conversation"`
}

func (m *message) isByAgent() bool { return m.Type == "outgoing" && m.Sender.Type == "user" }

type attachment struct {
	URL string `json:"data_url"`
}

// flexibleID is an ID that is a string if the message was posted as a form. Any other value counts as 0.
type flexibleID int64

func (id *flexibleID) UnmarshalJSON(raw []byte) error {
	n, _ := parse.Int(jsonbody.Literal(raw))
	*id = flexibleID(n)
	return nil
}

// callback handles one authenticated event.
type callback struct {
	*handler
	message
	bridge  *chatwoot.Bridge
	store   Store
	outbox  outbox.Stores
	webhook *account.Webhook
}

func (c *callback) cliente() ownership.Cliente { return ownership.Cliente(c.webhook.Cliente) }

// handle acts on a message. Chatwoot's updates don't say what has changed, and the bridge's own requests cause most of them.
func (c *callback) handle(ctx context.Context) error {
	// Private notes are outgoing too, and the bridge's own posts come back with a source ID. Greetings and surveys are templates.
	if c.Private || c.SourceID != "" || c.Type != "outgoing" && c.Type != "template" {
		return nil
	}
	parts, err := c.store.Parts(ctx, c.webhook, c.Conversation.ID, c.ID)
	isKnown := len(parts) > 0

	switch {
	case err != nil:
		return err
	case c.Attributes.Deleted: // the content is now a placeholder
		return c.withdraw(ctx, parts)
	case c.Attributes.ExternalError != "" && c.Event == messageUpdated:
		return c.restore(ctx, parts)
	case !isKnown && (c.Event == messageCreated || c.mayBeLost()):
		return c.queue(ctx, nil)
	case c.Event == messageUpdated && slices.ContainsFunc(parts, hasFailed):
		return c.retry(ctx, parts)
	}
	return nil
}

// mayBeLost reports whether an unknown message was meant for this bridge, so that its first callback must have been lost.
func (c *callback) mayBeLost() bool {
	return c.CreatedAt.After(c.webhook.CreatedAt) && time.Since(c.CreatedAt) < account.ChatwootLateness
}

// hasFailed reports whether the bridge has told Chatwoot that a part has failed.
func hasFailed(part account.ChatwootMessage) bool { return part.Ack == account.AckError }

// retry queues the failed parts again if the agent has asked for that, which resets the message's status.
func (c *callback) retry(ctx context.Context, parts []account.ChatwootMessage) error {
	status, err := c.bridge.Status(ctx, c.webhook, c.Conversation.ID, c.ID)
	if err != nil || status != chatwoot.StatusSent {
		return err
	}
	return c.queue(ctx, slices.DeleteFunc(parts, func(part account.ChatwootMessage) bool { return !hasFailed(part) }))
}

// restore corrects the status of a message that Chatwoot has marked as failed only because it got no response to a callback. It does so
// once, because the correction causes another callback, which may fail too.
func (c *callback) restore(ctx context.Context, parts []account.ChatwootMessage) error {
	for _, part := range parts {
		item, err := c.outbox.Outbox.Item(ctx, c.cliente(), part.Key)
		if err != nil && !errors.Is(err, account.ErrNoOutboxItem) {
			return err
		}
		if hasFailed(part) || item.State.IsFinal() && item.State != account.OutboxSent && part.Ack < account.AckDevice {
			return nil
		}
	}

	if isFirst, err := c.store.MarkRestored(ctx, c.webhook, c.Conversation.ID, c.ID); err != nil || !isFirst {
		return err
	}
	return c.bridge.SetStatus(ctx, c.webhook, c.Conversation.ID, c.ID, chatwoot.StatusOf(parts), "")
}

// withdraw cancels the parts of a deleted message, and deletes those for everyone that may have been sent.
func (c *callback) withdraw(ctx context.Context, parts []account.ChatwootMessage) error {
	var deletions []account.OutboxRequest
	for _, part := range parts {
		item, err := c.outbox.Outbox.Cancel(ctx, c.cliente(), part.Key)
		if errors.Is(err, account.ErrOutboxItemSent) {
			item, err = c.outbox.Outbox.Item(ctx, c.cliente(), part.Key)
		}
		if err != nil && !errors.Is(err, account.ErrNoOutboxItem) {
			return err
		}
		if item.MessageID == "" {
			continue
		}

		change := &account.Change{Kind: account.Revoke, Of: account.Reference{ID: item.MessageID}}
		r := c.newRequest(account.Message{To: part.Chat, Change: change}, "deletion", part.Part)
		r.Chat = item.Chat
		r.IsReply = true // it must not wait for the sending hours
		deletions = append(deletions, r)
	}
	if len(deletions) == 0 {
		return nil
	}

	if problem, err := c.problem(ctx); err != nil || problem != "" {
		return err
	}
	return c.store.Queue(ctx, c.webhook, deletions, nil)
}

// resumeBot hands a resolved conversation back to the bot, unless its chat has moved on to another conversation.
func (c *callback) resumeBot(ctx context.Context, req *call.Request) error {
	if problem, err := c.problem(ctx); err != nil || problem != "" || !c.Conversation.IsBotsTurn() {
		return err
	}
	last, err := c.store.LastMessage(ctx, c.webhook, c.Conversation.ID)
	if err != nil || last.Key == "" {
		return err
	}
	newest, err := c.store.LastInChat(ctx, c.webhook, address.Of(last.Chat).WithForms())
	if err != nil || newest.Conversation > c.Conversation.ID {
		return err
	}

	if resp := c.cfg.ResumeBot(req, c.cliente(), last.Chat); resp.Status != http.StatusNoContent {
		return fmt.Errorf("resuming the bot returned %d", resp.Status)
	}
	return nil
}

// problem returns why the bridge sends nothing, or "" if it works.
func (c *callback) problem(ctx context.Context) (string, error) {
	if !c.webhook.Enabled {
		return "The bridge to WhatsApp is disabled", nil
	}
	return c.cfg.KeyProblem(ctx, c.webhook)
}

package chatwoot

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// extraTimeout limits the steps that may be skipped, because messages wait meanwhile.
const extraTimeout = 5 * time.Second

// IsWithdrawn reports whether an outbox item is an agent's message whose conversation has been deleted, or whose contact has got another
// number. Chatwoot reports neither to an inbox. If it doesn't respond, the message counts as wanted.
func (b *Bridge) IsWithdrawn(ctx context.Context, hold *ownership.Hold, item string) (bool, error) {
	all, err := b.Webhooks.Webhooks(ctx, []ownership.Cliente{hold.Cliente()}, nil)
	if err != nil {
		return false, err
	}

	for _, w := range all {
		if w.Format != account.FormatChatwoot {
			continue
		}
		part, err := b.Store.MessageByKey(ctx, &w, item)
		if err != nil || part.Key != "" {
			return err == nil && client{b, &w, hold}.isWithdrawn(ctx, part), err
		}
	}
	return false, nil
}

func (c client) isWithdrawn(ctx context.Context, part account.ChatwootMessage) bool {
	ctx, cancel := context.WithTimeout(ctx, extraTimeout)
	defer cancel()

	conversation, err := c.conversation(ctx, part.Conversation)
	return isDeleted(err) || conversation.Meta.Contact.WasEditedSince(&part)
}

// reportItem tells an agent that a part of their message waits, was canceled, or has failed.
func (c client) reportItem(ctx context.Context, e *account.Event) error {
	var item struct {
		ID    string `json:"id"`
		Error struct {
			Code string `json:"code"`
		} `json:"error"`
	}
	if err := json.Unmarshal(e.Payload, &item); err != nil {
		return err
	}
	part, err := c.Store.MessageByKey(ctx, c.webhook, item.ID)
	if err == nil && part.Key == "" && e.Name == account.EventOutboxFailed {
		return c.reportFailedDeletion(ctx, item.ID)
	}
	if err != nil || part.Key == "" || part.Ack >= account.AckDevice { // a receipt shows that an unknown outcome was a success
		return err
	}

	if e.Name == account.EventOutboxDelayed {
		return c.explainWait(ctx, part)
	}

	// A deleted message must not get a Retry button, which would send the placeholder that has replaced its text.
	if status, err := c.status(ctx, part.Conversation, part.ID); err != nil || status == "" {
		return err
	}
	if e.Name == account.EventOutboxCanceled {
		return c.report(ctx, part, account.AckError, c.translate(causeCanceled))
	}
	return c.report(ctx, part, account.AckError, CauseOf(c.webhook, item.Error.Code))
}

// explainWait posts a note about a message that still waits. Chatwoot has no status for that, and shows the message as sent.
func (c client) explainWait(ctx context.Context, part account.ChatwootMessage) error {
	reason, err := c.Accounts.WaitOf(ctx, c.cliente(), part.Key)
	if err != nil || reason == "" {
		return err
	}

	format := c.translate("This message hasn't been sent yet, because %s. It will show as failed if it can't leave within an hour.")
	text := fmt.Sprintf(format, c.translate(waitCauses[reason]))
	key := fmt.Sprintf("wait %d attempt %d", part.ID, part.Attempt) // the parts share a note
	return c.postNote(ctx, key, part.Chat, &draft{conversation: part.Conversation, refersTo: part, content: text})
}

// recordSentPart records the WhatsApp message of a part, and applies the options for an agent's answer.
func (c client) recordSentPart(ctx context.Context, part account.ChatwootMessage, m *payload.Message) error {
	isRepeated := part.WhatsAppID != ""
	part.Chat = m.Chat
	part.WhatsAppID = m.ID
	if err := c.Store.PutMessage(ctx, c.webhook, part); err != nil || m.Origin != account.OriginPerson {
		return err
	}

	if c.webhook.Chatwoot.MarkRead && !isRepeated {
		ctx, cancel := context.WithTimeout(ctx, extraTimeout)
		defer cancel()
		_ = c.Accounts.Do(ctx, c.cliente(), &account.MarkRead{Chat: m.Chat}) // the next answer sends the receipts that are missing
	}

	// Agents often resolve a conversation before their goodbye has left, and sending that has paused the bot again.
	if !c.webhook.Chatwoot.ResumeBot {
		return nil
	}
	conversation, err := c.conversation(ctx, part.Conversation)
	if err != nil || !conversation.IsBotsTurn() {
		return ignoreDeleted(err)
	}
	_ = c.Accounts.Do(ctx, c.cliente(), &account.SetBotPause{Chat: m.Chat}) // a stopped account must not hold up the bridge
	return nil
}

package chatwoot

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/account"
)

// The delivery statuses of Chatwoot's messages.
const (
	StatusSent      = "sent"
	statusDelivered = "delivered"
	statusRead      = "read"
	statusFailed    = "failed"
)

// StatusOf returns the status of a message, which is that of its least advanced part.
func StatusOf(parts []account.ChatwootMessage) string {
	switch least := slices.MinFunc(parts, func(x, y account.ChatwootMessage) int { return cmp.Compare(x.Ack, y.Ack) }).Ack; {
	case least == account.AckError:
		return statusFailed
	case least >= account.AckRead:
		return statusRead
	case least == account.AckDevice:
		return statusDelivered
	}
	return StatusSent
}

// reportAck reports a receipt, or that WhatsApp has rejected a message or a change.
func (c client) reportAck(ctx context.Context, e *account.Event) error {
	var receipt struct {
		ID  string      `json:"id"`
		Ack account.Ack `json:"ack"`
	}
	// Chatwoot starts with the status sent, and would let that overwrite a later one.
	if err := json.Unmarshal(e.Payload, &receipt); err != nil || receipt.Ack == account.AckServer {
		return err
	}
	records, err := c.Store.MessagesByWhatsAppID(ctx, c.webhook, receipt.ID)
	if err != nil {
		return err
	}

	for _, record := range records {
		switch {
		case record.ID == 0:
		case record.Key == receipt.ID+rejectedSuffix:
			err = c.reportRetriedChange(ctx, record, receipt.Ack)
		case receipt.Ack > record.Ack:
			err = c.report(ctx, record, receipt.Ack, "")
		case receipt.Ack == account.AckError && !record.IsPart(): // the outbox may retry a part, and reports when it gives up
			err = c.report(ctx, record, receipt.Ack, c.translate("WhatsApp rejected the message."))
		}
		if err != nil {
			return err
		}
	}

	if receipt.Ack == account.AckError {
		return c.reportRejectedChange(ctx, receipt.ID)
	}
	return nil
}

// report sets the delivery state of one part. It is recorded last, so that a failure is known to have been reported.
func (c client) report(ctx context.Context, part account.ChatwootMessage, ack account.Ack, cause string) error {
	parts, err := c.Store.Parts(ctx, c.webhook, part.Conversation, part.ID)
	at := slices.IndexFunc(parts, func(other account.ChatwootMessage) bool { return other.Key == part.Key })
	if err != nil || at < 0 {
		return err
	}

	before := StatusOf(parts)
	parts[at].Ack = ack
	parts[at].Restored = false
	if status := StatusOf(parts); status != before {
		if err := c.setStatus(ctx, part.Conversation, part.ID, status, cause); err != nil {
			return err
		}
	}
	return c.Store.PutMessage(ctx, c.webhook, parts[at])
}

// SetStatus sets the status of a message. It succeeds if the message has been deleted.
func (b *Bridge) SetStatus(ctx context.Context, w *account.Webhook, conversation, id int64, status, cause string) error {
	return client{Bridge: b, webhook: w}.setStatus(ctx, conversation, id, status, cause)
}

func (c client) setStatus(ctx context.Context, conversation, id int64, status, cause string) error {
	fields := object{"status": status}
	if status == statusFailed {
		fields["external_error"] = cmp.Or(cause, c.translate("The message was not delivered."))
	}

	err := c.call(ctx, http.MethodPatch, c.inAccount("/conversations/%d/messages/%d", conversation, id), fields, nil)
	return ignoreDeleted(err)
}

// Fail marks a message as failed, with a cause that the agent sees. It translates a cause that is in English.
func (b *Bridge) Fail(ctx context.Context, w *account.Webhook, conversation, id int64, cause string) error {
	return b.SetStatus(ctx, w, conversation, id, statusFailed, client{webhook: w}.translate(cause))
}

// Status returns the status that Chatwoot shows for a message, or "" if it has been deleted.
func (b *Bridge) Status(ctx context.Context, w *account.Webhook, conversation, id int64) (string, error) {
	return client{Bridge: b, webhook: w}.status(ctx, conversation, id)
}

func (c client) status(ctx context.Context, conversation, id int64) (string, error) {
	page, err := c.messagesAfter(ctx, conversation, id-1)
	for _, m := range page {
		if m.ID == id && !m.Attributes.Deleted {
			return m.Status, nil
		}
	}
	return "", ignoreDeleted(err)
}

// SurveyURL returns the page on which a person rates a conversation.
func (b *Bridge) SurveyURL(ctx context.Context, w *account.Webhook, conversation int64) (string, error) {
	found, err := client{Bridge: b, webhook: w}.conversation(ctx, conversation)
	return fmt.Sprint(strings.TrimRight(w.URL, "/"), "/survey/responses/", found.UUID), err
}

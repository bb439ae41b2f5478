package chatwoot

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// The account's edits, deletions and reactions are stored before they leave, so their notes may be posted before WhatsApp responds.
// Chatwoot can't edit a note. A rejection therefore gets a note of its own, and so does a retry that delivers the same change after all.

// These suffixes follow the ID of a change, or of its outbox item.
const (
	changeSuffix    = " change"    // in the WhatsAppID of its note, so that receipts give that note no status
	rejectedSuffix  = " rejected"  // in the Key of the note about its rejection
	deliveredSuffix = " delivered" // in the Key of the note about its retry
	deletionSuffix  = " deletion"  // in the Key of the record of an agent's deletion
)

// reportRejectedChange corrects the note about a change, if there is one with this ID.
func (c client) reportRejectedChange(ctx context.Context, id string) error {
	notes, err := c.Store.MessagesByWhatsAppID(ctx, c.webhook, id+changeSuffix)
	if err != nil || len(notes) == 0 {
		return err
	}

	d := &draft{conversation: notes[0].Conversation, refersTo: notes[0], whatsAppID: id}
	d.content = c.translate("WhatsApp rejected this change, so the message is unchanged.")
	return c.postNote(ctx, id+rejectedSuffix, notes[0].Chat, d)
}

// reportRetriedChange corrects the note about a rejection, if a receipt shows that the change has arrived.
func (c client) reportRetriedChange(ctx context.Context, rejection account.ChatwootMessage, ack account.Ack) error {
	if ack < account.AckDevice {
		return nil
	}

	d := &draft{conversation: rejection.Conversation, refersTo: rejection, content: c.translate("A retry has delivered this change.")}
	return c.postNote(ctx, rejection.WhatsAppID+deliveredSuffix, rejection.Chat, d)
}

// recordDeletion records the conversation of an agent's deletion, which gets a note only if its outbox item fails.
func (c client) recordDeletion(ctx context.Context, m *payload.Message) error {
	original, err := c.findOriginal(ctx, m, m.RefersTo.ID)
	if err != nil || !original.IsPart() {
		return err
	}

	record := account.ChatwootMessage{Key: m.OutboxID + deletionSuffix, Chat: m.Chat, Conversation: original.Conversation}
	return c.Store.PutMessage(ctx, c.webhook, record)
}

// reportFailedDeletion posts a note if a failed outbox item was an agent's deletion. Chatwoot shows the message as deleted regardless.
func (c client) reportFailedDeletion(ctx context.Context, item string) error {
	record, err := c.Store.MessageByKey(ctx, c.webhook, item+deletionSuffix)
	if err != nil || record.Key == "" {
		return err
	}

	text := c.translate("A message that was deleted here couldn't be deleted on WhatsApp. Delete it on the phone.")
	return c.postNote(ctx, item+rejectedSuffix, record.Chat, &draft{conversation: record.Conversation, content: text})
}

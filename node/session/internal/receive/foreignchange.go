package receive

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
)

// The target of an edit or a deletion is encrypted, so WhatsApp's server can't check who wrote it. Phones ignore a change of another
// person's message. Webhook receivers usually find the target by its ID alone, and the Cloud API format gives them nothing else.

// isForeignChange reports whether an incoming event edits or deletes a message that the event log has from someone other than its sender.
// If several messages share the ID, the account's own counts, otherwise the oldest.
func (rc *Receiver) isForeignChange(
	ctx context.Context, people payload.People, info *types.MessageInfo, content *waE2E.Message, event string, change *payload.Message,
) (bool, error) {
	switch {
	case event != account.EventEdited && event != account.EventRevoked, change.FromMe, change.RefersTo == nil:
		return false, nil
	case event == account.EventRevoked && change.Group && info.Edit == types.EditAttributeAdminRevoke:
		return false, nil // the server sees this attribute, and reportedly rejects it from other members
	}
	stored, err := rc.store.Messages(ctx, change.RefersTo.ID, people.Own.String(), people.OwnLID.String())
	if errors.Is(err, account.ErrIndexing) { // the target counts as unknown, because waiting would hold up all later messages
		return false, nil
	}
	if err != nil || len(stored) == 0 {
		return false, err
	}

	target := message.Parse(stored[0])
	if target.Poll != nil && content.GetSecretEncryptedMessage().GetSecretEncType() == waE2E.SecretEncryptedMessage_POLL_ADD_OPTION {
		return false, nil // the author of a poll may let others add options
	}
	return target.ID == change.RefersTo.ID && (target.FromMe || !target.Author().MayBe(change.Author())), nil
}

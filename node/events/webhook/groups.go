package webhook

import (
	"slices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/payload"
)

func validateGroups(w *account.Webhook) error {
	if w.Groups != "" && w.Groups != "addressed" {
		return invalid("groups must be all or addressed")
	}
	return nil
}

// isUnaddressed reports whether an event is a member's message, edit or reaction in a group that neither mentions the account nor refers
// to one of its messages. Payloads name the account by its number, even if the sender has used its LID.
func isUnaddressed(e *account.Event) bool {
	if !mayNeedReply(e) {
		return false
	}

	m := message.Parse(*e)
	if !m.Group || m.FromMe {
		return false
	}

	own := address.Phone(m.Own)
	isOwn := func(r *payload.Reference) bool { return r != nil && r.Sender != nil && *r.Sender == own }
	return !slices.Contains(m.Mentions, own) && !isOwn(m.ReplyTo) && !isOwn(m.RefersTo)
}

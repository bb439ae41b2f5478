package chatwoot

import (
	"fmt"

	"session-manager/node/account"
	"session-manager/node/codes"
)

// The texts in this file are for agents, who know neither the API nor the nodes' flags.

const causeCanceled = "The message was canceled before it was sent."

var waitCauses = map[account.WaitReason]string{
	account.WaitAccount:      "the number isn't connected to WhatsApp, or is recovering missed messages",
	account.WaitPace:         "the number sends slowly, to avoid a ban",
	account.WaitSendingHours: "it is outside the number's sending hours",
	account.WaitNewChatLimit: "the number has reached its daily limit of new chats",
	account.WaitRestriction:  "WhatsApp is limiting the number's messages",
	account.WaitRetry:        "an attempt has failed, and will be repeated",
}

var failureCauses = map[string]string{
	codes.AccountSuspended.Name:    "The number is suspended. Tell your administrator.",
	codes.AccountStorageFull.Name:  "The number's storage is full. Tell your administrator.",
	codes.GroupUnknown.Name:        "The group no longer exists.",
	codes.InvalidRecipient.Name:    "The contact's phone number isn't valid.",
	codes.MediaFetchFailed.Name:    "The attachment couldn't be downloaded from Chatwoot. If a retry fails too, tell your administrator.",
	codes.MediaTooLarge.Name:       "The attachment is too large to send.",
	codes.MediaUnsupported.Name:    "The attachment is damaged, or WhatsApp can't show it.",
	codes.NotOnWhatsApp.Name:       "This phone number isn't on WhatsApp. Check its country code and area code.",
	codes.OutboxExpired.Name:       "The message couldn't be sent within an hour.",
	codes.OutboxFull.Name:          "Too many messages are waiting. Retry later.",
	codes.OutboxKeyRevoked.Name:    "The inbox's permission to send was revoked. Tell your administrator.",
	codes.OutboxNumberChanged.Name: "The inbox was connected to another WhatsApp number while the message waited.",
	codes.OutboxRestored.Name:      "A backup was restored, and the message may have been sent. Check the phone before you retry.",
	codes.OutboxWithdrawn.Name:     "The contact's phone number was changed while the message waited, so it wasn't sent.",
	codes.OutcomeUnknown.Name:      "The message may have been sent. Check the phone before you retry.",
	codes.RecipientOptedOut.Name:   "This person has opted out of messages.",
	codes.RecipientRefused.Name:    "WhatsApp doesn't allow this message. The person has to write first, or the group is closed to you.",
	codes.SessionNotFound.Name:     "The inbox isn't connected to a WhatsApp number. Tell your administrator.",
}

// CauseOf explains an error code to the agents of a bridge.
func CauseOf(w *account.Webhook, code string) string {
	c := client{webhook: w}
	if cause, ok := failureCauses[code]; ok {
		return c.translate(cause)
	}
	return fmt.Sprintf(c.translate("The message wasn't sent. If a retry fails too, give your administrator the code %s."), code)
}

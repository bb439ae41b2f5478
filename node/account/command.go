package account

import (
	"context"
	"time"

	"session-manager/node/address"
)

// Command is an operation that a session runs for a caller. It is a pointer to a command struct, whose result fields
// Session.Do sets.
//
// Commands are the only types in this package that are declared in type blocks. A test relies on that to find commands
// without a handler.
type Command any

type (
	// SendMessage sends a message and returns when WhatsApp's server has acknowledged it.
	SendMessage struct {
		Message
		Sent Sent
	}
	// FindSend reports whether an earlier attempt at a message may have been sent: one with this idempotency key or, if the caller gave
	// no key, one with this body whose caller got no response. It needs no connection to WhatsApp.
	FindSend struct {
		Key      string
		BodyHash [32]byte
		Found    bool
	}
	// ReadLimits reads what limits the account's messages. It asks WhatsApp at most once an hour, and only if the account is READY.
	ReadLimits struct{ Limits Limits }
	// NextNewChat reports when the outbox may start its next chat. At is zero if it may now. It doesn't ask WhatsApp.
	NextNewChat struct{ At time.Time }
	// AddOptOut puts a person on the opt-out list, and sets Entry. It needs no connection to WhatsApp. Who is a phone number or a JID.
	AddOptOut struct {
		Who        string
		Entry      OptOut
		Unresolved bool // result: the number needed a lookup, which wasn't possible
	}
	// ImportOptOuts puts people on the opt-out list. It looks a number up only if it is the only one, because many lookups risk a ban.
	ImportOptOuts struct {
		People     []address.Chat
		Entries    []ImportedOptOut // result: one for each person
		Unresolved bool             // result: a chat with a hidden number may be with one of the people
	}
	// IdentifyPerson looks a number up if one of the account's chats may hide it, so that the store knows the person's LID afterwards.
	IdentifyPerson struct {
		Who        string
		Unresolved bool // result: see AddOptOut
	}
	// RemoveOptOut takes a person off the opt-out list, if they are on it. It needs no connection to WhatsApp.
	RemoveOptOut struct {
		Who        string
		Unresolved bool // result: see AddOptOut
	}
	// MarkRead marks messages in a chat as read. Sender is their author, and is required for group messages that aren't
	// in the event log. Without IDs, it marks the chat's unread messages.
	MarkRead struct {
		Chat, Sender string
		IDs          []string
	}
	// ShowTyping shows or clears the account's typing indicator in a chat. The indicator is renewed for Duration, or until the account's
	// next message in the chat.
	ShowTyping struct {
		Chat     string
		State    Typing
		Duration time.Duration
		// UnlessBotPaused makes the command fail with ErrBotPaused or ErrOptedOut if a bot's message would.
		UnlessBotPaused bool
	}
	// CheckNumbers looks up phone numbers and sets Contacts to the results, in the same order. Country applies to
	// numbers without a country code, and is two capital letters or empty. It fails with ErrInvalidCountry, a
	// *ThrottledError, a *DailyLimitError or an error of SendMessage.
	CheckNumbers struct {
		Numbers  []string
		Country  string
		Contacts []Contact
	}
	// RenewQR starts pairing if the account needs it and isn't already pairing.
	RenewQR struct{}
	// PairByCode creates a pairing code, which the user enters on the phone with this number instead of scanning a QR
	// code.
	PairByCode struct {
		Phone   string
		Pairing Pairing
	}
	// SubmitPasskey sends WhatsApp the user's passkey signature, a WebAuthn PublicKeyCredential in JSON.
	SubmitPasskey struct{ Credential []byte }
	// ConfirmPasskey confirms that the phone shows the same pairing code.
	ConfirmPasskey struct{}
	// Restart restarts the session immediately.
	Restart struct{}
	// Start undoes Halt. It has no effect on a session that isn't stopped.
	Start struct{}
	// Halt stops the account until Start or Restart. The account stays stopped if it moves to another node.
	Halt struct{}
	// Logout unlinks the account and deletes its credentials. Confirmed is false if WhatsApp may still consider the
	// device linked.
	Logout struct{ Confirmed bool }
	// Delete logs the account out and schedules the deletion of all its stored data.
	Delete struct {
		Flush func(context.Context) // waits for the delivery of the account's last events; may be nil

		Confirmed bool
	}
	// ReloadSettings makes the session read its settings from the store again.
	ReloadSettings struct{}
	// Reupload asks the account's phone to upload a file that WhatsApp's media hosts no longer have at Path. It fails
	// with ErrPhoneOffline, ErrNoFile, or ErrFileGone if the phone doesn't have the file either.
	Reupload struct {
		MessageID string `json:"MessageID"`
		Sender    string `json:"Sender"`
		Path      string `json:"Path"`
	}
	// Upload uploads a file, which callers can then send and read for a few weeks by ID, a cloudapi.MediaID. The file's
	// type is detected from its content, and a send can override it. Upload fails with the file errors of SendMessage.
	Upload struct {
		ID   string
		File File
	}
	// CodeFetched records that a caller fetched the QR code.
	CodeFetched struct{}
)

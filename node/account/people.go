package account

import (
	"time"

	"session-manager/node/address"
)

// Commands about people, who are identified as in SendMessage. Besides the errors that a command lists, each can fail
// with an error of SendMessage.
type (
	// ReadAbout reads a person's "about" text.
	ReadAbout struct {
		Of string

		Text   string
		Since  time.Time
		Hidden bool // the person hides the text from this account
	}
	// Block blocks or unblocks a person's messages and calls.
	Block struct {
		Who     string
		Unblock bool
	}
	// ListBlocked reads the account's blocklist.
	ListBlocked struct{ People []address.Person }
	// ForgetPerson deletes the data that is stored about a person: messages, files, names and webhook deliveries.
	ForgetPerson struct {
		Who        string
		Unresolved bool // result: see AddOptOut
	}
	// RejectCall rejects a ringing call. It can fail with ErrNoCall.
	RejectCall struct{ ID string }
)

// KnownContact is a person whom an account knows. Unknown names are empty.
type KnownContact struct {
	address.Person
	Name         string // in the account's address book
	PushName     string // the person's own profile name
	BusinessName string // verified by WhatsApp
}

package account

import (
	"session-manager/node/address"
)

// Contact is the result of looking up a phone number. Fields are empty if they don't exist or are unknown.
type Contact struct {
	Input    string // the number as the caller gave it
	Exists   bool
	Phone    string // digits, in WhatsApp's form of the number
	LID      string // a JID
	JID      string // the address to send messages to
	Business string // verified business name
	Username string
	Err      error // ErrInvalidRecipient, or the reason why this number wasn't looked up
}

// NamedPerson is what an account knows about a person. Unknown fields are empty.
type NamedPerson struct {
	address.Person
	Name string // the name in the account's address book, or else the person's own profile name

	PushName, BusinessName string // as in KnownContact
}

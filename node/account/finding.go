package account

import "session-manager/node/ownership"

// DataKind is a kind of stored data in which a search across accounts looks.
type DataKind string

// The kinds of data.
const (
	InChats         DataKind = "chats"
	InOptOuts       DataKind = "opt_outs"
	InOutbox        DataKind = "outbox"
	InRejectedSends DataKind = "rejected_sends"
)

// FindQuery is a search across accounts.
type FindQuery struct {
	Text          string              // an address, or the ID of a message or an outbox item
	Among         []ownership.Cliente // nil for all accounts
	SkipSuspended bool
	Limit         int
	// AllowedChats returns the JIDs that the caller may see in an account. It is nil unless the caller's key is limited to chats.
	AllowedChats func(c ownership.Cliente) ([]string, error)
}

// Finding is a chat of one account that matches a FindQuery.
type Finding struct {
	Cliente   ownership.Cliente
	Label     string
	Phone     string // the digits of the account's current or last number
	Chat      string // a JID
	MessageID string // set if the text is the ID of a message or an outbox item
	Kinds     []DataKind
}

package account

import (
	"time"

	"session-manager/node/address"
)

// ReadMark says how far the account has read a chat: up to the newest incoming message that has one of IDs, or was stored by Until.
type ReadMark struct {
	Chat   address.Chat // the chat's JIDs; a person may have two
	IDs    []string
	Until  time.Time // zero if only IDs count
	Silent bool      // no read receipts were sent

	CallsUntil time.Time // like Until, but only for missed calls
}

// AllCalls is the CallsUntil that covers every stored call, whatever the database's clock says.
var AllCalls = time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)

// UnreadMessage is an incoming message for which the account hasn't sent a read receipt.
type UnreadMessage struct {
	ID   string
	From string // the author's JID
}

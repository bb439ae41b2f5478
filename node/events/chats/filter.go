package chats

import "session-manager/node/address"

// Filter selects chats. The zero Filter selects all of them.
type Filter struct {
	Query  string       // parts of a name, in any order, or a part of a phone number
	Names  address.Chat // the JIDs that may identify one chat; see Reader.Addresses
	Within []string     // if not nil, only the chats at these addresses
	Unread bool         // only chats with unread messages
}

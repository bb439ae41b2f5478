package app

import (
	"session-manager/node/session"
	"session-manager/node/store"
)

// sessionStore connects each part of a session to the part of the store that serves it.
func sessionStore(a *store.Account) session.Store {
	return session.Store{
		Fence:       a,
		Device:      a,
		State:       a,
		Settings:    a,
		Events:      a,
		ChatLimits:  a,
		Forms:       a,
		Timers:      a,
		Files:       a,
		Messages:    a,
		Sends:       a,
		Ratchets:    a,
		Groups:      a,
		AddressBook: a,
		Purge:       a,
		Incoming:    a,
		Calls:       a,
		History:     a,
	}
}

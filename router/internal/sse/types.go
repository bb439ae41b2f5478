package sse

import (
	"slices"

	"session-manager/node/account"
)

// Types lists the event names that a client asks for. An empty list means the same as "*", which stands for all events except
// the opt-in ones (see account.InStreamWildcard).
type Types []string

// Has reports whether the client gets events of the given name.
func (t Types) Has(name string) bool {
	if slices.Contains(t, name) {
		return true
	}
	return account.InStreamWildcard(name) && (len(t) == 0 || slices.Contains(t, "*"))
}

package sse

import (
	"slices"
	"strings"

	"session-manager/node/account"
)

// Types lists the event names that a client asks for. If it is empty, the client gets all events except those that must be named.
type Types []string

// ParseTypes parses names separated by commas. "*" stands for all events that need not be named.
func ParseTypes(text string) Types {
	var t Types
	for name := range strings.SplitSeq(text, ",") {
		if name = strings.TrimSpace(name); name != "" {
			t = append(t, name)
		}
	}
	return t
}

// Has reports whether the client gets events of the given name.
func (t Types) Has(name string) bool {
	if slices.Contains(t, name) {
		return true
	}
	return account.InStreamWildcard(name) && (len(t) == 0 || slices.Contains(t, "*"))
}

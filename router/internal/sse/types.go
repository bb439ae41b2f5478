package sse

import (
	"slices"
	"strings"

	"session-manager/node/account"
)

// Types lists the event names that a client asks for. An empty list means the same as "*".
type Types []string

// ParseTypes parses names separated by commas. "*" stands for all events except the opt-in ones (see
// account.InStreamWildcard).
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

package keys

import (
	"fmt"
	"strings"
)

// Scopes is a set of permissions.
type Scopes uint8

// Each route requires one of these scopes.
const (
	Read     Scopes = 1 << iota // session states, QR codes, events, contacts
	Send                        // messages, and actions on them
	Control                     // starting, pairing and ending sessions, and their settings
	Webhooks                    // managing webhooks
	Operator                    // operator's routes; only for keys of all accounts
	Metrics                     // GET /metrics, whichever accounts the key is for; Operator includes it
)

// TenantScopes holds all scopes except Operator and Metrics. It is the default for a key that is limited to some
// accounts.
const TenantScopes = Read | Send | Control | Webhooks

var scopeNames = [...]string{"read", "send", "control", "webhooks", "operator", "metrics"}

// ParseScopes parses names of scopes separated by commas, in any order.
func ParseScopes(text string) (Scopes, error) {
	var all Scopes
next:
	for field := range strings.SplitSeq(text, ",") {
		for i, name := range scopeNames {
			if field == name {
				all |= 1 << i
				continue next
			}
		}
		return 0, fmt.Errorf("unknown scope %q; use %s", field, strings.Join(scopeNames[:], ", "))
	}
	return all, nil
}

// String returns the names of the scopes, separated by commas.
func (s Scopes) String() string {
	var names []string
	for i, name := range scopeNames {
		if s&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ",")
}

// HasScope reports whether the key has all the given scopes.
func (g *Grant) HasScope(s Scopes) bool {
	has := g.Scopes
	if has&Operator != 0 {
		has |= Metrics
	}
	return has&s == s
}

// Without returns a grant that lacks the given scopes, and doesn't get them from File.Current if the key is widened.
func (g *Grant) Without(s Scopes) *Grant {
	if s == 0 {
		return g
	}

	limited := *g
	limited.Scopes &^= s
	limited.withheld |= s
	return &limited
}

// defaultScopes returns the scopes of a key whose line lists none.
func defaultScopes(all bool) Scopes {
	if all {
		return TenantScopes | Operator
	}
	return TenantScopes
}

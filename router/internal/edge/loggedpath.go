package edge

import (
	"slices"
	"strings"

	"session-manager/router/call"
)

// shownDigits is how much of a person's address the logs keep.
const shownDigits = 4

// loggedPath returns the path of a request for the audit log and the node's log. A person's address is shortened to its last digits,
// because the logs outlast the deletion of the person's data. action is nil if the path matches no route.
func loggedPath(action *call.Action, path []byte) string {
	if before, _, ok := strings.Cut(string(path), "/chatwoot/"); ok { // the rest is a credential, even if a proxy has added a prefix
		return before + "/chatwoot/*"
	}
	if action == nil {
		return string(path)
	}
	_, route, _ := strings.Cut(action.Route, " ")
	for _, wildcard := range []string{"{number}", "{chat}", "{lid}"} {
		if before, after, ok := strings.Cut(route, wildcard); ok {
			address, _, _ := strings.Cut(strings.TrimPrefix(string(path), before), "/")
			user, _, _ := strings.Cut(address, "@")
			digits := slices.DeleteFunc([]byte(user), func(b byte) bool { return b < '0' || b > '9' })
			return before + "*" + string(digits[max(0, len(digits)-shownDigits):]) + after
		}
	}
	return string(path)
}

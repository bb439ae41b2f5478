package edge

import (
	"regexp"
	"slices"
	"strings"
	"time"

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
	if strings.HasSuffix(route, "{tag...}") {
		return loggedTag(string(path))
	}
	for _, wildcard := range []string{"{number}", "{chat}", "{lid}"} {
		if before, after, ok := strings.Cut(route, wildcard); ok {
			address, _, _ := strings.Cut(strings.TrimPrefix(string(path), before), "/")
			return before + lastDigits(address) + after
		}
	}
	return string(path)
}

// longNumber matches seven or more digits, which punctuation may separate.
var longNumber = regexp.MustCompile(`\d([^\pL\d]{0,3}\d){6,}`)

// loggedTag shortens whatever may be a phone number in a batch's tag. It keeps dates, which tell many batches apart.
func loggedTag(tag string) string {
	return longNumber.ReplaceAllStringFunc(tag, func(number string) string {
		if _, err := time.Parse(time.DateOnly, number); err == nil {
			return number
		}
		return lastDigits(number)
	})
}

// lastDigits shortens a phone number or a JID, as in *0001. An empty address stays empty.
func lastDigits(address string) string {
	if address == "" {
		return ""
	}
	user, _, _ := strings.Cut(address, "@")
	digits := slices.DeleteFunc([]byte(user), func(b byte) bool { return b < '0' || b > '9' })
	return "*" + string(digits[max(0, len(digits)-shownDigits):])
}

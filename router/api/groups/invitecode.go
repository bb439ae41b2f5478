package groups

import (
	"regexp"
	"strings"
)

// inviteLink matches the link to a group, or its code alone. Links are pasted with and without https:, and servers on the way may have
// dropped one of its slashes. The case of the code counts, that of the rest doesn't.
var inviteLink = regexp.MustCompile(`^(?:(?i:(?:https?:/{1,2})?chat\.whatsapp\.com/(?:invite/)?))?([0-9A-Za-z]{8,40})/?(?:\?.*)?$`)

// inviteCode returns the code of a link to a group, "" if the text is neither a link nor a code.
func inviteCode(text string) string {
	if found := inviteLink.FindStringSubmatch(strings.TrimSpace(text)); found != nil {
		return found[1]
	}
	return ""
}

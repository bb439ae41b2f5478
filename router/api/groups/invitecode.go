package groups

import (
	"regexp"
	"strings"
)

// inviteLink matches an invite link or a bare code. The scheme is optional, and proxies may have collapsed its slashes.
// Only the code is case-sensitive.
var inviteLink = regexp.MustCompile(`^(?:(?i:(?:https?:/{1,2})?chat\.whatsapp\.com/(?:invite/)?))?([0-9A-Za-z]{8,40})/?(?:\?.*)?$`)

// inviteCode extracts the code from an invite link or a bare code. It returns "" for anything else.
func inviteCode(text string) string {
	if found := inviteLink.FindStringSubmatch(strings.TrimSpace(text)); found != nil {
		return found[1]
	}
	return ""
}

// Package addresstext parses the addresses that callers write. It needs the numbering plans, on which package address must not depend.
package addresstext

import (
	"errors"
	"fmt"
	"strings"

	"session-manager/node/address"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
)

var errNotAnAddress = fmt.Errorf("%w: use a phone number with its country code, or a JID", address.ErrInvalid)

// The maximum lengths of a JID without its suffix.
const (
	maxLID   = 20
	maxGroup = 40
)

// Parse reads a phone number with its country code, in any common format, or the JID of a person or a group. The result has both national
// forms of a number. Its errors wrap address.ErrInvalid.
func Parse(text string) (address.Chat, error) {
	user, server, isJID := strings.Cut(text, "@")
	suffix := "@" + strings.ToLower(phonenumber.StripInvisible(server))
	parseNumber := phonenumber.Parse // a JID as events have it is never corrected
	if !isJID || suffix == address.LegacySuffix {
		parseNumber = numberplan.Parse
		suffix = address.PhoneSuffix
	}
	id := phonenumber.StripInvisible(user)

	switch suffix {
	case address.PhoneSuffix:
		number, err := parseNumber(user)
		if err == nil {
			return address.Chat{address.Phone(number)}.WithForms(), nil
		}
		if errors.Is(err, phonenumber.ErrTrunkPrefix) {
			return nil, fmt.Errorf("%w: %.80q %w", errNotAnAddress, text, err)
		}
	case address.LIDSuffix:
		if phonenumber.IsDigits(id) && len(id) <= maxLID {
			return address.Chat{id + suffix}, nil
		}
	case address.GroupSuffix:
		if phonenumber.IsDigits(strings.Replace(id, "-", "", 1)) && len(id) <= maxGroup {
			return address.Chat{id + suffix}, nil
		}
	case address.ChannelSuffix:
		return nil, fmt.Errorf("%w: %.80q is a channel, which this request doesn't support; see the routes under /channels",
			address.ErrInvalid, text)
	case address.BroadcastSuffix:
		return nil, fmt.Errorf("%w: %.80q is not a chat; broadcast lists aren't supported, and POST /stories posts a status",
			address.ErrInvalid, text)
	}
	return nil, fmt.Errorf("%w: %.80q", errNotAnAddress, text)
}

// IsService reports whether a text is the JID of WhatsApp itself, or of one of its bots, such as Meta AI. An account may have a chat with
// them, but Parse rejects them, because they aren't recipients.
func IsService(text string) bool {
	bot, isBot := strings.CutSuffix(text, "@bot")
	return text == address.Phone("0") || isBot && phonenumber.IsDigits(bot) && len(bot) <= maxLID
}

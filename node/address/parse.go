package address

import (
	"errors"
	"fmt"
	"strings"

	"session-manager/node/codes"
	"session-manager/node/lib/numberplan"
	"session-manager/node/lib/phonenumber"
)

// ErrInvalid means that a text doesn't name a chat that the request can use.
var ErrInvalid = codes.InvalidRecipient.New("invalid recipient")

var errNotAnAddress = fmt.Errorf("%w: use a phone number with its country code, or a JID", ErrInvalid)

// The maximum lengths of a JID without its suffix.
const (
	maxLID   = 20
	maxGroup = 40
)

// Parse reads a phone number with its country code, in any common format, or the JID of a person or a group. The result has both national
// forms of a number. Its errors wrap ErrInvalid.
func Parse(text string) (Chat, error) {
	user, server, isJID := strings.Cut(text, "@")
	suffix := "@" + strings.ToLower(phonenumber.StripInvisible(server))
	parseNumber := phonenumber.Parse // a JID as events have it is never corrected
	if !isJID || suffix == LegacySuffix {
		parseNumber = numberplan.Parse
		suffix = PhoneSuffix
	}
	id := phonenumber.StripInvisible(user)

	switch suffix {
	case PhoneSuffix:
		number, err := parseNumber(user)
		if err == nil {
			return Chat{Phone(number)}.WithForms(), nil
		}
		if errors.Is(err, phonenumber.ErrTrunkPrefix) {
			return nil, fmt.Errorf("%w: %q %w", errNotAnAddress, text, err)
		}
	case LIDSuffix:
		if phonenumber.IsDigits(id) && len(id) <= maxLID {
			return Chat{id + suffix}, nil
		}
	case GroupSuffix:
		if phonenumber.IsDigits(strings.Replace(id, "-", "", 1)) && len(id) <= maxGroup {
			return Chat{id + suffix}, nil
		}
	case ChannelSuffix:
		return nil, fmt.Errorf("%w: %q is a channel, which this request doesn't support; see the routes under /channels", ErrInvalid, text)
	case BroadcastSuffix:
		return nil, fmt.Errorf("%w: %q is not a chat; broadcast lists aren't supported, and POST /stories posts a status", ErrInvalid, text)
	}
	return nil, fmt.Errorf("%w: %q", errNotAnAddress, text)
}

// IsService reports whether a text is the JID of WhatsApp itself, or of one of its bots, such as Meta AI. An account may have a chat with
// them, but Parse rejects them, because they aren't recipients.
func IsService(text string) bool {
	bot, isBot := strings.CutSuffix(text, "@bot")
	return text == Phone("0") || isBot && phonenumber.IsDigits(bot) && len(bot) <= maxLID
}

package addr

import (
	"errors"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/numberform"
	"session-manager/node/lib/phonenumber"
)

// errNotRecipient means that a text is not a recipient.
var errNotRecipient = fmt.Errorf("%w: use a phone number with its country code, or a JID", account.ErrInvalidRecipient)

// ParseRecipient parses a phone number with country code, in any common format, or the JID of a person
// (@c.us, @s.whatsapp.net, @lid) or of a group (@g.us).
func ParseRecipient(text string) (types.JID, error) {
	user, server, isJID := strings.Cut(text, "@")
	server = strings.ToLower(phonenumber.StripInvisible(server))
	if !isJID {
		server = types.DefaultUserServer
	}
	switch server {
	case types.LegacyUserServer:
		server = types.DefaultUserServer
		fallthrough
	case types.DefaultUserServer:
		var err error
		if user, err = phonenumber.Parse(user); errors.Is(err, phonenumber.ErrTrunkPrefix) {
			return types.JID{}, fmt.Errorf("%w: %q %w", errNotRecipient, text, err)
		} else if err != nil {
			return types.JID{}, fmt.Errorf("%w: %q", errNotRecipient, text)
		}
	case types.HiddenUserServer:
		if user = phonenumber.StripInvisible(user); !phonenumber.IsDigits(user) || len(user) > 20 {
			return types.JID{}, fmt.Errorf("%w: %q", errNotRecipient, text)
		}
	case types.GroupServer:
		user = phonenumber.StripInvisible(user)
		if !phonenumber.IsDigits(strings.Replace(user, "-", "", 1)) || len(user) > 40 {
			return types.JID{}, fmt.Errorf("%w: %q", errNotRecipient, text)
		}
	case types.NewsletterServer:
		return types.JID{}, fmt.Errorf("%w: %q is a channel, which this request doesn't support; see the routes under /channels",
			account.ErrInvalidRecipient, text)
	case types.BroadcastServer:
		return types.JID{}, fmt.Errorf("%w: %q is not a chat; broadcast lists aren't supported, and POST /stories posts a status",
			account.ErrInvalidRecipient, text)
	default:
		return types.JID{}, fmt.Errorf("%w: %q", errNotRecipient, text)
	}
	return types.NewJID(user, server), nil
}

// ParseChat is like ParseRecipient, but returns all JIDs under which the event log may have the chat. For a phone
// number that includes its other national form, because people type either one and WhatsApp knows only one.
func ParseChat(text string) ([]string, error) {
	jid, err := ParseRecipient(text)
	if err != nil {
		return nil, err
	}
	names := []string{jid.String()}
	if other := numberform.Other(jid.User); other != "" && jid.Server == types.DefaultUserServer {
		names = append(names, types.NewJID(other, types.DefaultUserServer).String())
	}
	return names, nil
}

// Forms returns a phone number followed by its other national form, if it has one. It returns nil for any other JID.
func Forms(number types.JID) []types.JID {
	if number.Server != types.DefaultUserServer {
		return nil
	}
	if other := numberform.Other(number.User); other != "" {
		return []types.JID{number, types.NewJID(other, types.DefaultUserServer)}
	}
	return []types.JID{number}
}

// ParseGroup parses the JID of a group.
func ParseGroup(id string) (types.JID, error) {
	jid, err := ParseRecipient(id)
	if err != nil || jid.Server != types.GroupServer {
		return jid, fmt.Errorf("%w: %.50q is not a group JID, such as 120363000000000001@g.us", account.ErrInvalidRecipient, id)
	}
	return jid, nil
}

// ParsePerson returns the JID of a person for a presence subscription. It is like ParseRecipient, but rejects groups.
func ParsePerson(text string) (string, error) {
	jid, err := ParseRecipient(text)
	if err == nil && jid.Server == types.GroupServer {
		err = fmt.Errorf("%w: presence is not available for groups", account.ErrInvalidRecipient)
	}
	return jid.String(), err
}

// Strings returns JIDs in the form that the store expects.
func Strings(jids []types.JID) []string {
	texts := make([]string, len(jids))
	for i, jid := range jids {
		texts[i] = jid.String()
	}
	return texts
}

package addr

import (
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/lib/numberform"
)

// ParseRecipient is like addresstext.Parse, but returns only the JID that the caller wrote.
func ParseRecipient(text string) (types.JID, error) {
	chat, err := addresstext.Parse(text)
	user, server, _ := strings.Cut(chat.JID(), "@")
	return types.NewJID(user, server), err
}

// ParseChat is like ParseRecipient, but also accepts the chats with WhatsApp's own services.
func ParseChat(text string) (types.JID, error) {
	if addresstext.IsService(text) {
		return types.ParseJID(text)
	}
	return ParseRecipient(text)
}

// Named returns the chat that a caller may mean by a JID.
func Named(jid types.JID) address.Chat { return address.Of(jid.String()).WithForms() }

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

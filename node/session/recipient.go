package session

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/node/session/internal/lookup"
)

// The recipient of a message: as callers write it, as WhatsApp knows it, and whether the message reached it.

// errNoRecipient means that a text is not a recipient.
var errNoRecipient = fmt.Errorf("%w: recipient is neither a phone number with country code nor a JID", account.ErrInvalidRecipient)

// ParseRecipient parses a phone number with country code, in any common format (asPasted), or the JID of a person
// (@c.us, @s.whatsapp.net, @lid) or of a group (@g.us).
func ParseRecipient(text string) (types.JID, error) {
	user, server, isJID := strings.Cut(text, "@")
	server = strings.ToLower(visible(server))
	if !isJID {
		server = types.DefaultUserServer
	}
	switch server {
	case types.LegacyUserServer:
		server = types.DefaultUserServer
		fallthrough
	case types.DefaultUserServer:
		if user = asPasted(user); strings.HasPrefix(user, "0") {
			return types.JID{}, fmt.Errorf("%w: %q begins with 0: a number begins with its country code", errNoRecipient, text)
		}
		// E.164 allows at most 15 digits. The shortest numbers have 5, country code included.
		if !digits(user) || len(user) < 5 || len(user) > 15 {
			return types.JID{}, fmt.Errorf("%w: %q", errNoRecipient, text)
		}
	case types.HiddenUserServer:
		if user = visible(user); !digits(user) || len(user) > 20 {
			return types.JID{}, fmt.Errorf("%w: %q", errNoRecipient, text)
		}
	case types.GroupServer:
		user = visible(user)
		if !digits(strings.Replace(user, "-", "", 1)) || len(user) > 40 {
			return types.JID{}, fmt.Errorf("%w: %q", errNoRecipient, text)
		}
	default:
		return types.JID{}, fmt.Errorf("%w: %q", errNoRecipient, text)
	}
	return types.NewJID(user, server), nil
}

// ParseChat returns the JIDs by which a log may have the chat that ParseRecipient reads. A number comes with its other national form, as people
// type either one and WhatsApp knows one of them.
func ParseChat(text string) ([]string, error) {
	jid, err := ParseRecipient(text)
	if err != nil {
		return nil, err
	}
	names := []string{jid.String()}
	if other := lookup.Other(jid.User); other != "" && jid.Server == types.DefaultUserServer {
		names = append(names, types.NewJID(other, types.DefaultUserServer).String())
	}
	return names, nil
}

func digits(s string) bool {
	return s != "" && strings.Trim(s, "0123456789") == ""
}

// messageID derives WhatsApp's message ID from the key and the body. A repeated send has the same ID on every node, so
// phones that have the message drop the repetition silently. A key that was forgotten and is reused for another body
// gives another ID. The format is that of whatsmeow's own IDs.
func messageID(c ownership.Cliente, key string, body [32]byte) types.MessageID {
	h := sha256.New()
	fmt.Fprintf(h, "%s:%s:%x", c, key, body)
	return "3EB0" + strings.ToUpper(hex.EncodeToString(h.Sum(nil)[:9]))
}

// reachedSomeone reports whether a ratchet was stored for another person's device. In a message to oneself the
// account's own devices count.
func reachedSomeone(to types.JID, own []types.JID, addresses []string) bool {
	mine := make(map[string]bool)
	for _, jid := range own {
		mine[jid.SignalAddressUser()] = true
		if jid.User == to.User {
			return len(addresses) > 0
		}
	}
	for _, address := range addresses {
		if user, _, ok := strings.Cut(address, ":"); ok && !mine[user] {
			return true
		}
	}
	return false
}

// alone reports whether the account is the only member of a group.
func (s *Session) alone(ctx context.Context, client *whatsmeow.Client, to types.JID, own []types.JID) bool {
	if to.Server != types.GroupServer {
		return false
	}
	var group *types.GroupInfo
	if err := s.onBehalf(func() (err error) {
		group, err = client.GetGroupInfo(ctx, to)
		return err
	}); err != nil {
		return false
	}
	return !slices.ContainsFunc(group.Participants, func(member types.GroupParticipant) bool { return !isOneOf(member, own) })
}

// maxLookups limits the store look-ups for one event. Its author may have mentioned thousands of people.
const maxLookups = 50

// people resolves the phone numbers and LIDs that the account knows. Use it for one event.
func people(ctx context.Context, client *whatsmeow.Client) payload.People {
	known := make(map[types.JID]types.JID)
	return payload.People{
		Own: client.Store.GetJID().ToNonAD(), OwnLID: client.Store.GetLID().ToNonAD(),
		Other: func(jid types.JID) types.JID {
			other, ok := known[jid]
			if !ok && len(known) < maxLookups {
				if jid.Server == types.HiddenUserServer { // ignore errors: if the store is away, the connection ends
					other, _ = client.Store.LIDs.GetPNForLID(ctx, jid)
				} else {
					other, _ = client.Store.LIDs.GetLIDForPN(ctx, jid)
				}
				known[jid] = other
			}
			return other
		},
	}
}

package addr

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// MaxLookups limits the store look-ups for one event. Its author may have mentioned thousands of people.
const MaxLookups = 50

// People resolves the phone numbers and LIDs that the account knows. Use it for one event.
func People(ctx context.Context, client *whatsmeow.Client) payload.People {
	known := make(map[types.JID]types.JID)
	return payload.People{
		Own: client.Store.GetJID().ToNonAD(), OwnLID: client.Store.GetLID().ToNonAD(),
		Other: func(jid types.JID) types.JID {
			other, ok := known[jid]
			if !ok && len(known) < MaxLookups {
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

// manyNumbers is implemented by a store that resolves many LIDs in one query. The members of groups are thousands.
type manyNumbers interface {
	// GetManyPNsForLIDs returns the phone numbers of those LIDs whose number the account knows.
	GetManyPNsForLIDs(ctx context.Context, lids []types.JID) (map[types.JID]types.JID, error)
}

// ManyPeople is like people, but resolves exactly these LIDs and phone numbers, however many they are.
func ManyPeople(ctx context.Context, client *whatsmeow.Client, lids, pns []types.JID) (payload.People, error) {
	who := People(ctx, client)
	known, err := client.Store.LIDs.GetManyLIDsForPNs(ctx, pns)
	if err != nil {
		return who, err
	}
	numbers := make(map[types.JID]types.JID)
	if many, ok := client.Store.LIDs.(manyNumbers); ok {
		if numbers, err = many.GetManyPNsForLIDs(ctx, lids); err != nil {
			return who, err
		}
	} else {
		for _, lid := range lids {
			if numbers[lid], err = client.Store.LIDs.GetPNForLID(ctx, lid); err != nil {
				return who, err
			}
		}
	}
	who.Other = func(jid types.JID) types.JID {
		if jid.Server == types.HiddenUserServer {
			return numbers[jid]
		}
		return known[jid]
	}
	return who, nil
}

// Convert returns the phone number or the LID of a person, or the only address that is known.
func Convert(who payload.People, person types.JID, byNumber bool) types.JID {
	if (person.Server != types.HiddenUserServer) == byNumber {
		return person
	}
	other := who.Other(person).ToNonAD()
	switch person.User {
	case who.Own.User:
		other = who.OwnLID
	case who.OwnLID.User:
		other = who.Own
	}
	if other.IsEmpty() {
		return person
	}
	return other
}

// SamePerson compares two people, each by phone number or LID.
func SamePerson(who payload.People, a, b types.JID) bool {
	return Convert(who, a, false).User == Convert(who, b, false).User
}

// SameChat reports whether a chat is the one that an event names.
func SameChat(who payload.People, chat types.JID, named string) bool {
	other, err := types.ParseJID(named)
	return err == nil && (chat == other || chat.Server != types.GroupServer && SamePerson(who, chat, other))
}

// IsOneOf reports whether a member of a group has one of these addresses.
func IsOneOf(p types.GroupParticipant, people []types.JID) bool {
	return slices.ContainsFunc(people, func(jid types.JID) bool {
		return jid.User == p.JID.User || jid.User == p.PhoneNumber.User || jid.User == p.LID.User
	})
}

// IsPublic reports whether a chat is public to its author's followers: a status or a channel. Posts there are no
// events. They aren't addressed to the account, and a bot would answer strangers.
func IsPublic(chat types.JID) bool {
	return chat == types.StatusBroadcastJID || chat.Server == types.NewsletterServer
}

// OfChat returns the JIDs under which a chat's timer may be stored. A person has two.
func OfChat(who payload.People, chat, alt types.JID) []string {
	name, other := who.Chat(chat, alt)
	if other.LID != nil && *other.LID != name {
		return []string{name, *other.LID}
	}
	return []string{name}
}

// InReceipt returns r with the addresses of the account and of a chat filled in. alt is the chat's other address, if known.
func InReceipt(r account.Receipt, who payload.People, chat, alt types.JID) account.Receipt {
	name, other := who.Chat(chat, alt)
	r.Own, r.Chat = who.Own.User, name
	if other.Phone != nil {
		r.Phone = *other.Phone
	}
	if other.LID != nil {
		r.LID = *other.LID
	}
	return r
}

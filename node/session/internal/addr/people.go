package addr

import (
	"context"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
)

// MaxLookups limits the store lookups for one event, whose author may have mentioned thousands of people.
const MaxLookups = 50

// People returns a mapping between the phone numbers and LIDs that the account knows. It makes at most MaxLookups
// lookups, so use a new one for each event.
func People(ctx context.Context, client *whatsmeow.Client) payload.People {
	known := make(map[types.JID]types.JID)
	return payload.People{
		Own: client.Store.GetJID().ToNonAD(), OwnLID: client.Store.GetLID().ToNonAD(),
		Other: func(jid types.JID) types.JID {
			other, ok := known[jid]
			if !ok && len(known) < MaxLookups {
				if jid.Server == types.HiddenUserServer { // ignore errors: if the store is unavailable, the connection ends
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

// batchLIDStore is implemented by a store that resolves many LIDs in one query. A group may have thousands of members.
type batchLIDStore interface {
	// GetManyPNsForLIDs returns the phone numbers of those LIDs whose number the account knows.
	GetManyPNsForLIDs(ctx context.Context, lids []types.JID) (map[types.JID]types.JID, error)
}

// ManyPeople is like People, but resolves exactly the given LIDs and phone numbers, without a limit.
func ManyPeople(ctx context.Context, client *whatsmeow.Client, lids, pns []types.JID) (payload.People, error) {
	people := People(ctx, client)
	known, err := client.Store.LIDs.GetManyLIDsForPNs(ctx, pns)
	if err != nil {
		return people, err
	}
	numbers := make(map[types.JID]types.JID)
	if batch, ok := client.Store.LIDs.(batchLIDStore); ok {
		if numbers, err = batch.GetManyPNsForLIDs(ctx, lids); err != nil {
			return people, err
		}
	} else {
		for _, lid := range lids {
			if numbers[lid], err = client.Store.LIDs.GetPNForLID(ctx, lid); err != nil {
				return people, err
			}
		}
	}
	people.Other = func(jid types.JID) types.JID {
		if jid.Server == types.HiddenUserServer {
			return numbers[jid]
		}
		return known[jid]
	}
	return people, nil
}

// Convert returns a person's phone number if byNumber is set, and otherwise the LID. If that address is unknown, it
// returns person.
func Convert(people payload.People, person types.JID, byNumber bool) types.JID {
	if (person.Server != types.HiddenUserServer) == byNumber {
		return person
	}
	other := people.Other(person).ToNonAD()
	switch person.User {
	case people.Own.User:
		other = people.OwnLID
	case people.OwnLID.User:
		other = people.Own
	}
	if other.IsEmpty() {
		return person
	}
	return other
}

// SameChat reports whether a chat is the one that an event names.
func SameChat(people payload.People, chat types.JID, named string) bool {
	return chat.String() == named || OfChat(people, chat, types.EmptyJID).Has(named)
}

// IsOneOf reports whether a member of a group has one of these addresses.
func IsOneOf(p types.GroupParticipant, jids []types.JID) bool {
	return slices.ContainsFunc(jids, func(jid types.JID) bool {
		return jid.User == p.JID.User || jid.User == p.PhoneNumber.User || jid.User == p.LID.User
	})
}

// IsPublic reports whether a chat is a status or a channel. Their posts don't become message events: they aren't addressed to
// the account, and a bot would reply to strangers.
func IsPublic(chat types.JID) bool {
	return chat == types.StatusBroadcastJID || chat.Server == types.NewsletterServer
}

// OfChat returns the JIDs under which a chat's data may be stored. A direct chat may have two.
func OfChat(people payload.People, chat, alt types.JID) address.Chat {
	name, other := people.Chat(chat, alt)
	return other.In(name)
}

// InReceipt returns r with the addresses of the account and of a chat filled in. alt is the chat's other address, if known.
func InReceipt(r account.Receipt, people payload.People, chat, alt types.JID) account.Receipt {
	name, other := people.Chat(chat, alt)
	r.Own, r.Chat = people.Own.User, name
	if other.Phone != nil {
		r.Phone = *other.Phone
	}
	if other.LID != nil {
		r.LID = *other.LID
	}
	return r
}

package chats

import (
	"context"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// Log holds the events of all accounts, and their index. Chats are named by JID.
type Log interface {
	CallLog

	// CatchUp indexes, for a limited time, the events that an earlier release has stored. It reports whether none are left.
	CatchUp(ctx context.Context, c ownership.Cliente) (complete bool, err error)
	// ChatsBefore returns up to limit chats whose last message is older than before, newest first. If unread is true, it omits the chats
	// that have been read up to their last incoming message.
	ChatsBefore(ctx context.Context, c ownership.Cliente, before account.Place, limit int, unread bool) ([]account.IndexedChat, error)
	// ChatsAt returns those of the chats that have messages.
	ChatsAt(ctx context.Context, c ownership.Cliente, chats []string) ([]account.IndexedChat, error)
	// CountUnread returns the number of unread messages in each chat, up to most. Messages up to the position read count as read.
	CountUnread(ctx context.Context, c ownership.Cliente, chats []string, read int64, most int) (map[string]int, error)
	// PlacesBefore returns up to limit messages of a chat that are older than before, newest first.
	PlacesBefore(ctx context.Context, c ownership.Cliente, chat string, before account.Place, limit int) ([]account.Place, error)
	// MessagesWithID returns the messages with an ID: the account's own first, then the oldest. It sets only their Place and Chat, which
	// is empty for a legacy message without content.
	MessagesWithID(ctx context.Context, c ownership.Cliente, id string) ([]account.IndexedMessage, error)
	// MessagesAt returns the messages with these sequence numbers, in any order.
	MessagesAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.IndexedMessage, error)
	// EventsAt returns the events with these sequence numbers that still exist.
	EventsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.Event, error)
	// Acks returns the delivery status of those outgoing messages that have receipts.
	Acks(ctx context.Context, c ownership.Cliente, messageIDs []string) (map[string]account.Ack, error)
	// Rejection returns why WhatsApp has rejected an outgoing message, or nil.
	Rejection(ctx context.Context, c ownership.Cliente, messageID string) (*account.Rejection, error)
	// LinkedNumber returns the digits of the account's number, or "" if it isn't linked.
	LinkedNumber(ctx context.Context, c ownership.Cliente) (string, error)
	// KnownPairs returns the pairs of phone number and LID that the account knows for these JIDs.
	KnownPairs(ctx context.Context, c ownership.Cliente, jids []string) (address.Pairs, error)
	// People returns what the account knows about each of the given phone numbers (digits) and LIDs (JIDs), in that
	// order.
	People(ctx context.Context, c ownership.Cliente, phones, lids []string) ([]account.NamedPerson, error)
}

// Reader reads chats. It sees only indexed events, so callers run Log.CatchUp first.
type Reader struct{ Log Log }

// Addresses returns the JIDs under which the index may have the chat that a caller has named.
func (r Reader) Addresses(ctx context.Context, c ownership.Cliente, named address.Chat) (address.Chat, error) {
	return r.AddressesOfAll(ctx, c, []address.Chat{named})
}

// AddressesOfAll is like Addresses for several chats, and returns their JIDs in one list.
func (r Reader) AddressesOfAll(ctx context.Context, c ownership.Cliente, named []address.Chat) ([]string, error) {
	chats, err := r.AddressesOfEach(ctx, c, named)
	return slices.Concat(chats...), err
}

// AddressesOfEach is like Addresses for several chats.
func (r Reader) AddressesOfEach(ctx context.Context, c ownership.Cliente, named []address.Chat) ([]address.Chat, error) {
	pairs, err := r.Log.KnownPairs(ctx, c, slices.Concat(named...))
	if err != nil {
		return nil, err
	}

	chats := make([]address.Chat, len(named))
	for i, chat := range named {
		chats[i] = chat.Exact(pairs)
	}
	return chats, nil
}

// people returns what the account knows about those JIDs that name a person.
func (r Reader) people(ctx context.Context, c ownership.Cliente, jids []string) (map[string]account.NamedPerson, error) {
	var phones, lids []string
	for _, jid := range jids {
		if phone, ok := strings.CutSuffix(jid, address.PhoneSuffix); ok {
			phones = append(phones, phone)
		} else if address.IsLID(jid) {
			lids = append(lids, jid)
		}
	}
	if len(phones)+len(lids) == 0 {
		return nil, nil
	}
	list, err := r.Log.People(ctx, c, phones, lids)
	people := make(map[string]account.NamedPerson, len(list))
	for i, p := range list {
		if i < len(phones) {
			people[p.Phone+address.PhoneSuffix] = p
		} else {
			people[p.LID] = p
		}
	}
	return people, err
}

// otherAddress returns the JID of a person that isn't jid, or "" if the account knows only one.
func otherAddress(jid string, p account.NamedPerson) string {
	switch {
	case p.Phone == "" || p.LID == "":
		return ""
	case jid == p.LID:
		return p.Phone + address.PhoneSuffix
	}
	return p.LID
}

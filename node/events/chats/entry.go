package chats

import (
	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/address"
)

// entry is an event that concerns a chat, with the relevant fields of its payload.
type entry struct {
	sequence int64
	event    string
	payload  []byte
	payloadFields
}

// payloadFields holds a subset of payload.Message.
type payloadFields struct {
	ID       string  `json:"id"`
	Chat     string  `json:"chat"`
	From     string  `json:"from"`
	FromMe   bool    `json:"from_me"`
	Source   string  `json:"source"`
	Origin   string  `json:"origin"`
	OutboxID string  `json:"outbox_id"`
	Phone    *string `json:"phone"` // the sender, or the recipient of an outgoing message; nil for an outgoing group message
	LID      *string `json:"lid"`   // the same person as Phone
	Name     *string `json:"name"`
	Text     *string `json:"text"`
	Caption  *string `json:"caption"`
	Emoji    *string `json:"emoji"`
	RefersTo *struct {
		ID     string `json:"id"`
		Sender string `json:"sender"`
	} `json:"refers_to"`
	Media *struct {
		Filename string `json:"filename"`
	} `json:"media"`
	Own string `json:"account_phone"`
	At  string `json:"timestamp"`

	Options    []string    `json:"options"` // of a vote; nil if they are unknown
	History    bool        `json:"history"`
	HistoryAck account.Ack `json:"history_ack"`

	parts
}

// parseEntries returns the events that concern chats, by sequence number.
func parseEntries(events []account.Event) map[int64]*entry {
	entries := make(map[int64]*entry, len(events))
	for _, e := range events {
		one := &entry{sequence: e.Sequence, event: e.Name, payload: e.Payload}
		if json.Unmarshal(e.Payload, &one.payloadFields) == nil && one.Chat != "" {
			entries[e.Sequence] = one
		}
	}
	return entries
}

func (e *entry) isMessage() bool {
	return e.event == account.EventMessage || e.event == account.EventSent || e.event == account.EventUndecryptable
}

// isDirect reports whether the entry's chat is with one person.
func (e *entry) isDirect() bool { return !address.IsGroup(e.Chat) && !address.IsBroadcast(e.Chat) }

func (e *entry) addresses() address.Chat {
	return address.InEvent(e.Chat, emptyIfNil(e.Phone), emptyIfNil(e.LID))
}

func (e *entry) sameChat(other *entry) bool { return e.addresses().Is(other.addresses()) }

// author identifies the sender. It prefers the LID, which stays the same when a phone number becomes known.
func (e *entry) author() string {
	if e.LID != nil && !e.FromMe {
		return *e.LID
	}
	return e.From
}

// sameAuthor reports whether two entries of one chat are from the same person.
func (e *entry) sameAuthor(other *entry) bool {
	same := func(a, b *string) bool { return a != nil && b != nil && *a == *b }
	switch {
	case e.FromMe || other.FromMe:
		return e.FromMe == other.FromMe
	default:
		return same(e.LID, other.LID) || same(e.Phone, other.Phone) || e.From == other.From
	}
}

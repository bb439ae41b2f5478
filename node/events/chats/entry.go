package chats

import (
	"encoding/json"
	"strings"

	"session-manager/node/account"
)

// entry is an event that concerns a chat, with the relevant fields of its payload.
type entry struct {
	sequence int64
	event    string
	payload  []byte
	payloadFields
}

// payloadFields holds a subset of payload.Message, and the subject of a group.
type payloadFields struct {
	ID       string  `json:"id"`
	Chat     string  `json:"chat"`
	From     string  `json:"from"`
	FromMe   bool    `json:"from_me"`
	Source   string  `json:"source"`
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
	Own     string  `json:"account_phone"`
	At      string  `json:"timestamp"`
	Subject *string `json:"subject"`
}

// parseEntries returns the events that concern chats. It omits broadcast lists, which only their owner sees as chats.
func parseEntries(events []account.Event) []entry {
	list := make([]entry, 0, len(events))
	for _, e := range events {
		one := entry{sequence: e.Sequence, event: e.Name, payload: e.Payload}
		if json.Unmarshal(e.Payload, &one.payloadFields) == nil && one.Chat != "" && !strings.HasSuffix(one.Chat, "@broadcast") {
			list = append(list, one)
		}
	}
	return list
}

func (e *entry) isMessage() bool {
	return e.event == account.EventMessage || e.event == account.EventSent
}

func isGroup(chat string) bool { return strings.HasSuffix(chat, groupSuffix) }

// JID suffixes.
const (
	groupSuffix = "@g.us"
	phoneSuffix = "@s.whatsapp.net"
)

// addresses returns the JIDs of the entry's chat. A person has up to two.
func (e *entry) addresses() []string {
	var list []string
	if !isGroup(e.Chat) {
		if e.LID != nil {
			list = append(list, *e.LID)
		}
		if e.Phone != nil {
			list = append(list, *e.Phone+phoneSuffix)
		}
	}
	if list == nil {
		list = append(list, e.Chat)
	}
	return list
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

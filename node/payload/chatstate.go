package payload

import (
	"encoding/json"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// ChatHeader has the fields that all events about a chat's state share.
type ChatHeader struct {
	Chat   string `json:"chat"`
	Person        // null for a group
}

// ChatHeader returns the header of an event about a chat.
func (p People) ChatHeader(chat types.JID) (h ChatHeader) {
	h.Chat, h.Person = p.Chat(chat, types.EmptyJID)
	return h
}

// ChatUpdate is the payload of chat.update. It has only the setting that was changed.
type ChatUpdate struct {
	ChatHeader
	Archived   *bool       `json:"archived,omitempty"`
	Pinned     *bool       `json:"pinned,omitempty"`
	Unread     *bool       `json:"unread,omitempty"`
	MutedUntil *MutedUntil `json:"muted_until,omitempty"`
}

// MutedUntil is the end of a mute. Its JSON form is a time, "forever" for account.MutedForever, or null for the zero time.
type MutedUntil time.Time

// MarshalJSON implements json.Marshaler.
func (m MutedUntil) MarshalJSON() ([]byte, error) {
	switch end := time.Time(m); {
	case end.IsZero():
		return json.Marshal(nil)
	case end.Before(account.MutedForever):
		return json.Marshal(Time(end))
	}
	return json.Marshal("forever")
}

// ChatDeleted is the payload of chat.deleted.
type ChatDeleted struct {
	ChatHeader
	Until *string `json:"until"` // the time of the newest deleted message; null if it is unknown
}

// NewChatDeleted returns the payload for a deletion of the messages up to a Unix time.
func NewChatDeleted(h ChatHeader, until int64) ChatDeleted {
	return ChatDeleted{h, textOrNil(unixTime(until))}
}

// ChatCleared is the payload of chat.cleared.
type ChatCleared struct {
	ChatDeleted
	IncludeStarred bool `json:"include_starred"`
}

// Starred is the payload of message.starred.
type Starred struct {
	ChatHeader
	ID      string  `json:"id"`
	Sender  *string `json:"sender"` // null if the device that set the star didn't name the author of a group message
	Starred bool    `json:"starred"`
}

// LabelUpdate is the payload of label.update.
type LabelUpdate struct {
	ID      string `json:"id"`
	Name    string `json:"name"`
	Color   int    `json:"color"`
	Deleted bool   `json:"deleted"`
}

// ChatLabel is the payload of chat.label.
type ChatLabel struct {
	ChatHeader
	LabelID string `json:"label_id"`
	Labeled bool   `json:"labeled"`
}

// ContactUpdate is the payload of contact.update.
type ContactUpdate struct {
	Person
	Name *string `json:"name"`
}

// NewContactUpdate returns the payload for a person's name in the address book, which may be empty. alt is the person's other address, if
// WhatsApp has sent it.
func NewContactUpdate(people People, jid, alt types.JID, name string) ContactUpdate {
	return ContactUpdate{people.person(jid, alt), textOrNil(name)}
}

// StateEvent returns an event whose payload is one of the types in this file.
func StateEvent(name string, at time.Time, payload any) Event {
	return Event{Name: name, At: at, Payload: encode(payload)}
}

package payload

import (
	"encoding/json"
	"time"

	"go.mau.fi/util/ptr"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
)

// Message is the payload of a message, or of a change to one.
type Message struct {
	ID     string  `json:"id"`
	Chat   string  `json:"chat"`
	From   string  `json:"from"`
	FromMe bool    `json:"from_me"`
	Source string  `json:"source,omitempty"` // for message.sent: SourceAPI or SourcePhone
	Own    string  `json:"account_phone"`    // the account's own number, digits
	Person         // the sender of an incoming message, or the recipient of an outgoing one; null in an outgoing group message
	Name   *string `json:"name"` // the sender's push name
	Group  bool    `json:"is_group"`
	Content
	RefersTo *Reference `json:"refers_to,omitempty"` // the message that an edit, revoke, reaction, pin or vote changes
	Emoji    *string    `json:"emoji,omitempty"`     // "": the reaction was removed
	Pinned   *bool      `json:"pinned,omitempty"`    // false: the pin was removed
	Seconds  uint32     `json:"seconds,omitempty"`   // how long the message stays pinned
	Votes    []string   `json:"votes,omitzero"`      // SHA-256 of each chosen option's text, in hexadecimal; empty: the vote was withdrawn
	Options  []string   `json:"options,omitzero"`    // the names of Votes, in their order; absent if the event log lacks the poll
	Reason   string     `json:"reason,omitempty"`    // why the message could not be read
	At       string     `json:"timestamp"`
	Offline  bool       `json:"offline"`           // delivered late, because the account was offline
	History  bool       `json:"history,omitempty"` // imported from the phone's old chats, at linking or on request
	Missed   bool       `json:"missed,omitempty"`  // written while the account was unlinked, and recovered from the phone
	account.Annotations
	Origin account.Origin  `json:"origin,omitempty"`  // set whenever Source is
	SentBy string          `json:"sent_by,omitempty"` // the name of the API key
	Choice *account.Choice `json:"choice,omitempty"`  // the option that the sender tapped, or that the text names

	AddedOption string `json:"added_option,omitempty"` // what an edit adds to a poll; such an edit has no other content

	AutoReply   bool        `json:"auto_reply,omitempty"`   // the phone's greeting or away message, which isn't a person's answer
	Broadcast   bool        `json:"broadcast,omitempty"`    // one recipient's copy of the account's message to a broadcast list
	FullHistory bool        `json:"full_history,omitempty"` // imported at linking, in a full import or possibly for the second time
	HistoryAck  account.Ack `json:"history_ack,omitempty"`  // the delivery status of the account's message when it was imported

	BotPausedUntil string `json:"bot_paused_until,omitempty"` // for what a person wrote while the bot was paused in the chat
	DisappearsAt   string `json:"disappears_at,omitempty"`    // when phones remove a disappearing message

	people People
	sentAt time.Time
}

// Sources of a message that the account has sent.
const (
	SourceAPI   = "api"   // a caller of the API
	SourcePhone = "phone" // the account's phone, or another linked device
)

// IsByPerson reports whether a person has written the account's message for its chat, on the phone or through the API.
func (m *Message) IsByPerson() bool {
	return m.Origin == account.OriginPerson || m.Source == SourcePhone && !m.IsUnattended()
}

// IsUnattended reports whether the account's message was sent regardless of what the recipient has written, so that it answers nothing.
func (m *Message) IsUnattended() bool { return m.AutoReply || m.Broadcast || m.Origin.IsUnattended() }

// NewMessage fills in the fields that all message events share.
func NewMessage(info *types.MessageInfo, people People, offline bool) Message {
	m := Message{
		ID: info.ID, From: people.address(info.Sender, info.SenderAlt), FromMe: info.IsFromMe, Name: textOrNil(info.PushName),
		Own: people.Own.User, Group: info.Chat.Server == types.GroupServer, At: Time(info.Timestamp), Offline: offline,
		Content: Content{Mentions: []string{}}, people: people, sentAt: info.Timestamp, Broadcast: len(info.BroadcastRecipients) > 0,
	}
	switch {
	case info.IsFromMe:
		m.Chat, m.Person = people.Chat(info.Chat, info.RecipientAlt)
	case info.IsIncomingBroadcast(): // only its owner sees the broadcast list, so it belongs to the chat with them
		m.Chat, m.Person = people.Chat(info.Sender, info.SenderAlt)
	default:
		m.Chat, _ = people.Chat(info.Chat, info.SenderAlt)
		m.Person = people.person(info.Sender, info.SenderAlt)
	}
	return m
}

// Addresses returns the addresses of the message's chat.
func (m *Message) Addresses() address.Chat { return m.In(m.Chat) }

// Author returns the person who wrote the message, who has no address if it is one of WhatsApp's bots.
func (m *Message) Author() address.Person {
	if m.FromMe {
		return address.PersonAt(m.From)
	}
	return address.PersonAt(m.From, address.Phone(ptr.Val(m.Phone)), ptr.Val(m.LID))
}

// SameAuthor reports whether two messages of one chat are from the same sender.
func (m *Message) SameAuthor(other *Message) bool {
	if m.FromMe || other.FromMe {
		return m.FromMe == other.FromMe
	}
	return m.From == other.From || m.Author().Is(other.Author())
}

// JSON returns the encoded payload.
func (m *Message) JSON() []byte { return encode(m) }

// Time formats a time as in all payloads: RFC 3339, UTC, milliseconds.
func Time(at time.Time) string { return at.UTC().Format("2006-01-02T15:04:05.000Z07:00") }

func encode(payload any) []byte {
	text, err := json.Marshal(payload)
	if err != nil {
		panic(err) // impossible: no type in this package fails to marshal
	}
	return text
}

func textOrNil(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

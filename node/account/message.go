package account

import (
	"iter"
	"strings"
	"time"
)

// Message is a message that a caller wants to send. It is a text unless one of File, Location, Contacts, Poll, Change,
// Invitation, Album, Forward and Timer is set. Its JSON encoding is hashed for idempotency keys.
type Message struct {
	To       string    `json:"To"`   // a phone number or a JID, see ParseRecipient in node/session/internal/addr
	Text     string    `json:"Text"` // the caption, if File is set
	File     *File     `json:"File"`
	Location *Location `json:"Location"`
	Contacts []Card    `json:"Contacts"`
	Poll     *Poll     `json:"Poll"`
	Change   *Change   `json:"Change"` // modifies an earlier message

	// These fields are omitted if empty, so that hashes stored without them still match.
	Invitation *Invitation `json:"Invitation,omitempty"`
	Album      []AlbumItem `json:"Album,omitempty"`
	Forward    *Forward    `json:"Forward,omitempty"`
	Timer      *uint32     `json:"Timer,omitempty"` // sets a direct chat's disappearing-messages timer, in seconds

	// LinkPreview adds a preview to a text. It is not hashed, because earlier releases ignored it, and a retry must still match their hash.
	LinkPreview *LinkPreview `json:"-"`

	// HashedTexts, if set, are hashed in place of Text and the album's captions, in that order.
	HashedTexts []string `json:"-"`

	// UnlessBotPaused rejects the message if the bot is paused in its chat. It is not hashed, because it doesn't change the message.
	UnlessBotPaused bool `json:"-"`

	ReplyTo     *Reference     `json:"ReplyTo"`
	Mentions    []string       `json:"Mentions"` // phone numbers, JIDs or MentionAll
	Expires     *time.Duration `json:"Expires"`  // lifetime of a disappearing message; nil uses the chat's timer
	Typing      time.Duration  `json:"Typing"`   // how long to show the typing indicator before sending
	IncludeChat bool           `json:"Named"`    // set the chat's addresses in Sent
	Annotations

	Key         string        `json:"Key"`      // idempotency key
	BodyHash    [32]byte      `json:"BodyHash"` // hash of the fields above Key; a key is valid for only one body
	MaxPaceWait time.Duration `json:"Patience"` // how long the message may wait for the account's send pace
}

// IsPlain reports whether the message has only a text and no hashed options.
func (m *Message) IsPlain() bool {
	return m.File == nil && m.Location == nil && m.Contacts == nil && m.Poll == nil && m.Change == nil && m.Invitation == nil &&
		m.Album == nil && m.Forward == nil && m.ReplyTo == nil && m.Mentions == nil && m.Expires == nil && m.Typing == 0 &&
		m.Timer == nil && m.Annotations.IsEmpty()
}

// Files yields the message's file, or the files of its album.
func (m *Message) Files() iter.Seq[*File] {
	return func(yield func(*File) bool) {
		if m.File != nil && !yield(m.File) {
			return
		}
		for i := range m.Album {
			if !yield(&m.Album[i].File) {
				return
			}
		}
	}
}

// Invitation invites the recipient to a group to which they can't be added.
type Invitation struct {
	Group   string    `json:"Group"`
	Subject string    `json:"Subject"` // the group's name
	Code    string    `json:"Code"`
	Expires time.Time `json:"Expires"`
}

// Sent describes a message that WhatsApp has acknowledged.
type Sent struct {
	Replayed  bool // an earlier request with the same key sent the message
	MessageID string
	Timestamp time.Time
	ItemIDs   []string // for an album, the IDs of its items in order; MessageID is the ID of the album itself
	ServerID  int      // for a post, the number that its channel has given it

	Chat       string // the JID to send messages to; empty unless Message.IncludeChat is set
	Phone, LID string // the other person in the chat; empty for a group or if unknown
}

// Send is the record of an outgoing message under its idempotency key. It is stored before the message is sent.
type Send struct {
	Key       string
	MessageID string // WhatsApp's message ID
	BodyHash  [32]byte
	Acked     bool      // WhatsApp has acknowledged the message
	Timestamp time.Time // time of the acknowledgement; zero until Acked
	StartedAt time.Time // when the record was stored; set only in the list of unconfirmed sends
	// Event is the JSON payload of the event that is stored with the send. It is empty if there is no event, and in
	// records that were read from the store.
	Event     string
	EventName string
	// Annotations are also part of the event. Chat holds the chat's primary address and an optional second one. Both
	// fields are set only when Event is.
	Annotations Annotations
	Chat        [2]string
}

// CallReplyKeyPrefix begins the idempotency key of the text for a rejected call. A caller's key has no space.
const CallReplyKeyPrefix = "call "

// EndsQuestion reports whether the send closes its chat's open question. The text for a rejected call isn't part of the conversation.
func (s *Send) EndsQuestion() bool {
	return s.EventName == EventSent && !strings.HasPrefix(s.Key, CallReplyKeyPrefix)
}

// Incoming is an event that WhatsApp delivered, such as a message or a change to one.
type Incoming struct {
	MessageID string // chosen by the sender; for a call, the call's ID
	Chat      string // JID
	Sender    string // JID
	SenderAlt string // the sender's other address (phone number or LID), if known
	Timestamp time.Time
	Event     string // message, message.edited, ...
	Kind      string // text, image, ...
	JSON      []byte // the event's payload
	Payload   []byte // the message as protobuf; nil if there is none
	// Provisional marks a placeholder for a message. If the message arrives later, it replaces the placeholder.
	Provisional bool
	// Final means that the message is completely handled once this event is stored, so that a redelivery can be ignored.
	Final bool
}

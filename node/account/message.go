package account

import "time"

// Message is what a caller asks to be sent: a text, or the one of File, Location, Contacts, Poll, Change and Invitation that is set.
type Message struct {
	To       string    `json:"To"`   // a phone number or a JID, see ParseRecipient in node/session/internal/addr
	Text     string    `json:"Text"` // of a file its caption
	File     *File     `json:"File"`
	Location *Location `json:"Location"`
	Contacts []Card    `json:"Contacts"`
	Poll     *Poll     `json:"Poll"`
	Change   *Change   `json:"Change"` // of an earlier message

	Invitation *Invitation `json:"Invitation,omitempty"` // else keys of the release before would stand for other bodies

	ReplyTo  *Reference     `json:"ReplyTo"`
	Mentions []string       `json:"Mentions"` // phone numbers, JIDs or MentionAll
	Expires  *time.Duration `json:"Expires"`  // how long it lasts; nil: as its chat is set
	Typing   time.Duration  `json:"Typing"`   // for which its recipients see that it is being typed
	Named    bool           `json:"Named"`    // Sent is to name the chat
	Remarks

	Key      string        `json:"Key"`      // idempotency key
	BodyHash [32]byte      `json:"BodyHash"` // of all above: a key stands for one body
	Patience time.Duration `json:"Patience"` // how long it may wait for its account's pace
}

// IsPlain reports whether a message is a text and nothing more.
func (m *Message) IsPlain() bool {
	return m.File == nil && m.Location == nil && m.Contacts == nil && m.Poll == nil && m.Change == nil && m.Invitation == nil &&
		m.ReplyTo == nil && m.Mentions == nil && m.Expires == nil && m.Typing == 0 && m.Remarks.IsEmpty()
}

// Invitation lets the recipient into a group, to which nobody can add them.
type Invitation struct {
	Group   string    `json:"Group"`
	Subject string    `json:"Subject"` // JID, and name
	Code    string    `json:"Code"`
	Expires time.Time `json:"Expires"`
}

// Sent is a message that WhatsApp has acknowledged.
type Sent struct {
	Replayed  bool // it was sent before, under the same key
	MessageID string
	Timestamp time.Time

	Chat       string // JID that a message can be sent to; "" unless Message.Named
	Phone, LID string // of the other person there; "" if unknown, and in a group
}

// Send is the record of a message under its key. It is stored before the message leaves.
type Send struct {
	Key       string
	MessageID string // WhatsApp's
	BodyHash  [32]byte
	Done      bool      // WhatsApp has acknowledged it
	Timestamp time.Time // of the acknowledgement; zero until Done
	Begun     time.Time // when it was stored; set only in the list of open sends
	// Event is the payload, as JSON, of the event that is stored with the send. "": there is none, as in what was read from
	// the store.
	Event     string
	EventName string
	// Remarks are in the event, too. Chat has the addresses of the chat, of which the first names it, and the second may be "". Both are set
	// like Event.
	Remarks Remarks
	Chat    [2]string
}

// Incoming is an event that WhatsApp delivered: a message, or what happened to one.
type Incoming struct {
	MessageID string // its sender has chosen it; a call's ID
	Chat      string // JID
	Sender    string // JID
	SenderAlt string // the sender's other address, where it is known: of phone number and LID
	Timestamp time.Time
	Event     string // message, message.edited, ...
	Kind      string // text, image, ...
	JSON      []byte // the event's payload
	Payload   []byte // the message as protobuf; nil: there is none
	// Provisional marks a notice that stands in for a message. The message itself replaces it, should that arrive.
	Provisional bool
}

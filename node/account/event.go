package account

import "time"

// Event is something that happened to an account, in the form that the event log stores and subscribers receive.
type Event struct {
	ID       string    // unique "evt_...", which receivers use to detect duplicates
	Sequence int64     // position in the account's log, starting at 1, with gaps; 0 for a transient event
	Name     string    // message, message.ack, session.status, ...
	At       time.Time // when it happened
	StoredAt time.Time // by the owner's clock; long after At for events that WhatsApp queued while the account was offline
	Node     string    // the account's owner at the time
	Epoch    string    // the owner's token, "generation.revision"
	Payload  []byte    // JSON
	Message  []byte    // protobuf; set only by message lookups
}

// IsTransient reports whether the event is broadcast without being stored.
func (e *Event) IsTransient() bool { return e.Sequence == 0 }

// Ack is the delivery state of a message that the account sent.
type Ack int8

// The delivery states, in the order in which a message reaches them.
const (
	AckError   Ack = -1 // rejected
	AckPending Ack = 0  // not yet acknowledged by WhatsApp
	AckServer  Ack = 1  // accepted by WhatsApp
	AckDevice  Ack = 2  // delivered to a recipient's device
	AckRead    Ack = 3  // read by a recipient
	AckPlayed  Ack = 4  // played by a recipient, or opened if it is a view-once message
)

// String returns the state's name in the API.
func (a Ack) String() string {
	if a < AckError || a > AckPlayed {
		return "UNKNOWN"
	}
	return [...]string{"ERROR", "PENDING", "SERVER", "DEVICE", "READ", "PLAYED"}[a+1]
}

// Receipt reports a new delivery state for messages that the account sent.
type Receipt struct {
	MessageIDs []string
	Own        string // the account's number, digits
	Chat       string // JID
	Phone      string // the other person's number, digits; empty for a group or if unknown
	LID        string // the other person's LID, as a JID; empty for a group or if unknown
	By         string // the receipt's author, a JID without a device; empty for WhatsApp's server
	Group      bool   // the chat has several recipients, whose receipts are counted
	Ack        Ack
	Code       int       // WhatsApp's error code; 0 if the message wasn't rejected
	Until      time.Time // the end of the limit on new chats that caused the rejection; zero if there is none
	At         time.Time
}

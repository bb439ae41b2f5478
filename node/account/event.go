package account

import "time"

// Event is one thing that happened to an account, as its log has it and as whoever waits for it gets it.
type Event struct {
	ID       string    // "evt_..." and unique: receivers know by it what they have already
	Sequence int64     // its number in the account's log, from 1 on, with gaps; 0: it passes, and is stored nowhere
	Name     string    // message, message.ack, session.status, ...
	At       time.Time // when it happened
	StoredAt time.Time // by the clock of the owner; what WhatsApp kept for an account that was offline happened long before
	Node     string    // that was the owner
	Epoch    string    // the owner's token, "generation.revision"
	Payload  []byte    // JSON
	Message  []byte    // as protobuf; set only by those who look a message up
}

// Passes reports whether the event is told once to whoever listens, and never stored.
func (e *Event) Passes() bool { return e.Sequence == 0 }

// Ack is how far a message has got that the account has sent.
type Ack int8

// The acks, in the order in which a message comes by them.
const (
	AckError   Ack = -1 // it was refused
	AckPending Ack = 0  // it is on its way to WhatsApp
	AckServer  Ack = 1  // WhatsApp has it
	AckDevice  Ack = 2  // a recipient's device has it
	AckRead    Ack = 3  // a recipient has read it
	AckPlayed  Ack = 4  // a recipient has listened to it, or has seen what was to be seen once
)

// String returns the name that callers know.
func (a Ack) String() string {
	if a < AckError || a > AckPlayed {
		return "UNKNOWN"
	}
	return [...]string{"ERROR", "PENDING", "SERVER", "DEVICE", "READ", "PLAYED"}[a+1]
}

// Receipt is the news that messages which the account has sent have got further.
type Receipt struct {
	MessageIDs []string
	Own        string // the account's number, digits
	Chat       string // JID
	Phone      string // of the chat's other person, digits; "": a group, or not known
	LID        string // likewise, a JID
	By         string // whose receipt it is, a JID without a device; "": WhatsApp's own
	Group      bool   // the chat has many recipients, who are counted
	Ack        Ack
	Code       int       // of WhatsApp's refusal; 0: none
	Until      time.Time // the end of the limit on new chats that caused the refusal; zero if there is none
	At         time.Time
}

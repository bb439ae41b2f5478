package account

import (
	"cmp"
	"time"

	"session-manager/node/codes"
)

// ErrIndexing means that a lookup needs events that haven't been indexed yet, which happens for a while after an upgrade.
var ErrIndexing = codes.Indexing.New("the account's older messages are still being indexed")

// Place orders an account's messages in time.
type Place struct {
	Position int64 // microseconds since 1970: when a live message was stored, or when an imported one was written
	Sequence int64 // the sequence number of the message's event, which breaks ties
}

// Compare returns a negative number if p is older than other, 0 if they are equal, and a positive number otherwise.
func (p Place) Compare(other Place) int {
	return cmp.Or(cmp.Compare(p.Position, other.Position), cmp.Compare(p.Sequence, other.Sequence))
}

// IndexedChat is what the index has for one address of a chat. A person may have one for the phone number and one for the LID.
type IndexedChat struct {
	Chat         string // a JID
	Name         string // a group's subject; "" if it is unknown
	Last         Place  // the newest message
	LastIncoming int64  // the position of the newest incoming message
	Read         int64  // the position up to which messages have been read

	// MissedCallAt is set if the entry describes the missed calls at the address instead of its messages. It is when the last one ended.
	MissedCallAt time.Time
}

// HasUnread reports whether the last incoming message under this address is unread.
func (c *IndexedChat) HasUnread() bool { return c.LastIncoming > c.Read }

// IndexedMessage is what the index has for one message.
type IndexedMessage struct {
	Place
	Chat string // the JID under which the message is indexed
	Size int    // of the event's payload, in bytes
	// Related lists the other events with the message's ID, in any chat, newest first: its possible edits, deletions and reactions, and
	// later messages that reuse the ID. A very long list lacks the oldest reactions.
	Related []RelatedEvent
}

// RelatedEvent is an entry of IndexedMessage.Related.
type RelatedEvent struct {
	Sequence int64
	Kind     int // equal for events of the same kind
	Size     int // of the event's payload, in bytes
}

package account

import (
	"fmt"
	"iter"
	"time"

	"session-manager/node/ownership"
)

// The types in this file pass between the store and the owner that works on an outbox. Their times are by the database's clock, so that
// all nodes agree on what is due.

// OutboxKeyPrefix and an item's ID form the idempotency key of its send. A caller's key can't contain a space.
const OutboxKeyPrefix = "outbox "

// AlbumItemKey returns the idempotency key of an album's item. It has spaces, so it can't collide with a caller's key.
func AlbumItemKey(albumID string, index int) string {
	return fmt.Sprintf("album %s %d", albumID, index)
}

// DueOutbox is an outbox that needs its owner now or soon.
type DueOutbox struct {
	Cliente ownership.Cliente
	Version int64         // changes whenever a caller changes the outbox
	Wait    time.Duration // the time until it is due; negative if it is overdue

	IsSuspended bool
}

// OutboxStatus summarizes the unfinished items of an account. A zero time means that there is no such item.
type OutboxStatus struct {
	Now          time.Time
	Version      int64     // as in DueOutbox; 0 if the account has never used its outbox
	PacedUntil   time.Time // no item may be sent before this time
	NextAttempt  time.Time // the earliest time after Now at which an item is scheduled or retried
	NextDeadline time.Time // the earliest time at which an item expires or is given up; it may have passed
	NextReport   time.Time // the earliest time at which an event about an item is due; it may have passed
	HasHeld      bool      // an item waits until the account may start chats again
	TopPriority  Priority
}

// DueItem is an outbox item with what is needed to send it.
type DueItem struct {
	OutboxItem
	Message  Message // its Uploads have no Content yet
	Phone    string  // the account's number at acceptance, formatted like Snapshot.Phone; empty if it never had one
	APIKey   string  // see OutboxRequest
	Attempts int     // earlier attempts that ended in a temporary error
}

// OutboxResult is what an owner has decided about an item.
type OutboxResult struct {
	ID    string
	State OutboxState // a final state, or empty if the item is postponed
	Error ErrorInfo

	// These fields describe a postponed item.
	RetryAt    time.Time
	WaitingFor WaitReason // never empty
	Attempts   int
	Held       bool // after RetryAt, the item still waits until the account may start chats again
}

// OutboxTurn is the outcome of one round of work on an outbox.
type OutboxTurn struct {
	Results    []OutboxResult
	PacedUntil time.Time
	// DueAt is when the outbox next needs its owner; zero means never. If the outbox no longer has Version, it is due now instead.
	DueAt   time.Time
	Version int64
	// Blocked means that items are due, but the account is offline. DueAt is ignored, so that the outbox shows for how long it is stuck.
	Blocked bool
}

// Uploads yields the files whose bytes came with the request, including the image of a link preview.
func (m *Message) Uploads() iter.Seq[*File] {
	return func(yield func(*File) bool) {
		for f := range m.Files() {
			if f.Size > 0 && !yield(f) {
				return
			}
		}
		if p := m.LinkPreview; p != nil && p.Image != nil && p.Image.Size > 0 {
			yield(p.Image)
		}
	}
}

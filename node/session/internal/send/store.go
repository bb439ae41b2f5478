package send

import (
	"context"
	"time"

	"session-manager/node/account"
)

// Store records the outcome of sends, and reads the earlier ones.
type Store interface {
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
	// Finish queues the acknowledgement of a stored send.
	Finish(key string, at time.Time)
	// Told queues that the caller of a send without its own key has received the answer.
	Told(key string)
	// Open returns the sends without a caller's key whose callers had no answer when Device read the account.
	Open() []account.Send
	// Receipt queues a receipt for messages that the account has sent. It doesn't block.
	Receipt(r account.Receipt)
	// Choices returns the choices that a sent message offers, nil if there are none. It asks the store only if the ID says that there may be
	// some.
	Choices(ctx context.Context, messageID string) (*account.Choices, error)
	// RecentMessages returns the messages of a chat, given by one or two addresses, that were stored within age, newest first.
	RecentMessages(ctx context.Context, age time.Duration, chat ...string) ([]account.Event, error)
}

// RatchetStore stores a send together with the Signal ratchets that it advances.
type RatchetStore interface {
	// Sending returns the context for whatsmeow's SendMessage. Before the frame leaves, the store saves the ratchets
	// that the message has advanced and, if reserve is set, s under its key. Call ended when whatsmeow has returned:
	// addresses are the Signal addresses whose ratchets were stored. If the key was already taken, stands is true and
	// the message has failed.
	Sending(ctx context.Context, s account.Send, reserve bool) (_ context.Context, ended func() (addresses []string, stands bool))
}

// MessageStore reads the earlier messages that a new one refers to.
type MessageStore interface {
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. Messages that were neither sent through
	// the API nor by one of these people, each a JID, are found among the latest events only.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one of these people.
	EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// Changes returns the edits and deletions after a sequence number that may refer to a message ID, newest first. It searches a bounded
	// part of the log.
	Changes(ctx context.Context, id string, after int64) ([]account.Event, error)
	// Acks returns the delivery state of messages that the account has sent. A message without any receipt is omitted.
	Acks(ctx context.Context, ids ...string) (map[string]account.Ack, error)
	// File returns the file that came with a message ID from one of these people, each a JID, or from anybody. The account's own message
	// wins, otherwise the oldest. ok is false if there is none.
	File(ctx context.Context, id string, people ...string) (f account.FileRecord, ok bool, err error)
}

// FailureReporter reports the store failures that whatsmeow doesn't pass on.
type FailureReporter interface {
	// OnFailure returns a context under which the store reports failures: it calls failed before it returns from a call
	// that it could not carry out. This includes the device's stores.
	OnFailure(ctx context.Context, failed func(error)) context.Context
}

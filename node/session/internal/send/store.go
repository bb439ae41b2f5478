package send

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// Store records the outcome of sends, and reads the earlier ones.
type Store interface {
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
	// MarkAcked queues the acknowledgement of a stored send.
	MarkAcked(key string, at time.Time)
	// RecordReceipt queues a receipt for messages that the account has sent. It doesn't block.
	RecordReceipt(r account.Receipt)
	// WaitForReceipts returns nil once the queued receipts are stored.
	WaitForReceipts(ctx context.Context) error
	// Question returns the open question in a chat, which may have several addresses, or the zero Question. It reads only from memory.
	Question(chat ...string) account.Question
	// PutQuestion makes q the open question in a chat.
	PutQuestion(ctx context.Context, chat string, q account.Question) error
	// Choices returns the choices that a sent message offers, or nil. It queries the database only if the ID marks the
	// message as annotated.
	Choices(ctx context.Context, messageID string) (*account.Choices, error)
	// RecentMessages returns the messages of a chat, given by one or two addresses, that were stored within age, newest first.
	RecentMessages(ctx context.Context, age time.Duration, chat ...string) ([]account.Event, error)
}

// RatchetStore stores a send together with the Signal ratchets that it advances.
type RatchetStore interface {
	// BeginSend returns the context for whatsmeow's SendMessage. Before the frame is transmitted, the store saves the
	// ratchets that the message has advanced and, if reserve is set, s under its key. Call finish after whatsmeow has
	// returned: addresses are the Signal addresses whose ratchets were stored. If the key was already taken, duplicate
	// is true and the message was not sent.
	BeginSend(ctx context.Context, s account.Send, reserve bool) (_ context.Context, finish func() (addresses []string, duplicate bool))
}

// MessageStore reads the earlier messages that a new one refers to.
type MessageStore interface {
	ChangeStore
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. people are the JIDs of likely
	// senders. It fails with ErrIndexing if it finds nothing while older events are being indexed.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one of these people.
	EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// File returns the file of the message with an ID from one of these people, each a JID, or from any sender. The
	// account's own message wins, otherwise the oldest. ok is false if there is none.
	File(ctx context.Context, id string, people ...string) (f account.FileRecord, ok bool, err error)
}

// ChangeStore reads what has happened to a stored message.
type ChangeStore interface {
	// Changes returns the edits and deletions that may refer to a message ID, newest first. It fails with ErrIndexing if events after a
	// sequence number are still being indexed.
	Changes(ctx context.Context, id string, after int64) ([]account.Event, error)
	// Acks returns the delivery state of messages that the account has sent. A message without any receipt is omitted.
	Acks(ctx context.Context, ids ...string) (map[string]account.Ack, error)
}

// FailureReporter reports the store failures that whatsmeow doesn't pass on.
type FailureReporter interface {
	// OnFailure returns a context under which the store reports failures: it calls failed before it returns from a call
	// that it couldn't complete. This includes the device's stores.
	OnFailure(ctx context.Context, failed func(error)) context.Context
}

// StorageLimit limits what the account stores in the database.
type StorageLimit interface {
	// CheckStorage returns ErrStorageFull if the account may send no new messages.
	CheckStorage(ctx context.Context) error
	// AwaitsReply reports whether a full account may still send to a chat.
	AwaitsReply(ctx context.Context, chat address.Chat) (bool, error)
}

package session

import (
	"context"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
)

// Store is the stored state of a session's account. Each field has the methods that one part of the session needs, and all must be set.
// If another node has taken over, a write fails and ends the ownership. The errors are those of package account.
type Store struct {
	Fence       FenceStore
	Device      DeviceStore
	State       StateStore
	Settings    SettingsStore
	Events      EventStore
	ChatLimits  ChatLimitStore
	Forms       FormStore
	Timers      TimerStore
	Files       FileStore
	Messages    MessageStore
	Sends       SendStore
	Ratchets    RatchetStore
	Groups      GroupStore
	AddressBook AddressBookStore
	Purge       PurgeStore
	Incoming    IncomingStore
	Calls       CallStore
	History     HistoryStore
}

// FenceStore reports whether the store accepts this owner's writes.
type FenceStore interface {
	// OnFailure returns a context under which the store reports failures: it calls failed before it returns from a call
	// that it could not carry out. This includes the device's stores.
	OnFailure(ctx context.Context, failed func(error)) context.Context
	// Answers returns nil if the store accepts writes and has room, else ErrStoreUnavailable.
	Answers(ctx context.Context) error
	// Returned returns a channel that is closed when the store accepts writes again after a failure that any account or
	// the node has noticed. Call it before Answers or Device, so as not to miss that.
	Returned() <-chan struct{}
	// Quiesce waits for writes in progress. Call it after the ownership has ended.
	Quiesce()
}

// DeviceStore loads and deletes the linked device, and returns what was read along with it.
type DeviceStore interface {
	// Device returns the stored device, or a new one to pair. It fails with a *RestError if the account must rest after
	// a crash, a *RestrictedError if WhatsApp has restricted it, a *StoppedError or ErrDeleted if an operator has
	// stopped or deleted it, ErrCorrupt, or ErrStoreUnavailable.
	Device(ctx context.Context) (*wastore.Device, error)
	// Unproven reports whether the device that Device found is linked but has no known login.
	Unproven() bool
	// SharedUntil returns until when the gateway that the account came from may still have its credentials, as of the last call of
	// Device. The zero time means that none has.
	SharedUntil() time.Time
	// Last returns the previous session's last snapshot, as of Device, if no device is linked. It holds no secrets.
	Last() account.Snapshot
	// LastStatus returns the state in the last stored session.status, as of Device; "" if there is none.
	LastStatus() account.State
	// Leave sets whether Device returns the device of a stopped account, which must connect once more to log out.
	Leave(leaving bool)
	// Forget deletes the stored device with its keys. A non-zero restriction is stored in the same transaction.
	Forget(ctx context.Context, why account.Restriction) error
}

// StateStore stores the session's state and the state that an operator wants.
type StateStore interface {
	// Desire stores the state that an operator wants, which binds the next owners too.
	Desire(ctx context.Context, want account.Desired) error
	// Lift deletes the stored restriction, so that the account can be paired again.
	Lift(ctx context.Context) error
	// EndRest ends the account's rest after a crash early.
	EndRest(ctx context.Context) error
	// Tell queues the session's snapshot for the store. It doesn't block.
	Tell(now account.Snapshot)
	// Written returns when the last snapshot is stored, or ctx has ended.
	Written(ctx context.Context)
}

// SettingsStore reads the account's settings.
type SettingsStore interface {
	// Settings returns the account's settings, as of Device or ReadSettings.
	Settings() account.Settings
	// ReadSettings reads the settings from the store.
	ReadSettings(ctx context.Context) (account.Settings, error)
}

// EventStore publishes events that don't belong to a message.
type EventStore interface {
	// Put stores an event that doesn't belong to a message. Its errors are those of PutIncoming.
	Put(ctx context.Context, event string, at time.Time, payload []byte) error
	// Announce publishes an event to clients that are connected now. It doesn't store the event, and doesn't block.
	Announce(event string, payload []byte)
}

// ChatLimitStore stores WhatsApp's limits on the account's new chats.
type ChatLimitStore interface {
	// ChatLimits reads the limits that WhatsApp has put on the new chats of the linked account.
	ChatLimits(ctx context.Context) (account.ChatLimits, error)
	// PutChatLimit stores the end of such a limit. The zero time lifts it.
	PutChatLimit(ctx context.Context, kind account.ChatLimit, until time.Time) error
}

// FormStore stores the national form under which WhatsApp knows a phone number.
type FormStore interface {
	// KnownForm returns the other national form under which WhatsApp knows a number, "" if none is stored or it has
	// expired.
	KnownForm(ctx context.Context, asked string) (string, error)
	// PutForm stores such a form for all accounts. An empty known deletes it.
	PutForm(ctx context.Context, asked, known string) error
}

// TimerStore stores the disappearing-message timers of chats.
type TimerStore interface {
	// Timer returns the disappearing-message timer of a chat, which may have several addresses; the zero Timer if none
	// is known. It reads memory only.
	Timer(chat ...string) account.Timer
	// PutTimer stores the timer of a chat, unless a later one is stored. Its errors are those of PutIncoming.
	PutTimer(ctx context.Context, chat string, t account.Timer) error
}

// FileStore stores where the files of messages are.
type FileStore interface {
	// PutFile stores where the file of a message is, or where it is now. Its errors are those of PutIncoming.
	PutFile(ctx context.Context, f account.FileRecord) error
	// File returns the file that came with a message ID from one of these people, each a JID, or from anybody. The account's own message
	// wins, otherwise the oldest. ok is false if there is none.
	File(ctx context.Context, id string, people ...string) (f account.FileRecord, ok bool, err error)
	// FileOf returns the message whose file a media ID means, or ErrNoFile.
	FileOf(ctx context.Context, m cloudapi.MediaID) (account.FileOf, error)
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. Messages that were neither sent through
	// the API nor by one of these people, each a JID, are found among the latest events only.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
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

// SendStore records the outcome of sends, and reads the earlier ones.
type SendStore interface {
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

// GroupStore stores the group requests that callers may retry under a key.
type GroupStore interface {
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
	// PutRequest stores a request that isn't a message as a send, before WhatsApp is asked for it. A send that stands under its key stays.
	PutRequest(ctx context.Context, s account.Send) error
	// PutResult stores what such a request has made, in place of Send.MessageID. Finish says that all of it is done.
	PutResult(ctx context.Context, key, result string) error
	// Finish queues the acknowledgement of a stored send.
	Finish(key string, at time.Time)
}

// AddressBookStore reads the contacts that the account's phone has shared.
type AddressBookStore interface {
	// HasAddressBook reports whether there are contacts with a name from the phone's address book.
	HasAddressBook(ctx context.Context) (bool, error)
}

// PurgeStore deletes a person's data.
type PurgeStore interface {
	// ForgetPerson deletes what is stored of a person, who has one of these JIDs: the first one that WhatsApp knows. It calls file with
	// each deleted message or part of one that may have a file, as protobuf.
	ForgetPerson(ctx context.Context, names []string, file func(message []byte)) error
}

// IncomingStore stores incoming messages and receipts, and reads the messages that they refer to.
type IncomingStore interface {
	// PutIncoming stores an incoming event. Duplicates are ignored. It fails with ErrValueRefused or
	// ErrStoreUnavailable.
	PutIncoming(ctx context.Context, in account.Incoming) error
	// Receipt queues a receipt for messages that the account has sent. It doesn't block.
	Receipt(r account.Receipt)
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. Messages that were neither sent through
	// the API nor by one of these people, each a JID, are found among the latest events only.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one of these people.
	EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// Question returns the question that is the account's last message in a chat, which may have several addresses; the zero Question if
	// there is none. It reads memory only.
	Question(chat ...string) account.Question
	// EndQuestion stores that the account has written in a chat without asking anything. Its errors are those of PutIncoming.
	EndQuestion(ctx context.Context, chat ...string) error
	// Choices returns the choices that a sent message offers, nil if there are none. It asks the store only if the ID says that there may be
	// some.
	Choices(ctx context.Context, messageID string) (*account.Choices, error)
}

// CallStore stores incoming calls.
type CallStore interface {
	// PutIncoming stores an incoming event. Duplicates are ignored. It fails with ErrValueRefused or
	// ErrStoreUnavailable.
	PutIncoming(ctx context.Context, in account.Incoming) error
	// RingingCall returns the payload of a stored call.received, or ErrNoCall if there is none, or the call has ended.
	RingingCall(ctx context.Context, id string) ([]byte, error)
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
}

// HistoryStore stores the announcements of history chunks, and the names that the chunks contain.
type HistoryStore interface {
	// PutPiece stores the announcement of a piece of history. Duplicates are ignored.
	PutPiece(ctx context.Context, p account.Piece) error
	// HasPieces reports whether Device found such announcements.
	HasPieces() bool
	// NextPiece returns the first announcement after a key, and its own key. Both are nil if there is none.
	NextPiece(ctx context.Context, after []byte) (key, announcement []byte, err error)
	// TookPiece deletes the announcement with that key.
	TookPiece(ctx context.Context, key []byte) error
	// PutNames stores the names that people have chosen for themselves.
	PutNames(ctx context.Context, names map[types.JID]string) error
}

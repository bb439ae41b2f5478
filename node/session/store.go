package session

import (
	"context"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/botpause"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/newchat"
	"session-manager/node/session/internal/optout"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
	"session-manager/node/session/internal/stories"
)

// Store gives a session access to its account's stored state. Each field has the methods that one part of the session
// needs, and all must be set. If another node has taken over, a write fails and ends the ownership. The errors are
// those of package account.
type Store struct {
	Fence       FenceStore
	Device      DeviceStore
	State       StateStore
	Settings    SettingsStore
	Events      EventStore
	ChatLimits  chatlimit.Store
	NewChats    newchat.Store
	OptOuts     optout.Store
	BotPauses   botpause.Store
	Forms       resolve.FormStore
	Timers      resolve.TimerStore
	Files       media.Store
	Messages    send.MessageStore
	Sends       send.Store
	Ratchets    send.RatchetStore
	Storage     StorageLimit
	Requests    keyed.Store
	Outbox      groups.Outbox
	Stories     stories.Store
	AddressBook appsync.AddressBookStore
	Collections appsync.Store
	Purge       contacts.PurgeStore
	Incoming    receive.Store
	Calls       receive.CallStore
	History     history.Store
	HistoryLog  history.LogStore
	Chats       ChatStore

	Restore ownership.Restore // as of the start of the session; may be zero
}

// ChatStore stores what the list of chats shows apart from messages: how far the account has read, and the subjects of groups.
type ChatStore interface {
	send.ReadStore
	receive.ReadStore
	history.ChatStore
	resolve.SubjectStore
	// MarkAllRead marks the messages of all chats as read.
	MarkAllRead(ctx context.Context) error
}

// FenceStore reports whether the store accepts this owner's writes.
type FenceStore interface {
	// OnFailure returns a context under which the store calls failed before it returns from any call that it could not
	// complete. This includes the device's stores.
	OnFailure(ctx context.Context, failed func(error)) context.Context
	// CheckWritable returns nil if the store accepts writes and has free space, and ErrStoreUnavailable otherwise.
	CheckWritable(ctx context.Context) error
	// Recovered returns a channel that is closed when the store accepts writes again after a failure that any account
	// or the node has noticed. Call it before CheckWritable or Device, so that a recovery can't be missed.
	Recovered() <-chan struct{}
	// Quiesce waits for writes in progress. Call it after the ownership has ended.
	Quiesce()
}

// DeviceStore loads and deletes the linked device, and returns the data that was read along with it.
type DeviceStore interface {
	// Device returns the stored device, or a new one to pair. It fails with a *QuarantinedError if the account is
	// quarantined after a crash, a *RestrictedError if WhatsApp has restricted it, a *StoppedError or ErrDeleted if an
	// operator has stopped or deleted it, ErrCorrupt, or ErrStoreUnavailable.
	Device(ctx context.Context) (*wastore.Device, error)
	// NeverLoggedIn reports whether the device that Device returned is linked but isn't known to have logged in.
	NeverLoggedIn() bool
	// SharedUntil returns the time until which the gateway that the account was imported from may still use its
	// credentials, as of the last call to Device. It is zero only if the device wasn't imported.
	SharedUntil() time.Time
	// LastSnapshot returns the previous session's last snapshot if no device is linked, as of the last call to Device. It
	// contains no secrets.
	LastSnapshot() account.Snapshot
	// LastStatus returns the state in the last stored session.status event, or "" if there is none, as of the last call
	// to Device.
	LastStatus() account.State
	// SetLoggingOut sets whether Device returns the device of a stopped account, which must connect once more to log out.
	SetLoggingOut(loggingOut bool)
	// Unlink deletes the stored device with its keys. A non-zero restriction is stored in the same transaction.
	Unlink(ctx context.Context, restriction account.Restriction) error
}

// StateStore stores the session's state and the state that an operator wants.
type StateStore interface {
	// SetDesired stores the state that an operator wants, which also binds later owners.
	SetDesired(ctx context.Context, want account.Desired) error
	// LiftRestriction deletes the stored restriction, so that the account can be paired again.
	LiftRestriction(ctx context.Context) error
	// EndQuarantine ends the account's quarantine early.
	EndQuarantine(ctx context.Context) error
	// SaveSnapshot queues the session's snapshot for storage. It doesn't block.
	SaveSnapshot(snapshot account.Snapshot)
	// FlushSnapshots waits until the last snapshot is stored, or until ctx ends.
	FlushSnapshots(ctx context.Context)
}

// SettingsStore reads the account's settings.
type SettingsStore interface {
	// Settings returns the account's settings as of the last call to Device or ReadSettings.
	Settings() account.Settings
	// ReadSettings reads the settings from the store.
	ReadSettings(ctx context.Context) (account.Settings, error)
}

// EventStore publishes events that don't belong to a message.
type EventStore interface {
	optout.EventStore
	// Announce broadcasts an event to connected clients. It doesn't store the event, and doesn't block.
	Announce(event string, payload []byte)
}

// StorageLimit limits what the account stores in the database.
type StorageLimit interface {
	send.StorageLimit
	history.StorageLimit
}

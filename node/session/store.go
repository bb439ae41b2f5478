package session

import (
	"context"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/groups"
	"session-manager/node/session/internal/history"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/receive"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// Store is the stored state of a session's account. Each field has the methods that one part of the session needs, and all must be set.
// If another node has taken over, a write fails and ends the ownership. The errors are those of package account.
type Store struct {
	Fence       FenceStore
	Device      DeviceStore
	State       StateStore
	Settings    SettingsStore
	Events      EventStore
	ChatLimits  chatlimit.Store
	Forms       resolve.FormStore
	Timers      resolve.TimerStore
	Files       media.Store
	Messages    send.MessageStore
	Sends       send.Store
	Ratchets    send.RatchetStore
	Groups      groups.Store
	AddressBook contacts.AddressBookStore
	Purge       contacts.PurgeStore
	Incoming    receive.Store
	Calls       receive.CallStore
	History     history.Store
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

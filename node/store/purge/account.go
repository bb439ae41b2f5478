package purge

import (
	"sync/atomic"
	"time"

	"session-manager/node/store/device"
	"session-manager/node/store/erased"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/optouts"
	"session-manager/node/store/outbox"
	"session-manager/node/store/settings"
)

// Account deletes parts of one account on behalf of its owner: its device, or what it has stored about a person.
type Account struct {
	guard  *fence.Guard
	eraser *Eraser
	parts  Parts

	caughtUp atomic.Pointer[time.Time] // see CaughtUp; nil until its first call
}

// Parts are the other parts of the ownership that a deletion involves.
type Parts struct {
	Log       *eventlog.Log
	Container *device.Container
	Timers    *device.Timers
	Settings  *settings.Cache
	Outbox    *outbox.Queue
	OptOuts   *optouts.List
	Marks     *erased.Marks
	Devices   *device.Store
}

// NewAccount returns the Account for guard's ownership.
func NewAccount(guard *fence.Guard, eraser *Eraser, parts Parts) *Account {
	return &Account{guard: guard, eraser: eraser, parts: parts}
}

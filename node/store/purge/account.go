package purge

import (
	"session-manager/node/store/device"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// Account deletes parts of one account on behalf of its owner: its device, or what it has stored about a person.
type Account struct {
	guard     *fence.Guard
	eraser    *Eraser
	log       *eventlog.Log
	container *device.Container
	settings  *settings.Cache
}

// NewAccount returns the Account for guard's ownership.
func NewAccount(guard *fence.Guard, eraser *Eraser, log *eventlog.Log, container *device.Container, set *settings.Cache) *Account {
	return &Account{guard: guard, eraser: eraser, log: log, container: container, settings: set}
}

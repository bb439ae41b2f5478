package store

import (
	"session-manager/node/ownership"
	"session-manager/node/store/admin"
	"session-manager/node/store/botpauses"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/device"
	"session-manager/node/store/erased"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/fence"
	"session-manager/node/store/newchats"
	"session-manager/node/store/optouts"
	"session-manager/node/store/outbox"
	"session-manager/node/store/purge"
	"session-manager/node/store/settings"
	"session-manager/node/store/stories"
)

// Account holds the parts of one account's state under one ownership. They share Guard: if the fence holds another token,
// every write ends the ownership and returns ownership.ErrFenced.
type Account struct {
	Guard *fence.Guard

	NumberForms *contacts.NumberForms
	Settings    *settings.Cache

	Log       *eventlog.Log
	Messages  *eventlog.MessageReader
	Files     *eventlog.Files
	Sends     *eventlog.Sends
	Questions *eventlog.Questions
	Chats     *chatindex.Writer

	Container   *device.Container
	Inbox       *device.Inbox
	History     *device.History
	Timers      *device.Timers
	Collections *device.Collections

	Outbox   *outbox.Queue
	OptOuts  *optouts.List
	NewChats *newchats.Counter
	Stories  *stories.Recipients

	BotPauses *botpauses.List

	Purge *purge.Account

	Reporter     *admin.Reporter
	Restrictions *admin.Restrictions
}

// Account returns the state of the account that hold owns. listener receives its events and may be nil.
func (s *Store) Account(hold *ownership.Hold, listener eventlog.Listener) *Account {
	guard := fence.NewGuard(s.DB, s.Probe, s.Keyring, hold)
	marks := erased.NewMarks(guard)
	a := &Account{
		Guard:        guard,
		NumberForms:  contacts.NewNumberForms(guard),
		Settings:     settings.NewCache(guard),
		Log:          eventlog.NewLog(guard, s.Events, marks, listener),
		Messages:     eventlog.NewMessageReader(guard, s.Events),
		Files:        eventlog.NewFiles(guard, s.Events, marks),
		Sends:        eventlog.NewSends(guard, s.Events),
		Questions:    eventlog.NewQuestions(guard),
		Chats:        chatindex.NewWriter(guard, s.Index),
		Timers:       device.NewTimers(guard, marks),
		Outbox:       outbox.NewQueue(guard),
		NewChats:     newchats.NewCounter(guard, s.Contacts),
		Stories:      stories.NewRecipients(guard),
		Reporter:     admin.NewReporter(guard, s.Accounts),
		Restrictions: admin.NewRestrictions(guard),
	}
	a.Container = device.NewContainer(guard, s.Devices, device.Parts{
		Log: a.Log, Sends: a.Sends, Questions: a.Questions, Timers: a.Timers, Settings: a.Settings, Chats: a.Chats, Marks: marks,
	})
	a.Inbox, a.History, a.Collections = a.Container.Inbox(), a.Container.History(), a.Container.Collections()
	a.OptOuts = optouts.NewList(guard, s.OptOuts, a.Settings)
	a.BotPauses = botpauses.NewList(guard, s.BotPauses, a.Settings)
	a.Purge = purge.NewAccount(guard, s.Eraser, purge.Parts{
		Log: a.Log, Container: a.Container, Timers: a.Timers, Settings: a.Settings, Outbox: a.Outbox, OptOuts: a.OptOuts,
		Marks: marks, Devices: s.Devices,
	})
	a.Inbox.OnErased = a.Purge.EraseTraces
	return a
}

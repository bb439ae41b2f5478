package app

import (
	"session-manager/node/session"
	"session-manager/node/store"
	"session-manager/node/store/admin"
	"session-manager/node/store/device"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/purge"
	"session-manager/node/store/usage"
)

// sessionStore connects each part of a session to the parts of the store that serve it.
func sessionStore(shared *store.Store, a *store.Account, meter *usage.Meter) session.Store {
	messages := &struct {
		*eventlog.MessageReader
		*eventlog.Files
		*eventlog.Sends
		*eventlog.Questions
		*eventlog.Log
		*device.Inbox
		*device.History
	}{a.Messages, a.Files, a.Sends, a.Questions, a.Log, a.Inbox, a.History}
	lifecycle := &struct {
		*device.Container
		*purge.Account
		*admin.Reporter
		*admin.Restrictions
	}{a.Container, a.Purge, a.Reporter, a.Restrictions}
	return session.Store{
		Fence:       a.Guard,
		Device:      lifecycle,
		State:       lifecycle,
		Settings:    a.Settings,
		Events:      a.Log,
		ChatLimits:  a.Restrictions,
		NewChats:    a.NewChats,
		OptOuts:     a.OptOuts,
		BotPauses:   a.BotPauses,
		Forms:       a.NumberForms,
		Timers:      a.Timers,
		Files:       messages,
		Messages:    messages,
		Sends:       messages,
		Ratchets:    a.Container,
		Storage:     meter,
		Requests:    a.Sends,
		Outbox:      shared.Outbox,
		Stories:     a.Stories,
		AddressBook: a.History,
		Collections: a.Collections,
		Purge:       a.Purge,
		Incoming:    messages,
		Calls:       messages,
		HistoryLog:  a.Messages,
		History:     a.History,
		Chats:       a.Chats,
	}
}

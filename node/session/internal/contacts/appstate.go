package contacts

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/types/events"
)

// What the account's phone shares with its linked devices ("app state"), such as its address book. whatsmeow fetches the changes of a
// collection when WhatsApp announces them, and stores them.

// SyncDelay is between a login and the fetch of the address book's changes, once or up to twice: sends come first, and after a
// failover many accounts log in at once.
const SyncDelay = 15 * time.Second

// ScheduleSync fetches the changes of the account's address book some time after a login. An announcement is acknowledged before its
// changes are fetched, so if an owner died in between, or the connection broke, nobody would fetch them until the next change. It does not
// wait.
func (s *Service) ScheduleSync(link context.Context, client *whatsmeow.Client) {
	pause := s.syncDelay
	time.AfterFunc(pause+rand.N(pause+1), func() {
		if link.Err() == nil {
			s.conn.Node.Work.Go(func() { s.fetchMissedContacts(link, client) })
		}
	})
}

func (s *Service) fetchMissedContacts(link context.Context, client *whatsmeow.Client) {
	// whatsmeow stores how far it has read before it stores the names, so an owner that died in between has left none. A read for link that
	// fails ends the connection, and the account is to stay connected while the store is away.
	has, err := s.addressBook.HasAddressBook(s.conn.Context())
	if err != nil {
		s.ScheduleSync(link, client) // later
		return
	}
	// Without a key the account was just paired. Its phone will send one, and whatsmeow then fetches all collections.
	if key, err := client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(link); err == nil && key != nil {
		s.fetchAppState(link, client, appstate.WAPatchCriticalUnblockLow, !has)
	}
}

// RepairAppState fetches a collection anew if its changes don't fit what is stored of it, as after the death of an owner that has stored
// half of them. It does not wait.
func (s *Service) RepairAppState(link context.Context, client *whatsmeow.Client, e *events.AppStateSyncError) {
	if e.FullSync { // it would fail again
		return
	}
	s.conn.Node.Work.Go(func() { s.fetchAppState(link, client, e.Name, true) })
}

// fetchAppState fetches the changes of a collection, or all of it.
func (s *Service) fetchAppState(link context.Context, client *whatsmeow.Client, name appstate.WAPatchName, whole bool) {
	err := s.conn.SafeCall(func() error { return client.FetchAppState(link, name, whole, false) })
	if err != nil && link.Err() == nil && !errors.Is(err, appstate.ErrKeyNotFound) { // whatsmeow asks the phone for the key
		s.conn.Log.Warn("what the phone shares was not fetched, and may be outdated until its next change",
			"collection", string(name), "err", err)
	}
}

package session

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
)

// What the account's phone shares with its linked devices ("app state"), such as its address book. whatsmeow fetches the changes of a
// collection when WhatsApp announces them, and stores them.

// contactsPause is between a login and the fetch of the address book's changes, once or up to twice: sends come first, and after a
// failover many accounts log in at once.
const contactsPause = 15 * time.Second

// fetchContacts fetches the changes of the account's address book some time after a login. An announcement is acknowledged before its
// changes are fetched, so if an owner died in between, or the connection broke, nobody would fetch them until the next change. It does not
// wait.
func (s *Session) fetchContacts(link context.Context, client *whatsmeow.Client) {
	pause := s.engine.contactsPause
	time.AfterFunc(pause+rand.N(pause+1), func() {
		if link.Err() == nil {
			s.engine.work.Go(func() { s.fetchMissedContacts(link, client) })
		}
	})
}

func (s *Session) fetchMissedContacts(link context.Context, client *whatsmeow.Client) {
	// whatsmeow stores how far it has read before it stores the names, so an owner that died in between has left none. A read for link that
	// fails ends the connection, and the account is to stay connected while the store is away.
	has, err := s.stores.AddressBook.HasAddressBook(s.ctx)
	if err != nil {
		s.fetchContacts(link, client) // later
		return
	}
	// Without a key the account was just paired. Its phone will send one, and whatsmeow then fetches all collections.
	if key, err := client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(link); err == nil && key != nil {
		s.fetchAppState(link, client, appstate.WAPatchCriticalUnblockLow, !has)
	}
}

// repairAppState fetches a collection anew if its changes don't fit what is stored of it, as after the death of an owner that has stored
// half of them. It does not wait.
func (s *Session) repairAppState(link context.Context, client *whatsmeow.Client, e *events.AppStateSyncError) {
	if e.FullSync { // it would fail again
		return
	}
	s.engine.work.Go(func() { s.fetchAppState(link, client, e.Name, true) })
}

// fetchAppState fetches the changes of a collection, or all of it.
func (s *Session) fetchAppState(link context.Context, client *whatsmeow.Client, name appstate.WAPatchName, whole bool) {
	err := s.onBehalf(func() error { return client.FetchAppState(link, name, whole, false) })
	if err != nil && link.Err() == nil && !errors.Is(err, appstate.ErrKeyNotFound) { // whatsmeow asks the phone for the key
		s.log.Warn("what the phone shares was not fetched, and may be outdated until its next change", "collection", string(name), "err", err)
	}
}

// latestNames stores the last name of each contact. A collection that is fetched as a whole is an old snapshot and later changes, and
// whatsmeow's store would keep the first name of a contact that is in both.
type latestNames struct{ wastore.ContactStore }

// PutAllContactNames stores the names of an address book.
func (n latestNames) PutAllContactNames(ctx context.Context, contacts []wastore.ContactEntry) error {
	slices.Reverse(contacts)
	seen := make(map[types.JID]bool, len(contacts))
	return n.ContactStore.PutAllContactNames(ctx, slices.DeleteFunc(contacts, func(c wastore.ContactEntry) bool {
		isOlder := seen[c.JID]
		seen[c.JID] = true
		return isOlder
	}))
}

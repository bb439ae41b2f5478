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

// App state is the data that the account's phone shares with its linked devices, such as the address book. whatsmeow
// fetches and stores the changes of a collection when WhatsApp announces them.

// SyncDelay is the time between a login and the fetch of the address book's changes. Up to 100% random jitter is added.
// Sends take priority, and many accounts log in at once after a failover.
const SyncDelay = 15 * time.Second

// ScheduleSync fetches the changes of the address book some time after a login. An announcement is acknowledged before
// its changes are fetched, so after a crash or a disconnect in between they would be missing until the next change.
// ScheduleSync doesn't block.
func (s *Service) ScheduleSync(connCtx context.Context, client *whatsmeow.Client) {
	delay := s.syncDelay
	time.AfterFunc(delay+rand.N(delay+1), func() {
		if connCtx.Err() == nil {
			s.conn.Node.Work.Go(func() { s.fetchMissedContacts(connCtx, client) })
		}
	})
}

func (s *Service) fetchMissedContacts(connCtx context.Context, client *whatsmeow.Client) {
	// whatsmeow stores its position before it stores the names, so a crash in between leaves no names. This read uses
	// the session's context, because a failed read under connCtx would end the connection, which should survive an
	// outage of the store.
	hasNames, err := s.addressBook.HasAddressBook(s.conn.Context())
	if err != nil {
		s.ScheduleSync(connCtx, client) // retry later
		return
	}
	// Without a key the account was just paired. Its phone will send one, and whatsmeow then fetches all collections.
	if key, err := client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(connCtx); err == nil && key != nil {
		s.fetchAppState(connCtx, client, appstate.WAPatchCriticalUnblockLow, !hasNames)
	}
}

// RepairAppState fetches a whole collection again if its changes don't match the stored state, for example after an
// owner crashed halfway through storing them. It doesn't block.
func (s *Service) RepairAppState(connCtx context.Context, client *whatsmeow.Client, e *events.AppStateSyncError) {
	if e.FullSync { // it would fail again
		return
	}
	s.conn.Node.Work.Go(func() { s.fetchAppState(connCtx, client, e.Name, true) })
}

// fetchAppState fetches the changes of a collection, or all of it if fullSync is set.
func (s *Service) fetchAppState(connCtx context.Context, client *whatsmeow.Client, name appstate.WAPatchName, fullSync bool) {
	err := s.conn.SafeCall(func() error { return client.FetchAppState(connCtx, name, fullSync, false) })
	if err != nil && connCtx.Err() == nil && !errors.Is(err, appstate.ErrKeyNotFound) { // whatsmeow asks the phone for the key
		s.conn.Log.Warn("fetching app state failed; it may be stale until the next change",
			"collection", string(name), "err", err)
	}
}

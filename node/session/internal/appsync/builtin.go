package appsync

import (
	"context"
	"errors"
	"math/rand/v2"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// This file keeps whatsmeow's built-in copy of the collections current. whatsmeow takes the address book and the account's name from it.

// SyncDelay is the time between a login and the fetch of missed changes. Up to 100% random jitter is added. Sends take priority, and many
// accounts log in at once after a failover.
const SyncDelay = 15 * time.Second

// ScheduleSync fetches the changes of the address book and of the followed collections some time after a login. An announcement is
// acknowledged before its changes are fetched, so after a crash or a disconnect in between they would be missing until the next change.
// ScheduleSync doesn't block.
func (s *Syncer) ScheduleSync(connCtx context.Context, client *whatsmeow.Client) {
	delay := s.cfg.SyncDelay
	time.AfterFunc(delay+rand.N(delay+1), func() {
		if connCtx.Err() == nil {
			s.conn.Node.Work.Go(func() { s.fetchMissed(connCtx, client) })
		}
	})
}

func (s *Syncer) fetchMissed(connCtx context.Context, client *whatsmeow.Client) {
	// whatsmeow stores its position before it stores the names, so a crash in between leaves no names. This read uses the session's
	// context, because a failed read under connCtx would end the connection, which should survive an outage of the store.
	hasNames, err := s.cfg.AddressBook.HasAddressBook(s.conn.Context())
	if err != nil {
		s.ScheduleSync(connCtx, client) // retry later
		return
	}
	// Without a key the account was just paired. Its phone will send one, and all collections are fetched then.
	if key, err := client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(connCtx); err == nil && key != nil {
		s.refresh(allCollections, allCollections&^setOf(appstate.WAPatchCriticalUnblockLow))
		s.fetchBuiltin(connCtx, client, appstate.WAPatchCriticalUnblockLow, !hasNames)
	}
}

// RepairBuiltin makes whatsmeow fetch a whole collection again if its changes don't match whatsmeow's copy. It doesn't block.
func (s *Syncer) RepairBuiltin(connCtx context.Context, client *whatsmeow.Client, e *events.AppStateSyncError) {
	if e.FullSync { // it would fail again
		return
	}
	s.conn.Node.Work.Go(func() { s.fetchBuiltin(connCtx, client, e.Name, true) })
}

// builtinWait is how long an operation waits for whatsmeow's fetch, which then continues in the background.
const builtinWait = 5 * time.Second

// awaitBuiltin makes whatsmeow fetch a collection if its copy is behind the Syncer's. It waits for a limited time, because whatsmeow's lock
// ignores contexts.
func (s *Syncer) awaitBuiltin(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName) {
	connCtx, done := s.conn.Current().ConnCtx, make(chan struct{})
	s.conn.Node.Work.Go(func() {
		defer close(done)
		own, _, ownErr := s.cfg.Store.Collection(s.conn.Context(), string(name))
		version, _, err := client.Store.AppState.GetAppStateVersion(s.conn.Context(), string(name))
		if ownErr == nil && err == nil && version < own.Version {
			s.fetchBuiltin(connCtx, client, name, false)
		}
	})
	timer := time.NewTimer(builtinWait)
	defer timer.Stop()
	select {
	case <-done:
	case <-timer.C:
	case <-ctx.Done():
	}
}

// fetchBuiltin makes whatsmeow fetch the changes of a collection, or all of it if fullSync is set.
func (s *Syncer) fetchBuiltin(connCtx context.Context, client *whatsmeow.Client, name appstate.WAPatchName, fullSync bool) {
	err := s.conn.SafeCall(func() error { return client.FetchAppState(connCtx, name, fullSync, false) })
	if name == appstate.WAPatchCriticalUnblockLow && conn.IsBlobTooLarge(err) {
		err = errors.Join(account.ErrAppStateTooLarge, s.cfg.AddressBook.MarkAddressBookTooLarge(connCtx))
	}
	if err != nil && connCtx.Err() == nil && !errors.Is(err, appstate.ErrKeyNotFound) { // whatsmeow asks the phone for the key
		s.conn.Log.Warn("fetching app state failed; it may be stale until the next change", "collection", string(name), "err", err)
	}
}

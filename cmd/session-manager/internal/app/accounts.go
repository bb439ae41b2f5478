package app

import (
	"cmp"
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/device"
	"session-manager/node/store/usage"
	"session-manager/router"
	"session-manager/router/api"
	"session-manager/router/api/chatwoot"
	"session-manager/router/keys"
)

// accountLister implements api.Sessions. It combines the store, where owners save their sessions' snapshots, with etcd,
// which records the current owners.
type accountLister struct {
	store      *store.Store
	usage      *usage.Tracker
	view       *etcd.View
	token      func(revision int64) ownership.Token
	storeIsOld bool // the store is an outdated copy, so no account can start
	retention  time.Duration
}

// Stores returns the parts of the store that routes use, or the zero value while this node is starting.
func (b *backend) Stores() router.Stores {
	a := b.app.Load()
	if a == nil {
		return router.Stores{}
	}
	return router.Stores{
		Settings: a.store.Settings, Contacts: a.store.Contacts, LIDs: a.store.Contacts, Keys: a.store.Keys, Audit: a.store.Audit,
		Links: a.store.Links, Revocations: a.store.Keys, BotPauses: a.store.BotPauses, People: a.store.Eraser,
		Outbox: a.store.Outbox, OptOuts: a.store.OptOuts, Addresses: a.store.Contacts, Batches: a.batches,
		Erasures: erasures{a.store.Eraser, a.webhooks.Registry, a.search, a.store.Counters}, Search: a.search,
		Archive: a.store.Events, Retention: a.retentionPolicy.Events(), Plans: a.store.Plans,
		Overviews: a, Chatwoot: chatwoot.Stores{Bridge: a.bridge, Records: a.store.Bridges, Webhooks: a.webhooks.Registry},
		Traffic: a.store.Traffic, Rejected: a.store.Rejected, Finder: a.store.Finder,
	}
}

const (
	// listBatchSize is the number of rows that one query reads.
	listBatchSize = 500
	// maxScannedRows limits the rows examined for one response. If few rows match the filter, the next page continues
	// the scan.
	maxScannedRows = 10_000
)

// Sessions returns nil while this node is starting.
func (b *backend) Sessions() api.Sessions {
	a := b.app.Load()
	if a == nil {
		return nil
	}
	return a.accounts()
}

func (a *app) accounts() accountLister {
	storeIsOld := errors.Is(a.reason.Get(), ownership.ErrOldStore)
	return accountLister{a.store, a.usage, a.view, a.keeper.Token, storeIsOld, a.retentionPolicy.Events()}
}

// List returns up to limit accounts that match want, in ascending order, and the cursor of the next page or 0.
func (a accountLister) List(
	ctx context.Context, after ownership.Cliente, limit int, want func(*api.Account) bool,
) (found []api.Account, next ownership.Cliente, err error) {
	read := func(after ownership.Cliente, limit int) ([]account.Record, error) {
		return a.store.Accounts.Accounts(ctx, after, limit)
	}
	return a.scan(read, after, limit, want)
}

// Invited is like List, for the IDs that are set up but were never linked.
func (a accountLister) Invited(
	ctx context.Context, file *keys.File, after ownership.Cliente, limit int, want func(*api.Account) bool,
) (found []api.Account, next ownership.Cliente, err error) {
	stored, err := a.store.Keys.Keys(ctx)
	if err != nil {
		return nil, 0, err
	}
	keyed := file.ListedAccounts(stored)

	read := func(after ownership.Cliente, limit int) ([]account.Record, error) {
		return a.store.Accounts.Invited(ctx, keyed, after, limit)
	}
	return a.scan(read, after, limit, want)
}

// scan fills a page with the records of readBatch that match want.
func (a accountLister) scan(
	readBatch func(after ownership.Cliente, limit int) ([]account.Record, error),
	after ownership.Cliente, limit int, want func(*api.Account) bool,
) (found []api.Account, next ownership.Cliente, err error) {
	batchSize := limit + 1 // the extra row shows whether there is another page
	for read := 0; read < maxScannedRows; {
		entries, err := readBatch(after, batchSize)
		if err != nil {
			return nil, 0, err
		}
		for i := range entries {
			if len(found) == limit {
				return found, after, nil
			}
			after = ownership.Cliente(entries[i].Cliente)
			if info := a.describe(&entries[i]); want(&info) {
				found = append(found, info)
			}
		}
		if read += len(entries); len(entries) < batchSize {
			return found, 0, nil
		}
		batchSize = listBatchSize // the filter rejected some rows, so read larger batches
	}
	return found, after, nil
}

// Get returns one account, with its storage, and the sizes of its queues.
func (a accountLister) Get(ctx context.Context, c ownership.Cliente) (api.Account, account.Queues, bool, error) {
	entry, ok, err := a.store.Accounts.Entry(ctx, c)
	if err != nil || !ok {
		return api.Account{}, account.Queues{}, false, err
	}
	queues, err := a.store.Accounts.Queues(ctx, c)
	if err != nil {
		return api.Account{}, account.Queues{}, false, err
	}
	info := a.describe(&entry)
	info.Storage = a.usage.Usage(ctx, c)
	info.Retention = entry.Plan.Retention(a.retention)
	if info.LastGap, err = device.ReadGap(ctx, a.store.DB, c); err != nil {
		return api.Account{}, account.Queues{}, false, err
	}
	if info.HasBot, err = a.store.Accounts.HasBot(ctx, c); err != nil {
		return api.Account{}, account.Queues{}, false, err
	}
	info.History, err = device.ReadHistoryImport(ctx, a.store.DB, c)
	return info, queues, true, err
}

// StatusEvents returns an account's latest session.status events, the latest first.
func (a accountLister) StatusEvents(ctx context.Context, c ownership.Cliente, limit int) ([]account.Event, error) {
	return a.store.Accounts.StatusEvents(ctx, c, limit)
}

// describe returns the current state of an account. The stored snapshot is valid only while the session that saved it
// runs.
func (a accountLister) describe(e *account.Record) api.Account {
	c := ownership.Cliente(e.Cliente)
	info := api.Account{Cliente: c, Label: e.Label, Plan: e.Plan, Snapshot: e.Last, Setup: e.Setup}
	owner, owned := a.view.Owner(c)
	if owned {
		info.Owner, info.Epoch = owner.Process.Node, a.token(owner.Revision).String()
	}
	if !owned || owner.Process.Incarnation != e.Incarnation || e.Last.Ending {
		info.Snapshot = withoutSession(&e.Last)
		switch {
		case e.Phone != "":
			info.LastError, info.OfflineSince = account.ErrorInfo{}, e.Last.LastOnline()
			info.State = account.Reconnecting               // no live owner has confirmed a connection
			if e.Last.State == account.DisconnectedBanned { // a temporary ban lasts until a login succeeds
				info.State = e.Last.State
				info.LastError = e.Last.LastError
				info.BannedUntil = e.Last.BannedUntil
			}
			if a.storeIsOld && !owned {
				info.LastError = account.ErrorInfo{Code: codes.StoreOldCopy.Name, Message: ownership.ErrOldStore.Error()}
			}
		case owned && info.Unlinked.Code == "": // the session just started and hasn't saved a snapshot yet
			info.State = account.Initializing
		}
	}
	info.Phone, info.Stopped = e.Phone, e.Desired == account.Stopped
	switch {
	case info.Stopped:
		info.State = account.NotInitialized
		info.LastError = cmp.Or(e.Last.StopCause(), info.LastError)
	case e.Restriction.Code != 0:
		info.State, info.Restriction = account.DisconnectedBanned, e.Restriction
	}
	return info
}

// withoutSession returns what remains true of a snapshot after its session has ended.
func withoutSession(last *account.Snapshot) account.Snapshot {
	snapshot := account.Snapshot{
		State: account.NotInitialized, Name: last.Name, LID: last.LID, Unlinked: last.Unlinked, LastPhone: last.LastPhone, Fetches: last.Fetches,
		Activity: last.Activity,
	}

	// Any request for an unlinked account starts a pairing. The end of that pairing must not hide that the account was unlinked.
	switch why := last.Unlinked.Code; {
	case why == codes.LoggedOut.Name, why == codes.LogoutNotConfirmed.Name:
		snapshot.State = account.DisconnectedLogout
	case why != "":
		snapshot.State = account.AuthFailure
	case last.State == account.QRRequired, last.Pairing.Method != "":
		snapshot.LastError = account.Interrupted
	}
	return snapshot
}

// hasLostLink reports whether an account was linked and no longer is, although no caller has logged it out.
func hasLostLink(a *api.Account) bool {
	wasLinked := a.LastPhone != "" || a.Unlinked.Code == codes.LoggedOut.Name
	onRequest := a.Unlinked == account.LoggedOut || a.Unlinked.Code == codes.LogoutNotConfirmed.Name
	return a.Phone == "" && wasLinked && !onRequest
}

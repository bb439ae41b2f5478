package app

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/router"
	"session-manager/router/api"
)

// accounts tells of all accounts from the store, where their owners write down what their sessions say of themselves, and from etcd,
// which says who the owners are.
type accounts struct {
	store *store.Store
	view  *etcd.View
	token func(revision int64) ownership.Token
	old   bool // the store is an old copy, so that no account starts
}

// Stores returns the parts of the store that routes use, or the zero value while this node is starting.
func (b *backend) Stores() router.Stores {
	a := b.assembly.Load()
	if a == nil {
		return router.Stores{}
	}
	return router.Stores{
		Settings: a.store.Settings, Contacts: a.store.Contacts, LIDs: a.store.Contacts, Keys: a.store.Keys, Audit: a.store.Audit,
	}
}

const (
	// readAtOnce is how many rows are read in a statement.
	readAtOnce = 500
	// mostRead is how many are looked at for one answer: where few are wanted, it goes on with the next one.
	mostRead = 10_000
)

// Sessions returns nil while this node is starting.
func (b *backend) Sessions() api.Sessions {
	a := b.assembly.Load()
	if a == nil {
		return nil
	}
	return a.accounts()
}

func (a *assembly) accounts() api.Sessions {
	return accounts{a.store, a.view, a.keeper.Token, errors.Is(a.reason.Get(), ownership.ErrOldStore)}
}

// List returns accounts in the order of their clientes.
func (a accounts) List(
	ctx context.Context, after ownership.Cliente, limit int, want func(*api.Account) bool,
) (found []api.Account, next ownership.Cliente, err error) {
	atOnce := limit + 1 // it shows whether there are more
	for read := 0; read < mostRead; {
		some, err := a.store.Accounts.Accounts(ctx, after, atOnce)
		if err != nil {
			return nil, 0, err
		}
		for i := range some {
			if len(found) == limit {
				return found, after, nil
			}
			after = ownership.Cliente(some[i].Cliente)
			if one := a.tell(&some[i]); want(&one) {
				found = append(found, one)
			}
		}
		if read += len(some); len(some) < atOnce {
			return found, 0, nil
		}
		atOnce = readAtOnce // few of them are wanted
	}
	return found, after, nil
}

// Get returns one account.
func (a accounts) Get(ctx context.Context, c ownership.Cliente) (api.Account, account.Queues, bool, error) {
	entry, ok, err := a.store.Accounts.Entry(ctx, c)
	if err != nil || !ok {
		return api.Account{}, account.Queues{}, false, err
	}
	waits, err := a.store.Accounts.Queues(ctx, c)
	return a.tell(&entry), waits, true, err
}

// tell says how an account is. What its session has said counts while the same process owns it.
func (a accounts) tell(e *account.Entry) api.Account {
	c := ownership.Cliente(e.Cliente)
	one := api.Account{Cliente: c, Snapshot: e.Last}
	owner, owned := a.view.Owner(c)
	if owned {
		one.Owner, one.Epoch = owner.Process.Node, a.token(owner.Revision).String()
	}
	if !owned || owner.Process.Incarnation != e.Incarnation {
		one.Snapshot = withoutSession(&e.Last)
		switch {
		case e.Phone != "":
			one.LastError, one.OfflineSince = account.ErrorInfo{}, e.Last.LastOnline()
			one.State = account.Reconnecting // as far as anybody vouches for
			if a.old && !owned {
				one.LastError = account.ErrorInfo{Code: codes.StoreIsOld.Name, Message: ownership.ErrOldStore.Error()}
			}
		case owned: // it has just begun, and has not said so yet
			one.State = account.Initializing
		}
	}
	one.Phone, one.Stopped = e.Phone, e.Desired == account.Stopped
	switch {
	case one.Stopped:
		one.State = account.NotInitialized
	case e.Restriction.Code != 0:
		one.State, one.Restriction = account.DisconnectedBanned, e.Restriction
	}
	return one
}

// withoutSession returns what remains true of a snapshot after its session has ended.
func withoutSession(last *account.Snapshot) account.Snapshot {
	now := account.Snapshot{
		State: account.NotInitialized, Name: last.Name, LID: last.LID, Unlinked: last.Unlinked, LastPhone: last.LastPhone, Fetches: last.Fetches,
	}
	// Any request for an unlinked account starts a pairing. The end of that pairing must not hide why the account was unlinked.
	if last.Unlinked.Code == "" && (last.State == account.QRRequired || last.Pairing.Method != "") {
		now.LastError = account.Interrupted
	}
	return now
}

package session

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// fakeCollections implements appsync.Store in memory.
type fakeCollections struct {
	collectionsMu     sync.Mutex // guards the fields below
	collections       map[string]*fakeCollection
	collectionQueries int
	failUpdates       bool // UpdateCollection fails, as if the owner had died before it
}

type fakeCollection struct {
	account.Collection
	macs   map[string][]byte
	values map[string]account.CollectionValue
}

// query counts a query, and runs it under the lock. c is nil if the collection isn't followed.
func (f *fakeCollections) query(name string, run func(c *fakeCollection)) {
	f.collectionsMu.Lock()
	defer f.collectionsMu.Unlock()
	f.collectionQueries++
	run(f.collections[name])
}

func (f *fakeCollections) MayHaveCollections() bool {
	f.collectionsMu.Lock()
	defer f.collectionsMu.Unlock()
	return len(f.collections) > 0
}

func (f *fakeCollections) Collection(_ context.Context, name string) (state account.Collection, followed bool, err error) {
	f.query(name, func(c *fakeCollection) {
		if followed = c != nil; followed {
			state = c.Collection
		}
	})
	return state, followed, nil
}

func (f *fakeCollections) CollectionMAC(_ context.Context, name string, indexMAC []byte) (mac []byte, err error) {
	f.query(name, func(c *fakeCollection) { mac = c.macs[string(indexMAC)] })
	return mac, nil
}

func (f *fakeCollections) CollectionValues(_ context.Context, name string, prefix []byte) (values []account.CollectionValue, err error) {
	f.query(name, func(c *fakeCollection) {
		for _, path := range slices.Sorted(maps.Keys(c.values)) {
			if v := c.values[path]; v.Data != nil && strings.HasPrefix(path, string(prefix)) {
				values = append(values, v)
			}
		}
	})
	return values, nil
}

func (f *fakeCollections) FollowCollection(_ context.Context, _ types.JID, name string) error {
	f.query(name, func(c *fakeCollection) {
		if f.collections == nil {
			f.collections = make(map[string]*fakeCollection)
		}
		if c == nil {
			f.collections[name] = &fakeCollection{macs: make(map[string][]byte), values: make(map[string]account.CollectionValue)}
		}
	})
	return nil
}

func (f *fakeCollections) UpdateCollection(_ context.Context, _ types.JID, name string, u account.CollectionUpdate) (err error) {
	f.query(name, func(c *fakeCollection) {
		if f.failUpdates {
			err = account.ErrStoreUnavailable
			return
		}
		if u.Replace {
			clear(c.macs)
			clear(c.values)
		}
		c.Synced, c.Version, c.Hash = true, u.Version, u.Hash
		c.Unverified = u.Unverified
		maps.Copy(c.macs, u.MACs)
		for _, v := range u.Values {
			c.values[string(v.Path)] = v
		}
	})
	return err
}

func (f *fakeCollections) PutRecoveryRequest(_ context.Context, _ types.JID, name string, at time.Time) error {
	f.query(name, func(c *fakeCollection) { c.RecoveryRequested = at })
	return nil
}

func (acct *fakeAccount) AppStateKeyIDs(ctx context.Context, device types.JID) ([][]byte, error) {
	rows, err := acct.db.QueryContext(ctx, "SELECT key_id FROM whatsmeow_app_state_sync_keys WHERE jid = $1", device.String())
	return dbutil.ConvertRowFn[[]byte](dbutil.ScanSingleColumn[[]byte]).NewRowIter(rows, err).AsList()
}

package device

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// Collections stores the app state collections that an account follows. They are independent of whatsmeow's own tables, which have no
// values. A trigger deletes them when the account's device changes.
//
// Each write names the device whose data it stores, and fails with account.ErrNotReady if that device is no longer linked.
type Collections struct {
	guard *fence.Guard
	marks *erased.Marks
	exist atomic.Bool // read with the device
}

// MayHaveCollections reports whether the account may follow a collection. It makes no query.
func (cs *Collections) MayHaveCollections() bool { return cs.exist.Load() }

func (cs *Collections) cliente() int64 { return int64(cs.guard.Hold.Cliente()) }

// Collection returns the state of a collection, and reports whether the account follows it.
func (cs *Collections) Collection(ctx context.Context, name string) (c account.Collection, followed bool, err error) {
	followed, err = fence.Read(ctx, cs.guard, func(ctx context.Context) (bool, error) {
		var hash []byte
		var requested int64
		err := cs.guard.DB.QueryRow(ctx,
			"SELECT version, hash, unverified, recovery_requested_at FROM collections WHERE cliente = $1 AND name = $2",
			cs.cliente(), name).Scan(&c.Version, &hash, &c.Unverified, &requested)
		if errors.Is(err, sql.ErrNoRows) {
			return false, nil
		}
		c.Synced = len(hash) == len(c.Hash)
		c.RecoveryRequested = database.FromMicros(requested)
		copy(c.Hash[:], hash)
		return true, err
	})
	return c, followed, err
}

// CollectionMAC returns the value MAC of a record, or nil if there is none.
func (cs *Collections) CollectionMAC(ctx context.Context, name string, indexMAC []byte) ([]byte, error) {
	return fence.Read(ctx, cs.guard, func(ctx context.Context) (mac []byte, err error) {
		err = cs.guard.DB.QueryRow(ctx, "SELECT value_mac FROM collection_macs WHERE cliente = $1 AND name = $2 AND index_mac = $3",
			cs.cliente(), name, indexMAC).Scan(&mac)
		if errors.Is(err, sql.ErrNoRows) {
			return nil, nil
		}
		return mac, err
	})
}

// CollectionValues returns the values whose path starts with prefix, ordered by path. prefix must not be empty, and paths must be UTF-8.
func (cs *Collections) CollectionValues(ctx context.Context, name string, prefix []byte) ([]account.CollectionValue, error) {
	return fence.Read(ctx, cs.guard, func(ctx context.Context) ([]account.CollectionValue, error) {
		rows, err := cs.guard.DB.Query(ctx, `SELECT path, index_mac, data FROM collection_values
			WHERE cliente = $1 AND name = $2 AND path >= $3 AND path < $4 ORDER BY path`,
			cs.cliente(), name, prefix, slices.Concat(prefix, []byte{0xff}))
		return dbutil.ConvertRowFn[account.CollectionValue](func(row dbutil.Scannable) (v account.CollectionValue, err error) {
			err = row.Scan(&v.Path, &v.IndexMAC, &v.Data)
			return v, err
		}).NewRowIter(rows, err).AsList()
	})
}

// AppStateKeyIDs returns the IDs of the app state keys that a device has. whatsmeow lists only the keys themselves.
func (cs *Collections) AppStateKeyIDs(ctx context.Context, device types.JID) ([][]byte, error) {
	return fence.Read(ctx, cs.guard, func(ctx context.Context) ([][]byte, error) {
		rows, err := cs.guard.DB.Query(ctx, "SELECT key_id FROM whatsmeow_app_state_sync_keys WHERE jid = $1", device.String())
		return dbutil.ConvertRowFn[[]byte](dbutil.ScanSingleColumn[[]byte]).NewRowIter(rows, err).AsList()
	})
}

// FollowCollection records that the account follows a collection.
func (cs *Collections) FollowCollection(ctx context.Context, device types.JID, name string) error {
	cs.exist.Store(true) // a transaction that fails may still have committed
	return cs.transactLinked(ctx, device, func(ctx context.Context) error {
		if err := settings.Lock(ctx, cs.guard.DB, cs.guard.Hold.Cliente()); err != nil {
			return err
		}
		_, err := cs.guard.DB.Exec(ctx, "INSERT INTO collections (cliente, name) VALUES ($1, $2) ON CONFLICT DO NOTHING", cs.cliente(), name)
		return err
	})
}

// PutRecoveryRequest stores when the phone was asked for its copy of a followed collection.
func (cs *Collections) PutRecoveryRequest(ctx context.Context, device types.JID, name string, at time.Time) error {
	return cs.transactLinked(ctx, device, func(ctx context.Context) error {
		_, err := cs.guard.DB.Exec(ctx, "UPDATE collections SET recovery_requested_at = $3 WHERE cliente = $1 AND name = $2",
			cs.cliente(), name, database.Micros(at))
		return err
	})
}

// CollectionBatchSize is the most MACs, and the most values, that one transaction writes.
const CollectionBatchSize = 1000

// UpdateCollection stores a new version of a followed collection, with its MACs and values, in one transaction. A large address book would
// exceed the time limit and block other writers, so a large update takes several. The collection then isn't Synced until the last one.
func (cs *Collections) UpdateCollection(ctx context.Context, device types.JID, name string, u account.CollectionUpdate) (err error) {
	if u.Replace { // other updates have only new changes
		defer cs.marks.BeginWrite()()
		u.Values, err = erased.WithoutAbsent(ctx, cs.marks, u.Values, func(v account.CollectionValue) []string {
			return []string{v.Chat, v.Sender}
		})
		if err != nil {
			return err
		}
	}

	indexMACs := slices.Collect(maps.Keys(u.MACs))
	for {
		batch := account.CollectionUpdate{Version: u.Version, Replace: u.Replace, MACs: make(map[string][]byte)}
		for len(indexMACs) > 0 && len(batch.MACs) < CollectionBatchSize {
			batch.MACs[indexMACs[0]], indexMACs = u.MACs[indexMACs[0]], indexMACs[1:]
		}
		n := min(len(u.Values), CollectionBatchSize)
		batch.Values, u.Values, u.Replace = u.Values[:n], u.Values[n:], false
		if len(indexMACs)+len(u.Values) == 0 {
			batch.Unverified = u.Unverified
			return cs.putBatch(ctx, device, name, batch, u.Hash[:])
		}
		if err := cs.putBatch(ctx, device, name, batch, nil); err != nil {
			return err
		}
	}
}

// putBatch stores a part of an update in one transaction. hash is nil unless it is the last part.
func (cs *Collections) putBatch(ctx context.Context, device types.JID, name string, u account.CollectionUpdate, hash []byte) error {
	var removedMACs, indexMACs, valueMACs, removedPaths, paths, setBy, data [][]byte
	var chats, senders []string
	for index, value := range u.MACs {
		if value == nil {
			removedMACs = append(removedMACs, []byte(index))
		} else {
			indexMACs, valueMACs = append(indexMACs, []byte(index)), append(valueMACs, value)
		}
	}
	for _, v := range u.Values {
		if v.Data == nil {
			removedPaths = append(removedPaths, v.Path)
		} else {
			paths, setBy, data = append(paths, v.Path), append(setBy, v.IndexMAC), append(data, v.Data)
			chats, senders = append(chats, v.Chat), append(senders, v.Sender)
		}
	}
	return cs.transactLinked(ctx, device, func(ctx context.Context) (err error) {
		exec := func(needed bool, statement string, args ...any) {
			if needed && err == nil {
				_, err = cs.guard.DB.Exec(database.Typed(ctx), statement, append([]any{cs.cliente(), name}, args...)...)
			}
		}
		exec(true, `UPDATE collections SET version = $3::bigint, hash = $4::bytea, unverified = $5::boolean
			WHERE cliente = $1::bigint AND name = $2::text`, int64(u.Version), hash, u.Unverified)
		exec(u.Replace, "DELETE FROM collection_macs WHERE cliente = $1::bigint AND name = $2::text")
		exec(u.Replace, "DELETE FROM collection_values WHERE cliente = $1::bigint AND name = $2::text")
		exec(len(removedMACs) > 0, `DELETE FROM collection_macs WHERE cliente = $1::bigint AND name = $2::text
			AND index_mac IN (SELECT mac FROM unnest($3::bytea[]) AS v (mac))`, removedMACs)
		exec(len(removedPaths) > 0, `DELETE FROM collection_values WHERE cliente = $1::bigint AND name = $2::text
			AND path IN (SELECT removed FROM unnest($3::bytea[]) AS v (removed))`, removedPaths)
		exec(len(indexMACs) > 0, `INSERT INTO collection_macs (cliente, name, index_mac, value_mac)
			SELECT $1::bigint, $2::text, index_mac, value_mac FROM unnest($3::bytea[], $4::bytea[]) AS v (index_mac, value_mac) WHERE true
			ON CONFLICT (cliente, name, index_mac) DO UPDATE SET value_mac = excluded.value_mac`, indexMACs, valueMACs)
		exec(len(paths) > 0, `INSERT INTO collection_values (cliente, name, path, index_mac, data, chat, sender)
			SELECT $1::bigint, $2::text, path, index_mac, data, NULLIF(chat, ''), NULLIF(sender, '')
			FROM unnest($3::bytea[], $4::bytea[], $5::bytea[], $6::text[], $7::text[]) AS v (path, index_mac, data, chat, sender) WHERE true
			ON CONFLICT (cliente, name, path) DO UPDATE SET index_mac = excluded.index_mac, data = excluded.data`,
			paths, setBy, data, chats, senders)
		return err
	})
}

// transactLinked runs write in a fenced transaction if device is linked. It locks the account's row, so that a concurrent logout deletes
// what write stores.
func (cs *Collections) transactLinked(ctx context.Context, device types.JID, write func(ctx context.Context) error) error {
	var linked int64
	err := cs.guard.Transact(ctx, func(ctx context.Context) (err error) {
		linked, err = database.RowsAffected(cs.guard.DB.Exec(ctx,
			"UPDATE clientes SET paired = paired WHERE cliente = $1 AND jid = $2 AND restriction = 0", cs.cliente(), device.String()))
		if err != nil || linked == 0 {
			return err
		}
		return write(ctx)
	})
	if err == nil && linked == 0 {
		return fmt.Errorf("%w: the device is no longer linked", account.ErrNotReady)
	}
	return err
}

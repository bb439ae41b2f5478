package device

import (
	"context"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"sync"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/appstate"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// appStateStore implements whatsmeow's AppStateStore and AppStateSyncKeyStore.
//
// whatsmeow stores a patch or a snapshot in three calls: PutAppStateVersion, DeleteAppStateMutationMACs and PutAppStateMutationMACs. It
// makes the last call even if there are no MACs to add, and skips the second for a recovery. A version without its MACs would make the
// hash of every later patch wrong, so the first two calls only hold their arguments, and the last stores everything in one transaction.
// Thousands of MACs would exceed its time limit, so they take several (markPartial).
type appStateStore struct {
	*scope

	mu   sync.Mutex              // guards held
	held map[string]*heldVersion // by collection; nil between patches
}

// heldVersion is a version of a collection that waits for its added MACs.
type heldVersion struct {
	version uint64
	hash    [128]byte
	removed [][]byte // index MACs
}

// errNoHeldVersion occurs if whatsmeow applies a recovery, which takes no lock, during a fetch of the same collection.
var errNoHeldVersion = errors.New("app state MACs don't belong to the version that is being stored")

func (s *appStateStore) PutAppStateSyncKey(ctx context.Context, id []byte, key wastore.AppStateSyncKey) error {
	return transactSealing(ctx, s.guard, func(ctx context.Context, w seal.Write) error {
		stored := key
		stored.Data = w.Seal(syncKeyColumn, key.Data)
		return s.inner.PutAppStateSyncKey(ctx, id, stored)
	})
}

// PutAppStateVersion holds a version until PutAppStateMutationMACs stores it.
func (s *appStateStore) PutAppStateVersion(_ context.Context, name string, version uint64, hash [128]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.held == nil {
		s.held = make(map[string]*heldVersion)
	}
	s.held[name] = &heldVersion{version: version, hash: hash}
	return nil
}

func (s *appStateStore) DeleteAppStateVersion(ctx context.Context, name string) error {
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.DeleteAppStateVersion(ctx, name) })
}

func (s *appStateStore) GetAppStateSyncKey(ctx context.Context, id []byte) (*wastore.AppStateSyncKey, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) (*wastore.AppStateSyncKey, error) {
		key, err := s.inner.GetAppStateSyncKey(ctx, id)
		if key == nil || err != nil {
			return nil, err
		}
		if key.Data, err = s.guard.Sealer.Open(ctx, syncKeyColumn, key.Data); err != nil {
			return nil, err
		}
		return key, nil
	})
}

func (s *appStateStore) GetLatestAppStateSyncKeyID(ctx context.Context) ([]byte, error) {
	return fence.Read(ctx, s.guard, s.inner.GetLatestAppStateSyncKeyID)
}

func (s *appStateStore) GetAllAppStateSyncKeys(ctx context.Context) ([]*wastore.AppStateSyncKey, error) {
	return fence.Read(ctx, s.guard, s.readSyncKeys)
}

// readSyncKeys returns all app state sync keys. It returns errors untranslated.
func (s *appStateStore) readSyncKeys(ctx context.Context) ([]*wastore.AppStateSyncKey, error) {
	keys, err := s.inner.GetAllAppStateSyncKeys(ctx)
	if err != nil {
		return nil, err
	}
	for _, key := range keys {
		if key.Data, err = s.guard.Sealer.Open(ctx, syncKeyColumn, key.Data); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

func (s *appStateStore) GetAppStateVersion(ctx context.Context, name string) (version uint64, hash [128]byte, err error) {
	version, err = fence.Read(ctx, s.guard, func(ctx context.Context) (version uint64, err error) {
		version, hash, err = s.inner.GetAppStateVersion(ctx, name)
		return version, err
	})
	return version, hash, err
}

func (s *appStateStore) GetAppStateMutationMAC(ctx context.Context, name string, indexMAC []byte) ([]byte, error) {
	return fence.Read(ctx, s.guard, func(ctx context.Context) ([]byte, error) {
		return s.inner.GetAppStateMutationMAC(ctx, name, indexMAC)
	})
}

// DeleteAppStateMutationMACs adds the removed MACs to the held version.
func (s *appStateStore) DeleteAppStateMutationMACs(_ context.Context, name string, indexMACs [][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.held[name]
	if held == nil {
		return errNoHeldVersion
	}
	held.removed = append(held.removed, indexMACs...)
	return nil
}

// PutAppStateMutationMACs stores the held version with its added and removed MACs, and clears the names of contacts that the phone has
// deleted. It also deletes the earlier MACs of the changed entries. whatsmeow reads only the latest but keeps them all, which would add a
// row each time a chat is archived or marked as read on the phone.
func (s *appStateStore) PutAppStateMutationMACs(
	ctx context.Context, name string, version uint64, mutations []wastore.AppStateMutationMAC,
) error {
	held := s.takeHeld(name, version)
	if held == nil {
		return errNoHeldVersion
	}

	if name == addressBook { // first, because a full fetch after a crash wouldn't report the deletions
		for batch := range slices.Chunk(held.removed, CollectionBatchSize) {
			if err := s.guard.Transact(ctx, func(ctx context.Context) error { return s.clearDeletedContacts(ctx, batch) }); err != nil {
				return err
			}
		}
	}

	latest := make(map[string][]byte, len(mutations)) // value MACs by index MAC; a patch may set an index twice
	for _, indexMAC := range held.removed {
		latest[string(indexMAC)] = nil
	}
	for _, m := range mutations {
		latest[string(m.IndexMAC)] = m.ValueMAC
	}

	indexMACs := slices.Sorted(maps.Keys(latest))
	for {
		batch := indexMACs[:min(len(indexMACs), CollectionBatchSize)]
		indexMACs = indexMACs[len(batch):]
		isLast := len(indexMACs) == 0

		err := s.guard.Transact(ctx, func(ctx context.Context) (err error) {
			if isLast {
				err = s.inner.PutAppStateVersion(ctx, name, version, held.hash)
			} else {
				err = s.markPartial(ctx, name, version)
			}
			if err != nil {
				return err
			}
			return s.replaceMACs(ctx, name, version, batch, latest)
		})
		if err != nil || isLast {
			return err
		}
	}
}

// replaceMACs deletes the MACs of some indexes, and stores those that valueMACs has for them. ctx must belong to a transaction.
func (s *appStateStore) replaceMACs(ctx context.Context, name string, version uint64, indexes []string, valueMACs map[string][]byte) error {
	var outdated [][]byte
	var added []wastore.AppStateMutationMAC
	for _, index := range indexes {
		outdated = append(outdated, []byte(index))
		if mac := valueMACs[index]; mac != nil {
			added = append(added, wastore.AppStateMutationMAC{IndexMAC: []byte(index), ValueMAC: mac})
		}
	}

	if err := s.inner.DeleteAppStateMutationMACs(ctx, name, outdated); err != nil {
		return err
	}
	return s.inner.PutAppStateMutationMACs(ctx, name, version, added)
}

// markPartial records that a version of a collection is only partly stored. ctx must belong to a transaction.
//
// The MACs need a row to refer to, and whatsmeow rejects one with version 0. So the row gets the previous version and a wrong hash. After a
// crash, the next fetch gets a patch that doesn't verify, and every release responds to that by fetching the whole collection.
func (s *scope) markPartial(ctx context.Context, name string, version uint64) error {
	err := s.inner.PutAppStateVersion(ctx, name, max(version, 2)-1, [128]byte{1})
	if err == nil && name == addressBook {
		_, err = s.guard.DB.Exec(ctx, "UPDATE clientes SET address_book_partial = true WHERE cliente = $1", int64(s.guard.Hold.Cliente()))
	}
	return err
}

// takeHeld removes and returns the held version of a collection. It returns nil if that isn't the given version.
func (s *appStateStore) takeHeld(name string, version uint64) *heldVersion {
	s.mu.Lock()
	defer s.mu.Unlock()
	held := s.held[name]
	if held == nil || held.version != version {
		return nil
	}
	if delete(s.held, name); len(s.held) == 0 {
		s.held = nil
	}
	return held
}

// clearDeletedContacts clears the address book names of deleted contacts. whatsmeow ignores the deletion of a contact,
// and only asks its store to delete the MAC of the contact's index. So this method computes the MACs of all contacts
// and looks for matches.
func (s *appStateStore) clearDeletedContacts(ctx context.Context, indexMACs [][]byte) error {
	deleted := make(map[string]bool, len(indexMACs))
	for _, mac := range indexMACs {
		deleted[string(mac)] = true
	}
	keys, err := s.readSyncKeys(ctx)
	if err != nil {
		return err
	}
	rows, err := s.guard.DB.Query(ctx, `SELECT their_jid FROM whatsmeow_contacts
		WHERE our_jid = $1 AND COALESCE(NULLIF(full_name, ''), NULLIF(first_name, '')) IS NOT NULL`, s.inner.JID)
	saved, err := dbutil.ConvertRowFn[types.JID](dbutil.ScanSingleColumn[types.JID]).NewRowIter(rows, err).AsList()
	if err != nil {
		return err
	}
	for _, key := range keys {
		derived, err := hkdf.Key(sha256.New, key.Data, nil, "WhatsApp Mutation Keys", 160)
		if err != nil {
			return err
		}
		mac := hmac.New(sha256.New, derived[:32])
		for _, contact := range saved {
			index, err := json.Marshal([]string{appstate.IndexContact, contact.String()})
			if err != nil {
				return err
			}
			mac.Reset()
			mac.Write(index)
			if deleted[string(mac.Sum(nil))] {
				if err := s.uncached().PutContactName(ctx, contact, "", ""); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

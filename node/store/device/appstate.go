package device

import (
	"context"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"slices"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/appstate"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/contacts"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// appStateStore implements whatsmeow's AppStateStore and AppStateSyncKeyStore.
type appStateStore struct{ *scope }

func (s *appStateStore) PutAppStateSyncKey(ctx context.Context, id []byte, key wastore.AppStateSyncKey) error {
	return transactSealing(ctx, s.guard, func(ctx context.Context, w seal.Write) error {
		stored := key
		stored.Data = w.Seal(syncKeyColumn, key.Data)
		return s.inner.PutAppStateSyncKey(ctx, id, stored)
	})
}

func (s *appStateStore) PutAppStateVersion(ctx context.Context, name string, version uint64, hash [128]byte) error {
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.PutAppStateVersion(ctx, name, version, hash) })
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

// PutAppStateMutationMACs stores the MACs of changed app state entries, and deletes their earlier versions. whatsmeow reads only the
// latest version but keeps them all, which would add a row each time a chat is archived or marked as read on the phone.
func (s *appStateStore) PutAppStateMutationMACs(
	ctx context.Context, name string, version uint64, mutations []wastore.AppStateMutationMAC,
) error {
	indexes := make([][]byte, len(mutations))
	for i, m := range mutations {
		indexes[i] = m.IndexMAC
	}
	return s.guard.Transact(ctx, func(ctx context.Context) error {
		for batch := range slices.Chunk(indexes, contacts.WriteBatchSize) { // on SQLite, each index is a parameter
			if err := s.inner.DeleteAppStateMutationMACs(ctx, name, batch); err != nil {
				return err
			}
		}
		return s.inner.PutAppStateMutationMACs(ctx, name, version, mutations)
	})
}

// DeleteAppStateMutationMACs also clears the names of contacts that the phone has deleted.
func (s *appStateStore) DeleteAppStateMutationMACs(ctx context.Context, name string, indexMACs [][]byte) error {
	return s.guard.Transact(ctx, func(ctx context.Context) error {
		err := s.inner.DeleteAppStateMutationMACs(ctx, name, indexMACs)
		if err == nil && name == string(appstate.WAPatchCriticalUnblockLow) && len(indexMACs) > 0 {
			err = s.clearDeletedContacts(ctx, indexMACs)
		}
		return err
	})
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
				if err := s.inner.PutContactName(ctx, contact, "", ""); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

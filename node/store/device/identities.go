package device

import (
	"context"
	_ "embed"
	"maps"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/store/sqlstore"

	"session-manager/node/sendlimit"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/put_identities.sql
var putIdentitiesSQL string

const identitiesSQL = `SELECT their_id, identity FROM whatsmeow_identity_keys
	WHERE our_jid = $1::text AND their_id = ANY (ARRAY(SELECT unnest($2::text[])))`

// identityStore implements whatsmeow's IdentityStore.
type identityStore struct {
	*scope
	keys database.Cache[string, [32]byte] // by Signal address
}

// sendKeys holds the identity keys of a send's recipients, by Signal address. whatsmeow checks and stores them device by device, so a
// send reads them all with its ratchets, and stores the new ones just before its ratchets.
type sendKeys struct {
	current map[string]*[32]byte // nil for a device without a key
	unsaved map[string][32]byte
}

// sendKeysOf returns the keys of the send that ctx belongs to, or nil if they don't cover the address.
func sendKeysOf(ctx context.Context, address string) *sendKeys {
	if sending := sendingOf(ctx); sending != nil && sending.holdsLock() {
		if _, ok := sending.keys.current[address]; ok {
			return &sending.keys
		}
	}
	return nil
}

// PutIdentity stores a contact's identity key. The key comes with each message but hardly ever changes, so a cached one
// isn't written again.
func (s *identityStore) PutIdentity(ctx context.Context, address string, key [32]byte) error {
	if keys := sendKeysOf(ctx, address); keys != nil {
		if current := keys.current[address]; current == nil || *current != key {
			keys.current[address] = &key
			keys.unsaved[address] = key
		}
		return s.guard.Check()
	}
	if s.keys.Contains(address, key) {
		return s.guard.Check()
	}

	if d := decryptionOf(ctx, s.guard); d != nil {
		d.extra = append(d.extra, fencedWrite{putIdentitiesSQL, []any{s.inner.JID, []string{address}, [][]byte{key[:]}}})
		s.keys.Delete(address)
		return s.guard.Check()
	}
	return s.put(ctx, map[string][32]byte{address: key})
}

// put stores keys in one statement.
func (s *identityStore) put(ctx context.Context, keys map[string][32]byte) error {
	if len(keys) == 0 {
		return nil
	}

	addresses := slices.Sorted(maps.Keys(keys))
	list := make([][]byte, len(addresses))
	for i, address := range addresses {
		key := keys[address]
		list[i] = key[:]
	}
	if _, err := s.guard.ExecChecked(ctx, putIdentitiesSQL, s.inner.JID, addresses, list); err != nil {
		s.keys.Delete(addresses...) // the old or the new keys may be stored
		return err
	}

	for address, key := range keys {
		s.keys.Put(address, key)
	}
	return nil
}

// IsTrustedIdentity reports whether the key is the stored one, or none is stored. It caches the stored key, because PutIdentity follows.
func (s *identityStore) IsTrustedIdentity(ctx context.Context, address string, key [32]byte) (_ bool, err error) {
	sendlimit.Resume(ctx) // this is the first call after whatsmeow has fetched the keys of a new device

	var current map[string]*[32]byte
	if keys := sendKeysOf(ctx, address); keys != nil {
		current = keys.current
	} else if current, err = s.load(ctx, []string{address}); err != nil {
		return false, err
	}
	return current[address] == nil || *current[address] == key, nil
}

// load returns the stored key of each address, or nil if it has none. It takes at most one query.
func (s *identityStore) load(ctx context.Context, addresses []string) (map[string]*[32]byte, error) {
	found := make(map[string]*[32]byte, len(addresses))
	var missing []string
	for _, address := range addresses {
		if key, ok := s.keys.Get(address); ok {
			found[address] = &key
		} else {
			found[address] = nil
			missing = append(missing, address)
		}
	}
	if len(missing) == 0 {
		return found, nil
	}

	generation := s.keys.Generation()
	return fence.Read(ctx, s.guard, func(ctx context.Context) (map[string]*[32]byte, error) {
		rows, err := s.guard.DB.Query(database.Typed(ctx), identitiesSQL, s.inner.JID, missing)
		if err != nil {
			return nil, err
		}
		defer rows.Close()

		for rows.Next() {
			var address string
			var key []byte
			if err := rows.Scan(&address, &key); err != nil {
				return nil, err
			}
			if len(key) != 32 {
				return nil, sqlstore.ErrInvalidLength
			}
			found[address] = (*[32]byte)(key)
			s.keys.PutIfCurrent(generation, address, [32]byte(key))
		}
		return found, rows.Err()
	})
}

func (s *identityStore) DeleteAllIdentities(ctx context.Context, user string) error {
	defer s.forgetUsers(user)
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.DeleteAllIdentities(ctx, user) })
}

func (s *identityStore) DeleteIdentity(ctx context.Context, address string) error {
	if keys := sendKeysOf(ctx, address); keys != nil { // the send has found that the device has a new key
		keys.current[address] = nil
		delete(keys.unsaved, address)
	}

	defer s.keys.Delete(address)
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.DeleteIdentity(ctx, address) })
}

// forgetUsers drops the cached keys of all devices of some Signal users.
func (s *identityStore) forgetUsers(users ...string) {
	s.keys.DeleteFunc(func(address string, _ [32]byte) bool { return slices.Contains(users, signalUser(address)) })
}

// signalUser returns the user of a Signal address, which has the form user:device.
func signalUser(address string) string {
	user, _, _ := strings.Cut(address, ":")
	return user
}

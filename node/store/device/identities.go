package device

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow/store/sqlstore"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/put_identity.sql
var putIdentitySQL string

const identitySQL = "SELECT identity FROM whatsmeow_identity_keys WHERE our_jid = $1 AND their_id = $2"

// identityStore implements whatsmeow's IdentityStore.
type identityStore struct {
	*scope
	keys database.Cache[string, [32]byte] // by Signal address
}

// PutIdentity stores a contact's identity key. The key comes with each message but hardly ever changes, so a cached one
// isn't written again.
func (s *identityStore) PutIdentity(ctx context.Context, address string, key [32]byte) error {
	if s.keys.Contains(address, key) {
		return s.guard.Check()
	}

	args := []any{s.inner.JID, address, key[:]}
	if d := decryptionOf(ctx, s.guard); d != nil {
		d.extra = append(d.extra, fencedWrite{putIdentitySQL, args})
		s.keys.Delete(address)
		return s.guard.Check()
	}

	if _, err := s.guard.ExecChecked(ctx, putIdentitySQL, args...); err != nil {
		s.keys.Delete(address) // either key may be stored
		return err
	}
	s.keys.Put(address, key)
	return nil
}

// IsTrustedIdentity reports whether the key is the stored one, or none is stored. It caches the stored key, because PutIdentity follows.
func (s *identityStore) IsTrustedIdentity(ctx context.Context, address string, key [32]byte) (bool, error) {
	if s.keys.Contains(address, key) {
		return true, nil
	}

	generation := s.keys.Generation()
	return fence.Read(ctx, s.guard, func(ctx context.Context) (bool, error) {
		var stored []byte
		err := s.guard.DB.QueryRow(ctx, identitySQL, s.inner.JID, address).Scan(&stored)
		switch {
		case errors.Is(err, sql.ErrNoRows):
			return true, nil
		case err != nil:
			return false, err
		case len(stored) != len(key):
			return false, sqlstore.ErrInvalidLength
		}

		s.keys.PutIfCurrent(generation, address, [32]byte(stored))
		return [32]byte(stored) == key, nil
	})
}

func (s *identityStore) DeleteAllIdentities(ctx context.Context, user string) error {
	defer s.forgetUsers(user)
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.DeleteAllIdentities(ctx, user) })
}

func (s *identityStore) DeleteIdentity(ctx context.Context, address string) error {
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

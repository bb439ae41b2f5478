package device

import (
	"context"
	_ "embed"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/put_identity.sql
var putIdentitySQL string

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
	_, err := s.guard.ExecChecked(ctx, putIdentitySQL, s.inner.JID, address, key[:])
	if err != nil {
		s.keys.Clear()
		return err
	}
	s.keys.Put(address, key)
	return nil
}

// IsTrustedIdentity reports whether the key is the stored one, or none is stored.
func (s *identityStore) IsTrustedIdentity(ctx context.Context, address string, key [32]byte) (bool, error) {
	if s.keys.Contains(address, key) {
		return true, nil
	}
	return fence.Read(ctx, s.guard, func(ctx context.Context) (bool, error) { return s.inner.IsTrustedIdentity(ctx, address, key) })
}

func (s *identityStore) DeleteAllIdentities(ctx context.Context, phone string) error {
	defer s.keys.Clear()
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.DeleteAllIdentities(ctx, phone) })
}

func (s *identityStore) DeleteIdentity(ctx context.Context, address string) error {
	defer s.keys.Clear()
	return s.guard.Transact(ctx, func(ctx context.Context) error { return s.inner.DeleteIdentity(ctx, address) })
}

package signal

import (
	"context"
	"strings"

	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/util/keys"
)

// memStore holds a phone's Signal state in memory, and lets a whatsmeow store.Device act as a libsignal store. Methods
// that a phone doesn't need are no-ops.
type memStore struct {
	*store.NoopStore
	identities map[string][32]byte
	sessions   map[string][]byte
	preKeys    map[uint32]*keys.PreKey
	senderKeys map[string][]byte
	lastPreKey uint32
}

func newMemStore() *memStore {
	return &memStore{
		NoopStore:  &store.NoopStore{},
		identities: make(map[string][32]byte),
		sessions:   make(map[string][]byte),
		preKeys:    make(map[uint32]*keys.PreKey),
		senderKeys: make(map[string][]byte),
	}
}

func (m *memStore) PutIdentity(_ context.Context, address string, key [32]byte) error {
	m.identities[address] = key
	return nil
}

func (m *memStore) DeleteIdentity(_ context.Context, address string) error {
	delete(m.identities, address)
	return nil
}

// IsTrustedIdentity pins the first key of a linked device. Device numbers are never reused, so a different key means an
// impostor. A phone's key changes on reinstall, and is accepted without confirmation.
func (m *memStore) IsTrustedIdentity(_ context.Context, address string, key [32]byte) (bool, error) {
	known, ok := m.identities[address]
	return !ok || known == key || strings.HasSuffix(address, ":0"), nil
}

func (m *memStore) GetSession(_ context.Context, address string) ([]byte, error) {
	return m.sessions[address], nil
}

func (m *memStore) HasSession(_ context.Context, address string) (bool, error) {
	return m.sessions[address] != nil, nil
}

func (m *memStore) PutSession(_ context.Context, address string, session []byte) error {
	m.sessions[address] = session
	return nil
}

func (m *memStore) DeleteSession(_ context.Context, address string) error {
	delete(m.sessions, address)
	return nil
}

func (m *memStore) GenOnePreKey(context.Context) (*keys.PreKey, error) {
	m.lastPreKey++
	key := keys.NewPreKey(m.lastPreKey)
	m.preKeys[key.KeyID] = key
	return key, nil
}

func (m *memStore) GetPreKey(_ context.Context, id uint32) (*keys.PreKey, error) {
	return m.preKeys[id], nil
}

func (m *memStore) RemovePreKey(_ context.Context, id uint32) error {
	delete(m.preKeys, id)
	return nil
}

func (m *memStore) PutSenderKey(_ context.Context, group, user string, session []byte) error {
	m.senderKeys[group+"\x00"+user] = session
	return nil
}

func (m *memStore) GetSenderKey(_ context.Context, group, user string) ([]byte, error) {
	return m.senderKeys[group+"\x00"+user], nil
}

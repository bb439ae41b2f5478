package device

import (
	"errors"
	"math/rand/v2"
	"sync/atomic"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/contacts"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
)

// scope is what the stores of one device have in common.
type scope struct {
	guard     *fence.Guard
	inner     *sqlstore.SQLStore // whatsmeow's own store, which doesn't check the fence
	stores    *stores
	marks     *erased.Marks
	container *Container
}

// uncached returns a fresh copy of whatsmeow's store. The caches of inner know neither of our own statements nor of rollbacks.
func (s *scope) uncached() *sqlstore.SQLStore {
	return sqlstore.NewSQLStore(s.inner.Container, s.stores.jid)
}

// stores implements whatsmeow's stores for one device, with every write fenced. Writes on the path of a message (sending.go,
// incoming.go) take one statement each. The rest run whatsmeow's own statements in a transaction that checks the fence
// first. No store embeds whatsmeow's, so a method that a new version adds doesn't compile until it is written here.
type stores struct {
	scope
	jid    types.JID
	device atomic.Pointer[wastore.Device] // the latest copy that these stores were assigned to

	identities identityStore
	sessions   sessionStore
	preKeys    preKeyStore
	appState   appStateStore
	contacts   contactStore
	secrets    secretStore
	tokens     tokenStore
	buffer     eventBuffer
	lids       *contacts.LIDStore
}

func newStores(c *Container, jid types.JID) *stores {
	s := &stores{jid: jid}
	s.scope = scope{guard: c.guard, inner: sqlstore.NewSQLStore(c.inner, jid), stores: s, container: c, marks: c.parts.Marks}
	s.identities = identityStore{scope: &s.scope}
	s.sessions = sessionStore{scope: &s.scope, ratchets: newRatchets(c.guard, c.store.LoanTimeout)}
	s.sessions.migrated.KeepUnused = true // a miss costs a transaction, and a send to a group can have one per member
	s.preKeys = preKeyStore{scope: &s.scope}
	s.appState = appStateStore{scope: &s.scope}
	s.contacts = contactStore{scope: &s.scope}
	s.secrets = secretStore{scope: &s.scope}
	s.tokens = tokenStore{scope: &s.scope, pruneAt: time.Now().Add(rand.N(c.store.PruneInterval))}
	s.buffer = eventBuffer{scope: &s.scope}
	s.lids = contacts.NewLIDStore(c.guard, s.inner.JID)
	return s
}

// assignTo replaces all stores of device.
func (s *stores) assignTo(device *wastore.Device) {
	s.device.Store(device)
	device.Identities = &s.identities
	device.Sessions, device.SenderKeys = &s.sessions, &s.sessions
	device.PreKeys = &s.preKeys
	device.AppStateKeys, device.AppState = &s.appState, &s.appState
	device.Contacts, device.ChatSettings = &s.contacts, &s.contacts
	device.MsgSecrets = &s.secrets
	device.PrivacyTokens, device.NCTSalt = &s.tokens, &s.tokens
	device.EventBuffer = &s.buffer
	device.LIDs = s.lids
}

// clearCaches must be called after a rollback: the caches may hold values that were not stored.
func (s *stores) clearCaches() {
	s.lids.ClearCaches()
	s.identities.keys.Clear()
	s.contacts.names.Clear()
	s.sessions.migrated.Clear()
	s.tokens.byUser.Clear()
	s.tokens.salt.Clear()
}

// install replaces whatsmeow's stores in the device with the fenced ones. It reuses the current stores unless the
// device is new.
func (c *Container) install(device *wastore.Device, first bool) *stores {
	c.mu.Lock()
	if first || c.installed == nil || c.installed.jid != *device.ID {
		c.installed = newStores(c, *device.ID)
	}
	s := c.installed
	c.mu.Unlock()
	s.assignTo(device)
	device.Container = c
	device.Initialized = true
	return s
}

// currentStores returns the stores of the current device.
func (c *Container) currentStores() (*stores, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.installed == nil {
		return nil, errNoDevice
	}
	return c.installed, nil
}

var errNoDevice = errors.New("no device is linked")

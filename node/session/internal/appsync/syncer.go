package appsync

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/notify"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
)

// Entry is one value of a collection.
type Entry struct {
	Index []string
	Value *waSyncAction.SyncActionValue
}

// Change is an entry whose value differs from the stored one. Old is nil if there was none. The Value of a removed entry has only a
// timestamp.
type Change struct {
	Entry
	Old *waSyncAction.SyncActionValue
}

// Reporter turns a change into events. It returns none for an index that it doesn't know, or if nothing visible changed. A change may be
// reported again after a failover, so the events must take their time from it.
type Reporter func(ctx context.Context, client *whatsmeow.Client, change Change) []payload.Event

// Store stores the collections that an account follows. Writes fail with account.ErrNotReady if device is no longer linked.
type Store interface {
	// MayHaveCollections reports whether the account may follow a collection. It makes no query.
	MayHaveCollections() bool
	// Collection returns the state of a collection, and reports whether the account follows it.
	Collection(ctx context.Context, name string) (c account.Collection, followed bool, err error)
	// CollectionMAC returns the value MAC of a record, or nil if there is none.
	CollectionMAC(ctx context.Context, name string, indexMAC []byte) ([]byte, error)
	// CollectionValues returns the values whose path starts with prefix, ordered by path.
	CollectionValues(ctx context.Context, name string, prefix []byte) ([]account.CollectionValue, error)
	// AppStateKeyIDs returns the IDs of the app state keys that the device has.
	AppStateKeyIDs(ctx context.Context, device types.JID) ([][]byte, error)
	// FollowCollection records that the account follows a collection.
	FollowCollection(ctx context.Context, device types.JID, name string) error
	// UpdateCollection stores a new version of a followed collection, with its MACs and values. If it fails, the collection is either
	// unchanged, updated, or no longer Synced.
	UpdateCollection(ctx context.Context, device types.JID, name string, u account.CollectionUpdate) error
	// PutRecoveryRequest stores when the phone was asked for its copy of a followed collection.
	PutRecoveryRequest(ctx context.Context, device types.JID, name string, at time.Time) error
}

// AddressBookStore knows whether the phone's address book has been read.
type AddressBookStore interface {
	// HasAddressBook reports whether there are names from the phone's address book, and none are known to be missing.
	HasAddressBook(ctx context.Context) (bool, error)
	// MarkAddressBookTooLarge makes the list of contacts fail until a full fetch succeeds.
	MarkAddressBookTooLarge(ctx context.Context) error
}

// EventStore stores events.
type EventStore interface {
	// Put stores an event. Storing it again with the same time and payload has no effect.
	Put(ctx context.Context, event string, at time.Time, payload []byte) error
}

// Config holds the dependencies of a Syncer.
type Config struct {
	Store       Store
	AddressBook AddressBookStore
	Events      EventStore
	Report      Reporter
	Shared      *Shared
	SyncDelay   time.Duration // overrides the constant SyncDelay in tests
	KeyWait     time.Duration // overrides the constant KeyWait in tests
}

// Syncer keeps one account's app state in sync with its phone. It is safe for concurrent use.
type Syncer struct {
	conn *conn.Conn
	cfg  Config

	mu         sync.Mutex // guards the fields below, and those of *active except turn
	subscribed set        // the collections whose events a webhook names
	active     *activity  // nil until the account follows a collection
}

// activity is the state of a Syncer whose account follows a collection.
type activity struct {
	turn      chan struct{} // capacity 1; held by the one operation that may use the stored collections
	keyShared notify.Change

	connCtx     context.Context // the connection that the next three fields refer to
	current     set             // fetched, with no change announced since
	failures    map[appstate.WAPatchName]failures
	keyDeadline time.Time // until when requests wait for a missing key; zero if none is known to be missing

	pending, pendingBuiltin set  // to be fetched in the background: the Syncer's copies, and whatsmeow's
	working                 bool // a goroutine is fetching the pending collections
}

// New returns the Syncer of an account.
func New(c *conn.Conn, cfg Config) *Syncer { return &Syncer{conn: c, cfg: cfg} }

// update calls f with the activity while it is locked. Announcements may be missed between two connections, so what was known about an
// earlier connection is discarded.
func (s *Syncer) update(f func(a *activity)) {
	connCtx := s.conn.Current().ConnCtx
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.active == nil {
		s.active = &activity{turn: make(chan struct{}, 1)}
	}
	if a := s.active; a.connCtx != connCtx {
		a.connCtx, a.current, a.failures, a.keyDeadline = connCtx, 0, nil, time.Time{}
	}
	f(s.active)
}

// turnKey is the context key of the client of an operation that has the turn.
type turnKey struct{ syncer *Syncer }

// withTurn runs f when no other operation is running, or immediately if ctx comes from the one that is. f's context also ends with the
// session.
func (s *Syncer) withTurn(ctx context.Context, f func(ctx context.Context, client *whatsmeow.Client) error) error {
	if client, ok := ctx.Value(turnKey{s}).(*whatsmeow.Client); ok {
		return f(ctx, client)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.conn.Context(), cancel)()
	var turn chan struct{}
	s.update(func(a *activity) { turn = a.turn })
	select {
	case turn <- struct{}{}:
		defer func() { <-turn }()
	case <-ctx.Done():
		return s.notReady(ctx.Err())
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.notReady(err)
	}
	return f(context.WithValue(ctx, turnKey{s}, client), client)
}

// notReady translates an error that occurred before anything was sent.
func (s *Syncer) notReady(err error) error {
	switch {
	case err == nil, conn.IsOwnershipError(err):
		return err
	case s.conn.Context().Err() != nil:
		return fmt.Errorf("%w: %w", s.conn.Cause(), err)
	case errors.Is(err, account.ErrNotReady), errors.Is(err, account.ErrStoreUnavailable):
		return err
	case conn.IsBlobTooLarge(err), errors.Is(err, account.ErrAppStateTooLarge):
		return account.ErrAppStateTooLarge
	case conn.IsDisconnect(err):
		return fmt.Errorf("%w: %w", account.ErrNotReady, err)
	case errors.Is(err, appstate.ErrKeyNotFound):
		return fmt.Errorf("%w: %w", account.ErrAppStateNotReady, err)
	}
	return fmt.Errorf("%w: %v", account.ErrAppStateNotReady, err)
}

// Read returns the current entries whose index starts with prefix, ordered by index. The first call makes the account follow the
// collection. Read fetches the collection unless it has been fetched on this connection and WhatsApp has announced no change since. It
// fails with account.ErrAppStateNotReady if that fetch fails.
func (s *Syncer) Read(ctx context.Context, name appstate.WAPatchName, prefix ...string) (entries []Entry, err error) {
	err = s.withKey(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		if ctx.Value(buildingKey{}) != name && !s.isCurrent(name) {
			if _, err := s.syncForRequest(ctx, client, name); err != nil {
				return err
			}
		}
		values, err := s.loadValues(ctx, name, pathPrefix(prefix))
		for _, v := range values {
			entries = append(entries, v.Entry)
		}
		return s.notReady(err)
	})
	return entries, err
}

func (s *Syncer) isCurrent(name appstate.WAPatchName) (current bool) {
	s.update(func(a *activity) { current = a.current.has(name) })
	return current
}

// syncForRequest is like sync, but translates its error. A fetch that takes longer than the request is repeated in the background, so that
// a retry finds it done.
func (s *Syncer) syncForRequest(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName) (account.Collection, error) {
	state, err := s.sync(ctx, client, name)
	if err != nil && ctx.Err() != nil {
		s.refresh(setOf(name), 0)
	}
	return state, s.notReady(err)
}

// Peek returns all current entries of a collection, in any order, without making the account follow it.
func (s *Syncer) Peek(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName) ([]Entry, error) {
	followed, err := s.Follows(ctx, name)
	if err != nil {
		return nil, err
	}
	if followed {
		return s.Read(ctx, name)
	}

	select {
	case s.cfg.Shared.firstFetches <- struct{}{}:
		defer func() { <-s.cfg.Shared.firstFetches }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	d := s.newDraft(client, name, account.Collection{})
	if err := d.fetch(ctx, true); err != nil {
		return nil, err
	}

	var entries []Entry
	for _, v := range d.values {
		if v.Value != nil {
			entries = append(entries, v.Entry)
		}
	}
	return entries, nil
}

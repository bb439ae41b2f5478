// Package keyed makes messages and other requests, such as creating a group, safe to retry under an idempotency key.
//
// A request is stored as a send before it goes to WhatsApp, so a retry finds it even after a failover. The retry then knows whether an
// earlier attempt may have been applied, and which result that attempt stored. If the caller gave no key, unconfirmed.go recognizes a
// retry by its body.
package keyed

import (
	"context"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/session/internal/conn"
)

// Store stores the requests.
type Store interface {
	// StoredSend returns the send that is stored under a key, and whether there is one.
	StoredSend(ctx context.Context, key string) (account.Send, bool, error)
	// PutRequest stores a request as a send. It keeps an existing send with the same key.
	PutRequest(ctx context.Context, s account.Send) error
	// PutResult stores the result of a request in place of Send.MessageID.
	PutResult(ctx context.Context, key, result string) error
	// MarkAcked queues the write that marks a request as complete.
	MarkAcked(key string, at time.Time)
	// MarkResponseDelivered queues a record that the caller of a request without an idempotency key has received the response.
	MarkResponseDelivered(key string)
	// Open returns the requests without an idempotency key whose callers had received no response when the device was loaded.
	Open() []account.Send
}

// Requests tracks one account's keyed requests. Attempts at the same request run one at a time, and different requests don't wait for
// each other. It is safe for concurrent use.
type Requests struct {
	// Unconfirmed recognizes retries without an idempotency key.
	Unconfirmed Unconfirmed

	conn  *conn.Conn
	store Store

	mu    sync.Mutex // guards locks, and their users
	locks map[string]*namedLock
}

// namedLock exists while a request holds it or waits for it.
type namedLock struct {
	held  chan struct{}
	users int
}

// New returns the Requests of an account.
func New(c *conn.Conn, store Store) *Requests {
	return &Requests{conn: c, store: store, locks: make(map[string]*namedLock)}
}

// Run calls attempt with the request that has this key and body hash. If attempt stores the request and returns nil, the request is
// complete. Run returns attempt's error, ErrKeyReused, ErrBusy or a store error.
func (r *Requests) Run(ctx context.Context, key string, hash [32]byte, attempt func(*Request) error) (err error) {
	request, err := r.Begin(ctx, key, hash)
	if err != nil {
		return err
	}
	defer func() { request.End(err) }()

	if err := request.Load(ctx); err != nil {
		return err
	}
	return attempt(request)
}

// Begin starts an attempt at a request, once any other attempt at it has ended. It doesn't read the store. The caller must call End.
func (r *Requests) Begin(ctx context.Context, key string, hash [32]byte) (*Request, error) {
	request := &Request{Send: account.Send{BodyHash: hash}, requests: r, ownKey: key}
	if _, err := request.Resume(ctx); err != nil {
		return nil, err
	}
	return request, nil
}

// Lock acquires the lock with a name, for different requests that must not overlap. Begin uses keys as names, so other names must contain
// a space, which callers' keys can't. The error is that of conn.Conn.Acquire.
func (r *Requests) Lock(ctx context.Context, name string) (unlock func(), err error) {
	held := r.addUsers(name, 1)
	if err := r.conn.Acquire(ctx, held); err != nil {
		r.addUsers(name, -1)
		return nil, err
	}
	return func() {
		<-held
		r.addUsers(name, -1)
	}, nil
}

// addUsers changes the number of a lock's users, and returns its channel.
func (r *Requests) addUsers(name string, n int) chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()

	lock := r.locks[name]
	if lock == nil {
		lock = &namedLock{held: make(chan struct{}, 1)}
		r.locks[name] = lock
	}
	lock.users += n
	if lock.users == 0 {
		delete(r.locks, name)
	}
	return lock.held
}

// StoredSend returns the message or request that is stored under a key, and whether there is one.
func (r *Requests) StoredSend(ctx context.Context, key string) (account.Send, bool, error) {
	return r.store.StoredSend(ctx, key)
}

// IsRetry reports whether an earlier attempt at a request may have been sent. Between Begin and End, use Request.Load instead.
func (r *Requests) IsRetry(ctx context.Context, key string, hash [32]byte) (bool, error) {
	if autokey.Is(key) {
		return r.Unconfirmed.isRetry(key, hash), nil
	}
	_, ok, err := r.store.StoredSend(ctx, key)
	return ok, err
}

// ResponseDelivered records that a caller without an idempotency key has received its response. A previous owner may
// have sent that response, so the call may come at any time, even before this session has read the store.
func (r *Requests) ResponseDelivered(key string) {
	if stored, ok := r.Unconfirmed.confirm(key); ok {
		r.store.MarkResponseDelivered(stored)
	}
}

// LoadUnconfirmed takes over the requests whose callers got no response from a previous owner. Call it after the device has been loaded.
func (r *Requests) LoadUnconfirmed() {
	for _, key := range r.Unconfirmed.load(r.store.Open()) {
		r.store.MarkResponseDelivered(key)
	}
}

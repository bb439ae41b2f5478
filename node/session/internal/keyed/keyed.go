// Package keyed makes requests that aren't messages, such as creating a group, safe to retry under an idempotency key.
//
// A request is stored as a send before it goes to WhatsApp, so a retry finds it even after a failover. The retry then knows whether an
// earlier attempt may have been applied, and which result that attempt stored.
package keyed

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/send"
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
}

// Requests runs one account's keyed requests, one at a time. It is safe for concurrent use.
type Requests struct {
	cliente ownership.Cliente
	store   Store
	sender  *send.Sender  // recognizes retries that have no idempotency key
	lock    chan struct{} // capacity 1: held by the request that is in flight
}

// New returns the Requests of an account.
func New(cliente ownership.Cliente, store Store, sender *send.Sender) *Requests {
	return &Requests{cliente: cliente, store: store, sender: sender, lock: make(chan struct{}, 1)}
}

// Request is one attempt at a keyed request.
type Request struct {
	// Send is the stored record, or the one to store. Its MessageID is derived from the key until PutResult replaces it, and Acked means
	// that an earlier attempt has completed.
	account.Send
	// Duplicate means that an earlier attempt has stored the request, and may have applied it.
	Duplicate bool

	store  Store
	stored bool
}

// Run calls attempt with the request that has this key and body hash. If attempt stores the request and returns nil, the request is
// complete. Run returns attempt's error, ErrKeyReused, ErrBusy or a store error.
func (r *Requests) Run(ctx context.Context, key string, hash [32]byte, attempt func(*Request) error) (err error) {
	select {
	case r.lock <- struct{}{}:
		defer func() { <-r.lock }()
	case <-ctx.Done():
		return account.ErrBusy
	}
	request := &Request{store: r.store}
	if autokey.Is(key) {
		body, beginErr := r.sender.Unconfirmed.Begin(ctx, key, hash)
		if beginErr != nil {
			return beginErr
		}
		defer func() { r.sender.Unconfirmed.End(body, request.stored, err) }()
		key = body.Key()
	}
	if request.Send, request.Duplicate, err = r.store.StoredSend(ctx, key); err != nil {
		return err
	}
	if request.Duplicate && request.BodyHash != hash {
		return account.ErrKeyReused
	}
	if request.stored = request.Duplicate; !request.Duplicate {
		request.Send = account.Send{Key: key, MessageID: send.MessageID(r.cliente, key, hash), BodyHash: hash}
	}
	if err = attempt(request); err == nil && request.stored && !request.Acked {
		r.store.MarkAcked(key, time.Now())
	}
	return err
}

// StoredSend returns the message or request that is stored under a key, and whether there is one.
func (r *Requests) StoredSend(ctx context.Context, key string) (account.Send, bool, error) {
	return r.store.StoredSend(ctx, key)
}

// Put stores the request unless it is stored already. Call it before sending the change to WhatsApp.
func (r *Request) Put(ctx context.Context) error {
	if r.stored {
		return nil
	}
	err := r.store.PutRequest(ctx, r.Send)
	r.stored = err == nil
	return err
}

// PutResult stores a result, which later attempts find in MessageID. The request must be stored.
func (r *Request) PutResult(ctx context.Context, result string) error {
	return r.store.PutResult(ctx, r.Key, result)
}

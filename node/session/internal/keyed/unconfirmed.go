package keyed

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

// Unconfirmed tracks sends without an idempotency key whose callers may not know the outcome. A caller knows it once
// the response has been written to its connection, which the node that accepted the request confirms through
// Requests.ResponseDelivered. Until then, a request with the same body counts as a retry: it is sent under the same ID,
// and phones show it once.
//
// An entry starts as inFlight, and changes state as follows:
//   - inFlight becomes completed if the outcome is known here, and otherwise retryable;
//   - completed is removed by the confirmation, after which the same body is a new message;
//   - completed becomes retryable if no confirmation arrives within confirmTimeout;
//   - retryable becomes inFlight when the same body arrives again.
//
// While an entry is completed, a request with the same body waits to learn whether it is a retry. The next owner loads
// the unconfirmed sends from the store as retryable. Entries older than autokey.RetryWindow expire.
type Unconfirmed struct {
	mu        sync.Mutex // guards the fields below
	bodies    map[[32]byte][]*UnconfirmedSend
	keys      map[string]*UnconfirmedSend // indexed by the key of every request for a body
	lastSweep time.Time
	loaded    bool
	early     map[string]bool // keys that were confirmed before the store was read
}

// UnconfirmedSend is the entry of one message body.
type UnconfirmedSend struct {
	hash        [32]byte
	keys        []string // the send is stored under the first one
	started     time.Time
	state       entryState
	completedAt time.Time
	stored      bool          // the send is in the store
	confirmed   chan struct{} // closed when the entry is removed, usually by a confirmation
}

// Key returns the key under which the send is stored. Call it only between Begin and End.
func (e *UnconfirmedSend) Key() string { return e.keys[0] }

type entryState uint8

const (
	inFlight entryState = iota
	completed
	retryable
)

const (
	// confirmTimeout is how long to wait for the confirmation of a response. It usually takes a millisecond.
	confirmTimeout = time.Second
	// sweepInterval is the minimum time between two scans for expired entries.
	sweepInterval = time.Minute
	// maxEarly limits the keys that can be confirmed before the store is read, which takes milliseconds.
	maxEarly = 1000
)

// load adds the unconfirmed sends from the store. It returns the keys of those that have been confirmed in the
// meantime, which the caller must record in the store.
func (u *Unconfirmed) load(sends []account.Send) (confirmed []string) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.loaded {
		return nil // this session's records are newer
	}
	early := u.early
	u.loaded, u.early = true, nil
	for _, s := range sends {
		if early[s.Key] {
			confirmed = append(confirmed, s.Key)
		} else if u.keys[s.Key] == nil {
			u.put(&UnconfirmedSend{
				hash: s.BodyHash, keys: []string{s.Key}, started: s.StartedAt, state: retryable, stored: true, confirmed: make(chan struct{}),
			})
		}
	}
	return confirmed
}

func (u *Unconfirmed) put(e *UnconfirmedSend) {
	if u.bodies == nil {
		u.bodies, u.keys = make(map[[32]byte][]*UnconfirmedSend), make(map[string]*UnconfirmedSend)
	}
	u.bodies[e.hash] = append(u.bodies[e.hash], e)
	for _, key := range e.keys {
		u.keys[key] = e
	}
}

// Begin returns the entry for a request without an idempotency key: a new one, or that of an earlier request with the
// same body whose caller may not know the outcome. The send must use the entry's Key. The caller holds the body's lock
// until it has called End, so that requests with the same body don't overlap.
func (u *Unconfirmed) Begin(ctx context.Context, key string, hash [32]byte) (*UnconfirmedSend, error) {
	for {
		e, wait := u.claim(key, hash)
		if e != nil {
			return e, nil
		}
		timer := time.NewTimer(time.Until(wait.completedAt.Add(confirmTimeout)))
		select {
		case <-wait.confirmed:
		case <-timer.C:
			u.mu.Lock()
			if wait.state == completed {
				wait.state = retryable
			}
			u.mu.Unlock()
		case <-ctx.Done():
			timer.Stop()
			return nil, account.ErrBusy
		}
		timer.Stop()
	}
}

// claim returns the entry for a request, or else a completed entry whose confirmation the request must wait for.
func (u *Unconfirmed) claim(key string, hash [32]byte) (e, wait *UnconfirmedSend) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.sweep(time.Now())
	if e := u.keys[key]; e != nil && e.hash == hash { // a retry by the node that accepted the request
		e.state = inFlight
		return e, nil
	}
	for _, e := range u.bodies[hash] {
		switch {
		case time.Since(e.started) > autokey.RetryWindow:
		case e.state == retryable:
			e.state = inFlight
			e.keys = append(e.keys, key)
			u.keys[key] = e
			return e, nil
		case e.state == completed && wait == nil:
			wait = e
		}
	}
	if wait != nil {
		return nil, wait
	}
	e = &UnconfirmedSend{hash: hash, keys: []string{key}, started: time.Now(), confirmed: make(chan struct{})}
	u.put(e)
	return e, nil
}

// End records the result of a send. stored reports whether the send is in the store, so that a frame may have been
// transmitted.
func (u *Unconfirmed) End(e *UnconfirmedSend, stored bool, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	e.stored = e.stored || stored
	switch {
	case !e.stored:
		u.drop(e) // nothing was sent, so the same body is a new message
	case knownOutcome(err):
		e.state, e.completedAt = completed, time.Now()
	default:
		e.state = retryable
	}
}

// knownOutcome reports whether a response with this error tells the caller for certain whether the message was sent.
func knownOutcome(err error) bool {
	for _, unknown := range []error{
		ownership.ErrUnknownOutcome, account.ErrNotReady, account.ErrStoreUnavailable, account.ErrBusy, account.ErrNoResponse, context.Canceled,
		account.ErrIndexing,
	} {
		if errors.Is(err, unknown) {
			return false
		}
	}
	return !conn.IsOwnershipError(err)
}

// confirm removes a send whose caller has received the response. It returns the key under which the send is stored, and
// whether the store must record the confirmation.
func (u *Unconfirmed) confirm(key string) (string, bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if !u.loaded && len(u.early) < maxEarly {
		if u.early == nil {
			u.early = make(map[string]bool)
		}
		u.early[key] = true
	}
	e := u.keys[key]
	if e == nil || e.state == inFlight {
		return "", false
	}
	u.drop(e)
	return e.keys[0], e.stored
}

// isRetry reports whether a request may be the retry of one whose caller doesn't know the outcome.
func (u *Unconfirmed) isRetry(key string, hash [32]byte) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	if e := u.keys[key]; e != nil && e.hash == hash {
		return true
	}
	return slices.ContainsFunc(u.bodies[hash], func(e *UnconfirmedSend) bool {
		return e.state == retryable && time.Since(e.started) <= autokey.RetryWindow
	})
}

func (u *Unconfirmed) drop(e *UnconfirmedSend) {
	for _, key := range e.keys {
		delete(u.keys, key)
	}
	kept := u.bodies[e.hash][:0]
	for _, other := range u.bodies[e.hash] {
		if other != e {
			kept = append(kept, other)
		}
	}
	if u.bodies[e.hash] = kept; len(kept) == 0 {
		delete(u.bodies, e.hash)
	}
	close(e.confirmed)
}

// sweep removes expired entries. The caller holds u.mu.
func (u *Unconfirmed) sweep(now time.Time) {
	if now.Sub(u.lastSweep) < sweepInterval {
		return
	}
	u.lastSweep = now
	for _, list := range u.bodies {
		for _, e := range append([]*UnconfirmedSend(nil), list...) {
			if e.state != inFlight && now.Sub(e.started) > autokey.RetryWindow {
				u.drop(e)
			}
		}
	}
}

// IsEmpty reports whether no send is being tracked.
func (u *Unconfirmed) IsEmpty() bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.keys) == 0 && len(u.bodies) == 0
}

package send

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

// Unconfirmed tracks messages without an idempotency key whose callers may not know the outcome. A caller knows it once the
// answer has been written to its connection, which the node that took the request reports (Told). Until then, the same body
// counts as a retry: it goes out under the same ID, and phones show it once.
//
//	underway -> ended (the outcome is known here) -> reported: forgotten; the same body is a new message
//	                                              -> not reported within reportTimeout: open
//	underway -> open (the outcome is unknown, or the session ends)
//	open     -> underway (the same body came again)
//
// While an answer is on its way, the same body waits to learn whether it is a retry. The next owner reads from the store
// which callers have no answer. Bodies older than autokey.Open are forgotten.
type Unconfirmed struct {
	mu     sync.Mutex // guards what follows
	bodies map[[32]byte][]*UnconfirmedSend
	keys   map[string]*UnconfirmedSend // by the keys of all requests for a body
	swept  time.Time
	loaded bool
	early  map[string]bool // keys that were reported before the store was read
}

// UnconfirmedSend is the entry of one message body.
type UnconfirmedSend struct {
	hash     [32]byte
	keys     []string // the store has the send under the first one
	begun    time.Time
	state    openState
	ended    time.Time
	stored   bool          // the send is in the store
	reported chan struct{} // closed once the caller has the answer
}

// Key returns the key under which the send is stored. Call it only between Begin and End.
func (b *UnconfirmedSend) Key() string { return b.keys[0] }

type openState uint8

const (
	underway openState = iota
	ended
	open
)

const (
	// reportTimeout is how long the report of a written answer may take. It usually takes a millisecond.
	reportTimeout = time.Second
	// sweepInterval is the time between two searches for expired bodies.
	sweepInterval = time.Minute
	// maxEarly limits the keys that are reported before the store is read, which takes milliseconds.
	maxEarly = 1000
)

// add takes over sends from the store whose callers have no answer. It returns the keys of those that were reported
// since, for the store.
func (o *Unconfirmed) add(sends []account.Send) (reported []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.loaded {
		return nil // this session's records are newer
	}
	early := o.early
	o.loaded, o.early = true, nil
	for _, s := range sends {
		if early[s.Key] {
			reported = append(reported, s.Key)
		} else if o.keys[s.Key] == nil {
			o.put(&UnconfirmedSend{
				hash: s.BodyHash, keys: []string{s.Key}, begun: s.Begun, state: open, stored: true, reported: make(chan struct{}),
			})
		}
	}
	return reported
}

func (o *Unconfirmed) put(b *UnconfirmedSend) {
	if o.bodies == nil {
		o.bodies, o.keys = make(map[[32]byte][]*UnconfirmedSend), make(map[string]*UnconfirmedSend)
	}
	o.bodies[b.hash] = append(o.bodies[b.hash], b)
	for _, key := range b.keys {
		o.keys[key] = b
	}
}

// Begin returns the entry for a request without a caller's key: a new one, or that of an earlier request with the same
// body whose caller may not know the outcome. The send goes out under the entry's first key. The caller holds
// the send queue's turn, or the lock of keyed group requests, so that no request with this body comes until it has called end.
func (o *Unconfirmed) Begin(ctx context.Context, key string, hash [32]byte) (*UnconfirmedSend, error) {
	for {
		b, wait := o.claim(key, hash)
		if b != nil {
			return b, nil
		}
		timer := time.NewTimer(time.Until(wait.ended.Add(reportTimeout)))
		select {
		case <-wait.reported:
		case <-timer.C:
			o.mu.Lock()
			if wait.state == ended {
				wait.state = open
			}
			o.mu.Unlock()
		case <-ctx.Done():
			timer.Stop()
			return nil, account.ErrBusy
		}
		timer.Stop()
	}
}

// claim returns the entry for a request, or else the entry that it must wait for, because that caller is about to be
// answered.
func (o *Unconfirmed) claim(key string, hash [32]byte) (b, wait *UnconfirmedSend) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.sweep(time.Now())
	if b := o.keys[key]; b != nil && b.hash == hash { // a retry by the node that took the request
		b.state = underway
		return b, nil
	}
	for _, b := range o.bodies[hash] {
		switch {
		case time.Since(b.begun) > autokey.Open:
		case b.state == open:
			b.state = underway
			b.keys = append(b.keys, key)
			o.keys[key] = b
			return b, nil
		case b.state == ended && wait == nil:
			wait = b
		}
	}
	if wait != nil {
		return nil, wait
	}
	b = &UnconfirmedSend{hash: hash, keys: []string{key}, begun: time.Now(), reported: make(chan struct{})}
	o.put(b)
	return b, nil
}

// End records how a send ended here. stored means that it is in the store, so a frame may have left.
func (o *Unconfirmed) End(b *UnconfirmedSend, stored bool, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	b.stored = b.stored || stored
	switch {
	case !b.stored:
		o.drop(b) // nothing was sent, so the same body is a new message
	case knownOutcome(err):
		b.state, b.ended = ended, time.Now()
	default:
		b.state = open
	}
}

// knownOutcome reports whether an answer with this error settles what became of the message.
func knownOutcome(err error) bool {
	for _, unknown := range []error{
		ownership.ErrUnknownOutcome, account.ErrNotReady, account.ErrStoreUnavailable, account.ErrBusy, account.ErrNoAnswer, context.Canceled,
	} {
		if errors.Is(err, unknown) {
			return false
		}
	}
	return !conn.IsOwnershipError(err)
}

// report removes a send whose caller has the answer. It returns the key under which the send is stored, and whether the
// store must record this.
func (o *Unconfirmed) report(key string) (string, bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.loaded && len(o.early) < maxEarly {
		if o.early == nil {
			o.early = make(map[string]bool)
		}
		o.early[key] = true
	}
	b := o.keys[key]
	if b == nil || b.state == underway {
		return "", false
	}
	o.drop(b)
	return b.keys[0], b.stored
}

// isOpen reports whether a request may be a retry whose caller doesn't know the outcome.
func (o *Unconfirmed) isOpen(key string, hash [32]byte) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if b := o.keys[key]; b != nil && b.hash == hash {
		return true
	}
	return slices.ContainsFunc(o.bodies[hash], func(b *UnconfirmedSend) bool { return b.state == open && time.Since(b.begun) <= autokey.Open })
}

func (o *Unconfirmed) drop(b *UnconfirmedSend) {
	for _, key := range b.keys {
		delete(o.keys, key)
	}
	left := o.bodies[b.hash][:0]
	for _, other := range o.bodies[b.hash] {
		if other != b {
			left = append(left, other)
		}
	}
	if o.bodies[b.hash] = left; len(left) == 0 {
		delete(o.bodies, b.hash)
	}
	close(b.reported)
}

// sweep removes expired bodies.
func (o *Unconfirmed) sweep(now time.Time) {
	if now.Sub(o.swept) < sweepInterval {
		return
	}
	o.swept = now
	for _, list := range o.bodies {
		for _, b := range append([]*UnconfirmedSend(nil), list...) {
			if b.state != underway && now.Sub(b.begun) > autokey.Open {
				o.drop(b)
			}
		}
	}
}

// IsEmpty reports whether no send is being tracked.
func (o *Unconfirmed) IsEmpty() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.keys) == 0 && len(o.bodies) == 0
}

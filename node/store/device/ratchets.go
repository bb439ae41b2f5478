package device

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
)

// ratchets gives one caller at a time the ratchets of an account, from loading them until they are stored. whatsmeow
// only serializes its own sends. Without the turn, an incoming message could load a ratchet that a send to the same
// contact has loaded and not yet stored. One of the two steps would be lost, and the next message would reuse a key.
//
// The turn is held by a send (sending.go), by a decryption, for its transaction, and by messages that whatsmeow sends
// again, for a retry receipt or to the account's own phone. The last kind loads a single ratchet, and whatsmeow doesn't
// say when it gives up instead of storing it. So that turn is a loan, which expires. After that, others may have
// stepped the ratchet, so a ratchet stored by itself must be exactly one step after the stored one.
//
// The latest ratchets are cached. That is safe, because only the owner steps them, and every step is stored before its
// frame leaves. A stale owner still fails at the fence.
type ratchets struct {
	turn   chan struct{}                  // capacity 1; held while ratchets are stepped
	latest *simplelru.LRU[string, []byte] // stored ratchets by Signal address, nil for none; belongs to the holder of the turn

	loanTime time.Duration // how long a loan lasts

	mu   sync.Mutex // guards lent; never held while waiting
	lent *loan      // nil if the turn is not on loan
}

// loan is the turn of a caller that has loaded a single ratchet and should store it shortly.
type loan struct {
	address string
	end     *time.Timer
}

// lendTime is how long a loan lasts. It is far more than a caller needs between loading a ratchet and storing it: to
// look up and store a key, and to encrypt a message.
const lendTime = 3 * time.Second

// keptRatchets is the number of ratchets cached per account. Each takes some 2 to 4 KB.
const keptRatchets = 16

// ErrRatchetMoved means that a ratchet was stepped by someone else between its load and its store. It wraps
// context.Canceled because whatsmeow acknowledges a retry receipt that it failed to answer, unless it was cancelled.
// This way the receipt comes again.
var ErrRatchetMoved = fmt.Errorf("the ratchet has moved on: %w", context.Canceled)

func newRatchets(loanTime time.Duration) *ratchets {
	latest, err := simplelru.NewLRU[string, []byte](keptRatchets, nil)
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	return &ratchets{turn: make(chan struct{}, 1), latest: latest, loanTime: loanTime}
}

// take waits for the turn. give releases it.
func (r *ratchets) take(ctx context.Context) error {
	select {
	case r.turn <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (r *ratchets) give() { <-r.turn }

// lend turns the caller's turn into a loan, for whoever stores the ratchet of that address.
func (r *ratchets) lend(address string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := &loan{address: address}
	l.end = time.AfterFunc(r.loanTime, func() { r.recall(l) })
	r.lent = l
}

// recall ends a loan that has expired.
func (r *ratchets) recall(l *loan) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lent == l {
		r.lent = nil
		r.give()
	}
}

// claim acquires the turn: it takes over the loan for this address if there is one, and otherwise waits.
func (r *ratchets) claim(ctx context.Context, address string) error {
	r.mu.Lock()
	if l := r.lent; l != nil && l.address == address {
		defer r.mu.Unlock()
		l.end.Stop()
		r.lent = nil
		return nil
	}
	r.mu.Unlock()
	return r.take(ctx)
}

// forget clears the cache, whose ratchets may differ from the stored ones.
func (r *ratchets) forget() { r.latest.Purge() }

// last returns the cached ratchet of an address, or nil. The caller holds the turn.
func (r *ratchets) last(address string) []byte {
	ratchet, _ := r.latest.Get(address)
	return ratchet
}

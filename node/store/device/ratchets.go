package device

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"session-manager/node/store/fence"
)

// ratchets is a lock that gives one caller at a time the ratchets of an account, from loading them until they are
// stored. whatsmeow only serializes its own sends. Without the lock, an incoming message could load a ratchet that a
// send to the same contact has loaded and not yet stored. One of the two steps would be lost, and the next message
// would reuse a key.
//
// The lock is held by a send (sending.go), by a decryption, and by messages that whatsmeow resends, for a retry receipt
// or to the account's own phone. The last kind loads a single ratchet, and whatsmeow doesn't report when it gives up
// instead of storing it. So such a caller only gets a loan of the lock, which expires. After that, others may have
// advanced the ratchet, so a ratchet that is stored on its own must be exactly one step ahead of the stored one.
//
// The most recently used ratchets are cached. That is safe, because only the owner advances them, and every step is
// stored before its frame is sent. A stale owner still fails at the fence.
//
// A decryption may release the lock before it is stored. The next holder then stores it first: see decryption.go.
type ratchets struct {
	guard *fence.Guard
	sem   chan struct{}                  // the lock (capacity 1)
	cache *simplelru.LRU[string, []byte] // stored ratchets by Signal address, nil for none; guarded by the lock

	pending atomic.Pointer[decryption] // a decryption that may not be stored yet, or nil; only the lock's holder changes it

	loanTimeout time.Duration // how long a loan lasts

	mu   sync.Mutex // guards lent; never held while waiting
	lent *loan      // nil if the lock is not on loan
}

// loan reserves the lock for a caller that has loaded a single ratchet and should store it shortly.
type loan struct {
	address string
	timer   *time.Timer
}

// defaultLoanTimeout is how long a loan lasts. It is far more than a caller needs between loading a ratchet and storing
// it: to look up and store a key, and to encrypt a message.
const defaultLoanTimeout = 3 * time.Second

// ratchetCacheSize is the number of ratchets cached per account. Each takes some 2 to 4 KB.
const ratchetCacheSize = 16

// ErrRatchetMoved means that another caller advanced a ratchet between its load and its store. It wraps
// context.Canceled because whatsmeow acknowledges a retry receipt that it failed to answer, unless the attempt was
// canceled. This way WhatsApp redelivers the receipt.
var ErrRatchetMoved = fmt.Errorf("the ratchet has moved on: %w", context.Canceled)

func newRatchets(guard *fence.Guard, loanTimeout time.Duration) *ratchets {
	cache, err := simplelru.NewLRU[string, []byte](ratchetCacheSize, nil)
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	return &ratchets{guard: guard, sem: make(chan struct{}, 1), cache: cache, loanTimeout: loanTimeout}
}

// lock acquires the lock and stores the pending decryption. If that fails or ctx ends first, the caller doesn't hold the lock.
func (r *ratchets) lock(ctx context.Context) error {
	select {
	case r.sem <- struct{}{}:
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	err := r.putPending(ctx)
	if err != nil {
		r.unlock()
	}
	return err
}

func (r *ratchets) unlock() { <-r.sem }

// lend converts the caller's lock into a loan, for the caller that next stores the ratchet of that address.
func (r *ratchets) lend(address string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	l := &loan{address: address}
	l.timer = time.AfterFunc(r.loanTimeout, func() { r.expire(l) })
	r.lent = l
}

// expire ends a loan and releases the lock, unless the loan has been claimed.
func (r *ratchets) expire(l *loan) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.lent == l {
		r.lent = nil
		r.unlock()
	}
}

// claim acquires the lock: it takes over the loan for this address if there is one, and otherwise waits.
func (r *ratchets) claim(ctx context.Context, address string) error {
	r.mu.Lock()
	if l := r.lent; l != nil && l.address == address {
		defer r.mu.Unlock()
		l.timer.Stop()
		r.lent = nil
		return nil
	}
	r.mu.Unlock()
	return r.lock(ctx)
}

// clearCache drops all cached ratchets after a rollback.
func (r *ratchets) clearCache() { r.cache.Purge() }

// forget drops the cached ratchets at the addresses of a write that may not have been stored. The caller holds the lock.
func (r *ratchets) forget(written map[string][]byte) {
	for address := range written {
		r.cache.Remove(address)
	}
}

// forgetUsers drops the cached ratchets of all devices of some Signal users. The caller holds the lock.
func (r *ratchets) forgetUsers(users ...string) {
	for _, address := range r.cache.Keys() {
		if slices.Contains(users, signalUser(address)) {
			r.cache.Remove(address)
		}
	}
}

// cached returns the cached ratchet of an address, or nil. The caller holds the lock.
func (r *ratchets) cached(address string) []byte {
	ratchet, _ := r.cache.Get(address)
	return ratchet
}

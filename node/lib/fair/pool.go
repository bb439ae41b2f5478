package fair

import (
	"context"
	"errors"
	"slices"
	"sync"
)

const (
	// shareFactor is how many times the free part of a pool one holder may have.
	shareFactor = 3
	// reserveDivisor gives the part of a pool that is kept for holders who have nothing.
	reserveDivisor = 8
)

// ErrTooLarge means that a reservation is larger than the whole pool.
var ErrTooLarge = errors.New("the reservation is larger than the pool")

// Pool is a limited number of units that holders share. It is safe for concurrent use.
type Pool struct {
	size int64

	mu        sync.Mutex // guards the fields below
	used      int64
	byKey     map[string]int64
	byAccount map[int64]int64
	waiting   map[Holder][]*waiter // each list is in order of arrival, and is never empty
	arrivals  uint64
}

// waiter is a call to Acquire that is waiting for its units.
type waiter struct {
	n       int64
	arrival uint64
	granted chan struct{} // closed when the units are reserved
}

// NewPool returns a pool of size units.
func NewPool(size int64) *Pool {
	return &Pool{size: size, byKey: make(map[string]int64), byAccount: make(map[int64]int64), waiting: make(map[Holder][]*waiter)}
}

// TryAcquire reserves n units for h if its share allows that now, and reports whether it did.
func (p *Pool) TryAcquire(h Holder, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.takeNow(h, n)
}

// Acquire reserves n units for h, and waits until its share allows that. The waiting holder that has the least goes first, and
// one holder's calls are served in order. If Acquire returns an error, it has reserved nothing.
func (p *Pool) Acquire(ctx context.Context, h Holder, n int64) error {
	if n > p.size {
		return ErrTooLarge
	}
	p.mu.Lock()
	if p.takeNow(h, n) {
		p.mu.Unlock()
		return nil
	}
	p.arrivals++
	w := &waiter{n: n, arrival: p.arrivals, granted: make(chan struct{})}
	p.waiting[h] = append(p.waiting[h], w)
	p.mu.Unlock()

	select {
	case <-w.granted:
		return nil
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.Index(p.waiting[h], w); i >= 0 {
		p.dequeue(h, i)
	} else { // the units were granted in the meantime
		p.add(h, -n)
	}
	p.grant()
	return context.Cause(ctx)
}

// Release returns n units that h has reserved.
func (p *Pool) Release(h Holder, n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.add(h, -n)
	p.grant()
}

// InUse returns the number of reserved units.
func (p *Pool) InUse() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}

// takeNow reserves n units for h unless it must wait.
func (p *Pool) takeNow(h Holder, n int64) bool {
	if len(p.waiting[h]) > 0 || !p.allows(h, n) {
		return false
	}
	p.add(h, n)
	return true
}

// allows applies the rule in the package comment. It grows stricter with the amount held, so only the larger share matters.
func (p *Pool) allows(h Holder, n int64) bool {
	free, held := p.size-p.used-n, p.held(h)
	if held == 0 {
		return free >= 0
	}
	return held+n <= shareFactor*free && free >= p.size/reserveDivisor
}

// held returns the larger of the amounts that h's key and account hold.
func (p *Pool) held(h Holder) int64 { return max(p.byKey[h.Key], p.byAccount[h.Account]) }

// grant serves waiting holders until none is allowed what it asks for.
func (p *Pool) grant() {
	for p.used < p.size {
		var next *waiter
		var holder Holder
		var least int64
		for h, queue := range p.waiting {
			w, held := queue[0], p.held(h)
			if (next == nil || held < least || held == least && w.arrival < next.arrival) && p.allows(h, w.n) {
				next, holder, least = w, h, held
			}
		}
		if next == nil {
			return
		}
		p.dequeue(holder, 0)
		p.add(holder, next.n)
		close(next.granted)
	}
}

func (p *Pool) dequeue(h Holder, i int) {
	if p.waiting[h] = slices.Delete(p.waiting[h], i, i+1); len(p.waiting[h]) == 0 {
		delete(p.waiting, h)
	}
}

func (p *Pool) add(h Holder, n int64) {
	p.used += n
	addTo(p.byKey, h.Key, n)
	addTo(p.byAccount, h.Account, n)
}

// addTo changes an amount in held. It stores nothing for the zero ID, and removes amounts that reach zero.
func addTo[ID comparable](held map[ID]int64, id ID, n int64) {
	var none ID
	if id == none {
		return
	}
	if held[id] += n; held[id] == 0 {
		delete(held, id)
	}
}

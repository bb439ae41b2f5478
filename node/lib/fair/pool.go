package fair

import (
	"context"
	"errors"
	"math"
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
	size         int64
	keyLimit     int64
	accountLimit int64
	noReserve    bool

	mu        sync.Mutex // guards the fields below
	used      int64
	byKey     map[string]int64
	byAccount map[int64]int64
	waiting   map[Holder][]*waiter // each list is in order of arrival, and is never empty
	// The waiting holders are ordered too, so that a release needn't look at each of thousands.
	line    []Holder            // the tenants that wait, in the order of their turns
	members map[Holder][]Holder // the waiting holders of each of those tenants, in the order of their turns
}

// waiter is a call to Acquire that is waiting for its units.
type waiter struct {
	n       int64
	granted chan struct{} // closed when the units are reserved
}

// NewPool returns a pool of size units.
func NewPool(size int64) *Pool {
	return &Pool{
		size: size, keyLimit: size, accountLimit: size,
		byKey: make(map[string]int64), byAccount: make(map[int64]int64),
		waiting: make(map[Holder][]*waiter), members: make(map[Holder][]Holder),
	}
}

// WithKeyLimit limits each API key to n units, even if its share is larger. It returns p, which must not be in use yet.
func (p *Pool) WithKeyLimit(n int64) *Pool {
	p.keyLimit = n
	return p
}

// WithAccountLimit is like WithKeyLimit, for each account.
func (p *Pool) WithAccountLimit(n int64) *Pool {
	p.accountLimit = n
	return p
}

// WithoutReserve lets one holder take the whole pool, so that only the order of waiting holders is fair. It suits a few slots for work
// that is certain to end, where a reserve would leave CPUs idle. It returns p, which must not be in use yet.
func (p *Pool) WithoutReserve() *Pool {
	p.noReserve = true
	return p
}

// TryAcquire reserves n units for h if its share allows that now, and reports whether it did.
func (p *Pool) TryAcquire(h Holder, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.takeNow(h, n)
}

// TryAcquireUpTo is like TryAcquire, but ignores h's share if h would then hold at most allowance units. It lets a single request
// finish even if it needs most of the pool.
func (p *Pool) TryAcquireUpTo(h Holder, n, allowance int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held(h)+n > allowance || p.used+n > p.size {
		return p.takeNow(h, n)
	}
	p.add(h, n)
	return true
}

// Acquire reserves n units for h, and waits until its share allows that. The waiting holder that has the least goes first, holders
// with equal amounts take turns, and one holder's calls are served in order. If Acquire returns an error, it has reserved nothing.
func (p *Pool) Acquire(ctx context.Context, h Holder, n int64) error {
	if n > p.size {
		return ErrTooLarge
	}
	p.mu.Lock()
	if p.takeNow(h, n) {
		p.mu.Unlock()
		return nil
	}
	w := &waiter{n: n, granted: make(chan struct{})}
	p.enqueue(h, w)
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
	if len(p.waiting[h]) > 0 || !p.allows(h, n) || p.held(h) > 0 && p.hasEmptyHandedWaiter() {
		return false
	}
	p.add(h, n)
	return true
}

// allows applies the rule in the package comment. It grows stricter with the amount held, so only the larger share matters.
func (p *Pool) allows(h Holder, n int64) bool {
	free, held := p.size-p.used-n, p.held(h)
	switch {
	case held == 0:
		return free >= 0
	case h.Key != "" && p.byKey[h.Key]+n > p.keyLimit, h.Account != 0 && p.byAccount[h.Account]+n > p.accountLimit:
		return false
	case p.noReserve:
		return free >= 0
	}
	return held+n <= shareFactor*free && free >= p.size/reserveDivisor
}

// hasEmptyHandedWaiter reports whether a holder that has nothing is waiting. The others then get no more, because a steady flow of their
// small reservations would keep a large one waiting forever.
func (p *Pool) hasEmptyHandedWaiter() bool {
	isEmptyHanded := func(h Holder) bool { return p.held(h) == 0 }
	return slices.ContainsFunc(p.line, func(tenant Holder) bool {
		return isEmptyHanded(tenant) && slices.ContainsFunc(p.members[tenant], isEmptyHanded)
	})
}

// held returns the larger of the amounts that h's key and account hold.
func (p *Pool) held(h Holder) int64 { return max(p.byKey[h.Key], p.byAccount[h.Account]) }

// grant serves waiting holders until none is allowed what it asks for.
func (p *Pool) grant() {
	for p.used < p.size {
		h, found := p.next()
		if !found || p.held(h) > 0 && p.hasEmptyHandedWaiter() {
			return
		}
		w := p.waiting[h][0]
		p.dequeue(h, 0)
		p.sendToBack(h)
		p.add(h, w.n)
		close(w.granted)
	}
}

// next returns the waiting holder that has the least among those who are allowed what they ask for. A tie goes to the first in line.
func (p *Pool) next() (best Holder, found bool) {
	least := int64(math.MaxInt64)
	for _, tenant := range p.line {
		if least == 0 {
			break
		}
		if !p.allows(tenant, 1) {
			continue
		}
		for _, h := range p.members[tenant] {
			if least <= p.held(tenant) { // no member has less than its key
				break
			}
			if held := p.held(h); held < least && p.allows(h, p.waiting[h][0].n) {
				best, least, found = h, held, true
			}
		}
	}
	return best, found
}

// sendToBack puts a holder that was just served, and its tenant, behind all others. Without that, a holder with a long queue would win
// every tie in a pool of one slot.
func (p *Pool) sendToBack(h Holder) {
	tenant := h.tenant()
	if len(p.members[tenant]) > 0 {
		p.line = append(without(p.line, tenant), tenant)
	}
	if len(p.waiting[h]) > 0 {
		p.members[tenant] = append(without(p.members[tenant], h), h)
	}
}

func (p *Pool) enqueue(h Holder, w *waiter) {
	if p.waiting[h] = append(p.waiting[h], w); len(p.waiting[h]) > 1 {
		return
	}
	tenant := h.tenant()
	if p.members[tenant] = append(p.members[tenant], h); len(p.members[tenant]) == 1 {
		p.line = append(p.line, tenant)
	}
}

func (p *Pool) dequeue(h Holder, i int) {
	if p.waiting[h] = slices.Delete(p.waiting[h], i, i+1); len(p.waiting[h]) > 0 {
		return
	}
	delete(p.waiting, h)
	tenant := h.tenant()
	if p.members[tenant] = without(p.members[tenant], h); len(p.members[tenant]) == 0 {
		delete(p.members, tenant)
		p.line = without(p.line, tenant)
	}
}

// without removes h from a list that contains it.
func without(list []Holder, h Holder) []Holder {
	i := slices.Index(list, h)
	return slices.Delete(list, i, i+1)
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

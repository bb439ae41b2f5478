package claims

import (
	"errors"
	"time"
)

// ErrFull means that this node has reached its limit of accounts.
var ErrFull = errors.New("this node is full")

// capacity limits how many accounts a node keeps. A full node reports that to the others, which then place unowned accounts
// elsewhere. It keeps those it has, and counts as full until a sixteenth of them is gone, so that it doesn't flap.
type capacity struct {
	limit int   // 0: no limit
	err   error // ErrFull, with advice for the operator
	full  bool

	shortage error // ErrFull with advice if the node is full for a reason other than limit, or nil
	starts   int   // how many more queued accounts may start; see AllowStarts
}

// update sets the number of accounts kept. It reports whether full has changed.
func (c *capacity) update(kept int) (changed bool) {
	before := c.full
	switch {
	case c.limit == 0:
	case kept >= c.limit:
		c.full = true
	case kept <= c.limit-max(1, c.limit/16):
		c.full = false
	}
	return c.full != before
}

// updateCapacity must be called with k.mu held after an entry was added or removed.
func (k *Keeper) updateCapacity() {
	if !k.capacity.update(len(k.entries)) {
		return
	}
	if k.capacity.full {
		k.log.Warn("node is full; new accounts go to other nodes", "err", k.capacity.err)
	}
	k.capacityChanged.Broadcast()
}

// CapacityChanged returns a channel that is closed when this node becomes full or can acquire accounts again.
func (k *Keeper) CapacityChanged() <-chan struct{} { return k.capacityChanged.Wait() }

// Full reports whether this node is at its limit of accounts.
func (k *Keeper) Full() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.capacity.full
}

// MaxAccounts returns the limit of accounts; 0 means none.
func (k *Keeper) MaxAccounts() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.capacity.limit
}

// SetShortage makes the keeper reject new and queued accounts with err, which wraps ErrFull, until it is called with nil.
func (k *Keeper) SetShortage(err error) {
	k.mu.Lock()
	defer k.mu.Unlock()

	if err == k.capacity.shortage {
		return
	}

	k.capacity.shortage = err
	if err != nil {
		k.flush(err)
	}
	k.capacityChanged.Broadcast()
}

// startupTime is how long after its start a session may still allocate much of its memory.
const startupTime = 2 * time.Second

// AllowStarts lets n accounts start until the next call, including those that are still starting. Others stay in the queue. A measurement
// of free memory doesn't include the starting accounts yet, and a failover queues hundreds at once. Before the first call, all may start.
func (k *Keeper) AllowStarts(n int) {
	k.mu.Lock()
	defer k.mu.Unlock()

	settled := time.Now().Add(-startupTime)
	for _, en := range k.entries {
		if en.lease != nil && (en.session == nil || en.startedAt.After(settled)) {
			n--
		}
	}

	k.capacity.starts = n
	if k.queue.Len() > 0 {
		k.wakeUp()
	}
}

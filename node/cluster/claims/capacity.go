package claims

import "errors"

// ErrFull means that this node has reached its limit of accounts.
var ErrFull = errors.New("this node is full")

// capacity limits how many accounts a node keeps. A full node reports that to the others, which then place unowned accounts
// elsewhere. It keeps those it has, and counts as full until a sixteenth of them is gone, so that it doesn't flap.
type capacity struct {
	most int   // limit; 0: none
	why  error // ErrFull, with advice for the operator
	full bool
}

// update sets the number of accounts kept. It reports whether full has changed.
func (c *capacity) update(kept int) (changed bool) {
	before := c.full
	switch {
	case c.most == 0:
	case kept >= c.most:
		c.full = true
	case kept <= c.most-max(1, c.most/16):
		c.full = false
	}
	return c.full != before
}

// updateCapacity is called when an entry was added or removed. Holds mu.
func (k *Keeper) updateCapacity() {
	if !k.capacity.update(len(k.entries)) {
		return
	}
	if k.capacity.full {
		k.log.Warn("no more clientes are taken: others take them, where they have room", "err", k.capacity.why)
	}
	k.able.Raise()
}

// Able returns a channel that is closed when this node becomes able to take accounts again, or becomes full.
func (k *Keeper) Able() <-chan struct{} { return k.able.Wait() }

// Full reports whether this node is at its limit of accounts.
func (k *Keeper) Full() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.capacity.full
}

// Most returns the limit of accounts; 0 means none.
func (k *Keeper) Most() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.capacity.most
}

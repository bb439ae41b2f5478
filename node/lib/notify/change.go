// Package notify lets any number of goroutines wait for the next change of some shared state.
package notify

import "sync"

// Change broadcasts changes of some state to waiting goroutines. Call Wait before reading the state, or a change in
// between is missed. The zero value is ready to use.
type Change struct {
	mu   sync.Mutex    // guards next
	next chan struct{} // closed by Broadcast; nil while there are no waiters
}

// Wait returns a channel that is closed at the next change.
func (c *Change) Wait() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next == nil {
		c.next = make(chan struct{})
	}
	return c.next
}

// Broadcast wakes all current waiters.
func (c *Change) Broadcast() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.next != nil {
		close(c.next)
		c.next = nil
	}
}

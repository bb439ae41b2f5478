// Package notify wakes whoever waits for the next change of something.
package notify

import "sync"

// Change wakes everybody who waits for the next change of something. Take Wait's channel before looking at that
// something, or a change in between goes unnoticed. The zero value is ready.
type Change struct {
	mu   sync.Mutex    // guards next
	next chan struct{} // closed by Raise; nil while nobody waits
}

// Wait returns a channel that is closed at the next change.
func (s *Change) Wait() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next == nil {
		s.next = make(chan struct{})
	}
	return s.next
}

// Raise says that something has changed.
func (s *Change) Raise() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.next != nil {
		close(s.next)
		s.next = nil
	}
}

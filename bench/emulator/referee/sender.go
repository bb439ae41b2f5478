package referee

import "sync"

// Sender detects duplicates among one account's messages by their IDs. It is safe for concurrent use.
type Sender struct {
	referee *Referee

	mu       sync.Mutex // guards the fields below
	accepted map[string]struct{}
	retries  map[string]int // outstanding retry requests by message ID
}

// Sender returns a new tracker for one account.
func (r *Referee) Sender() *Sender {
	return &Sender{referee: r, accepted: make(map[string]struct{}), retries: make(map[string]int)}
}

// RetryRequested records that a device has requested a resend.
func (s *Sender) RetryRequested(id string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.retries[id]++
}

// Message records an accepted message, or a duplicate if its ID was seen before. It ignores a repeated ID that targets
// a single device (resend) or that a device has requested.
func (s *Sender) Message(ev Event, resend bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ev.Kind = KindMessage
	if _, seen := s.accepted[ev.ID]; seen {
		if s.takeRetryLocked(ev.ID) || resend {
			return
		}
		ev.Kind = KindDuplicate
	}
	s.accepted[ev.ID] = struct{}{}
	s.referee.Record(ev)
}

// takeRetryLocked consumes one retry request for a message and reports whether there was one.
func (s *Sender) takeRetryLocked(id string) bool {
	left, ok := s.retries[id]
	switch {
	case left > 1:
		s.retries[id]--
	case ok:
		delete(s.retries, id)
	}
	return ok
}

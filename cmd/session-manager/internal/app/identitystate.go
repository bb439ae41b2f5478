package app

import (
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/fence"
)

// identityState is the store's identity as the node has last read it.
type identityState struct {
	mu     sync.Mutex // guards the fields below
	readAt time.Time
	record fence.IdentityRecord
}

// update records the result of a read that began at readAt. Concurrent reads may finish out of order.
func (s *identityState) update(readAt time.Time, record fence.IdentityRecord) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !readAt.Before(s.readAt) {
		s.readAt = readAt
		s.record = record
	}
}

func (s *identityState) get() fence.IdentityRecord {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.record
}

// isSuspended reports whether a restored store is on hold. A suspension begins and ends with a new generation, in which all sessions
// restart, so a session needs to look only once.
func (s *identityState) isSuspended() bool { return s.get().Copy.Restore.Suspended }

// suspension returns account.ErrSuspended or nil.
func (s *identityState) suspension() error {
	if s.isSuspended() {
		return account.ErrSuspended
	}
	return nil
}

package phone

import "sync"

// mailbox is a queue of stanzas with at most one reader.
type mailbox struct {
	mu        sync.Mutex // guards the fields below
	queue     []node
	busy      bool
	away      bool       // reading is paused
	arrived   int        // total number of stanzas added
	processed int        // total number of stanzas fully processed
	cond      *sync.Cond // signals changes to processed and busy
}

// put appends a stanza and reports whether the caller must start a reader.
func (m *mailbox) put(n node) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.queue = append(m.queue, n)
	m.arrived++
	return m.claimLocked()
}

// waitProcessed waits until all stanzas that have arrived so far are processed, or the reader stops.
func (m *mailbox) waitProcessed() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for arrived := m.arrived; m.busy && m.processed < arrived; {
		m.cond.Wait()
	}
}

// setAway pauses or resumes reading. It reports whether the caller must start a reader.
func (m *mailbox) setAway(away bool) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.away = away
	return len(m.queue) > 0 && m.claimLocked()
}

func (m *mailbox) claimLocked() bool {
	if m.busy || m.away {
		return false
	}
	m.busy = true
	return true
}

// close releases all waiters after a reader has failed to start.
func (m *mailbox) close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.busy, m.away = false, true
	m.cond.Broadcast()
}

// drain calls handle for each queued stanza in order. more reports whether another stanza is already queued.
func (m *mailbox) drain(handle func(n node, more bool)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for len(m.queue) > 0 && !m.away {
		next := m.queue[0]
		m.queue = m.queue[1:]
		more := len(m.queue) > 0
		m.mu.Unlock()
		handle(next, more)
		m.mu.Lock()
		m.processed++
		m.cond.Broadcast()
	}
	m.busy = false
	if len(m.queue) == 0 {
		m.queue = nil
	}
	m.cond.Broadcast()
}

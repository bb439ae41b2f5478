package cluster

import (
	"maps"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// runs returns the running sessions by account.
func (s *simulation) runs() map[ownership.Cliente]*simSession {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.running)
}

// An account gets paired without any node being notified. It runs after the next sweep, and the other sessions are
// unaffected.
func TestRule10Sweep(t *testing.T) {
	s := newSimulation(1, "")
	s.scripted = true
	bubble.Test(t, func(t *testing.T) {
		defer s.start()()
		time.Sleep(6 * time.Second) // the others run by then
		before := s.runs()
		const paired = simAccounts + 1
		s.store.mu.Lock()
		s.store.paired = append(s.store.paired, paired)
		s.store.mu.Unlock()
		time.Sleep(ownership.DefaultTiming().Sweep)
		after := s.runs()
		if after[paired] == nil {
			t.Error("the paired account doesn't run after a sweep")
		}
		for c := ownership.Cliente(1); c < simUnpaired; c++ {
			if before[c] == nil || after[c] != before[c] {
				t.Errorf("the session of account %s is missing or was restarted", c)
			}
		}
	})
	if t.Failed() {
		t.Logf("trace:\n%s", &s.trace)
	}
}

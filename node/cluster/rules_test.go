package cluster

import (
	"maps"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// runs returns the session of each cliente that runs.
func (s *simulation) runs() map[ownership.Cliente]*simSession {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.running)
}

// Nobody tells any node that a cliente has been paired. It runs after the next sweep, and the other sessions stay.
func TestRule10Sweep(t *testing.T) {
	s := newSimulation(1, "")
	s.scripted = true
	bubble.Test(t, func(t *testing.T) {
		defer s.begin()()
		time.Sleep(6 * time.Second) // the others run by then
		before := s.runs()
		const paired = simClientes + 1
		s.store.mu.Lock()
		s.store.paired = append(s.store.paired, paired)
		s.store.mu.Unlock()
		time.Sleep(ownership.DefaultTiming().Sweep)
		after := s.runs()
		if after[paired] == nil {
			t.Error("does not run after a sweep")
		}
		for c := ownership.Cliente(1); c < simUnpaired; c++ {
			if before[c] == nil || after[c] != before[c] {
				t.Errorf("cliente %s has another session than before, or none", c)
			}
		}
	})
	if t.Failed() {
		t.Logf("what happened:\n%s", &s.trace)
	}
}

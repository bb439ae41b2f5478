package cluster

import (
	"maps"
	"testing"
	"time"

	"session-manager/node/cluster/reconcile"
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
		paired := s.store.importAccount()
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

// A node that misses events of its view or changes of the store strands accounts, which shows that the simulation depends on both. The
// next full pass starts those accounts.
func TestRule10FullPassRepairsLosses(t *testing.T) {
	for _, mutant := range []string{"events lost", "changes lost"} {
		t.Run(mutant, func(t *testing.T) {
			for seed := range uint64(100) {
				s, exposed := newSimulation(seed, mutant), false
				bubble.Test(t, func(t *testing.T) {
					defer s.start()()
					s.injectFaultsAndHeal()
					if exposed = len(s.stranded()) > 0; !exposed {
						return
					}
					for end := time.Now().Add(reconcile.FullPassInterval * 5 / 4); len(s.stranded()) > 0; time.Sleep(time.Second) {
						if time.Now().After(end) {
							t.Fatalf("seed %d: accounts %v don't run after a full pass", seed, s.stranded())
						}
					}
				})
				for _, violation := range append(s.overlaps, s.store.stale...) {
					t.Errorf("seed %d: %s", seed, violation)
				}
				if exposed {
					return
				}
			}
			t.Error("no account was stranded in 100 runs")
		})
	}
}

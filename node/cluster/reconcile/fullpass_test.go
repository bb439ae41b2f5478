package reconcile

import (
	"testing"
	"time"
)

// A regular pass finds an account whose event was lost, and stops counting one whose row was deleted unnoticed.
func TestRule10RegularFullPass(t *testing.T) {
	withReconciler(t, 10, func(t *testing.T, s *sweepTest) {
		s.loseOwner(4)
		s.wait(time.Second)
		s.store.with(func() { delete(s.store.needing, 4) })
		s.setOwned(false, 5, 6)
		s.store.takeWork()
		s.wait(FullPassInterval - time.Minute)
		if work := s.store.takeWork(); work != (storeWork{}) || s.unowned(t) != 1 {
			t.Errorf("before the pass: work %+v, %d unowned", work, s.unowned(t))
		}
		s.wait(FullPassInterval / 2)
		if work := s.store.takeWork(); work.pages != 1 || s.unowned(t) != 2 {
			t.Errorf("after the pass: work %+v, %d unowned", work, s.unowned(t))
		}
	})
}

func TestNewLeaseCausesFullPass(t *testing.T) {
	withReconciler(t, 10, func(t *testing.T, s *sweepTest) {
		s.setOwned(false, 5)
		s.node.CutEtcd(true)
		s.wait(2 * s.node.Timing.TTL)
		s.node.CutEtcd(false)
		s.wait(time.Minute)
		if work := s.store.takeWork(); work.pages != 2 || s.unowned(t) != 1 {
			t.Errorf("work %+v, %d unowned", work, s.unowned(t))
		}
	})
}

// If more rows have changed than one statement returns, a full pass finds the others.
func TestBulkChangeCausesFullPass(t *testing.T) {
	withReconciler(t, 1, func(t *testing.T, s *sweepTest) {
		s.store.write(true, accountRange(2, 2*batchSize)...)
		s.wait(2 * s.node.Timing.Sweep)
		if got, want := s.unowned(t), 2*batchSize-1; got != want {
			t.Errorf("%d are unowned, want %d", got, want)
		}
	})
}

// A failover interrupts a full pass, which continues afterward.
func TestFailoverComesBeforeFullPass(t *testing.T) {
	withReconciler(t, 5*batchSize-1, func(t *testing.T, s *sweepTest) {
		s.place.Place([]string{"n1"}, nil)
		s.loseOwner(4 * batchSize)
		s.wait(s.node.Timing.SweepDebounce)
		pages := s.store.takeWork().pages
		if !s.node.Keeper.Manages(4*batchSize) || pages > 2 {
			t.Errorf("after %d pages, the account was started: %v", pages, s.node.Keeper.Manages(4*batchSize))
		}
		s.wait(time.Second)
		if pages += s.store.takeWork().pages; pages != 5 {
			t.Errorf("%d pages, want 5", pages)
		}
	})
}

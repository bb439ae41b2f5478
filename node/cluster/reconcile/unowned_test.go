package reconcile

import (
	"testing"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

// Accounts that move between other nodes cost no query, and all accounts are read only once.
func TestRule10SweepsAtRestReadNoAccounts(t *testing.T) {
	withReconciler(t, 2*batchSize+1, func(t *testing.T, s *sweepTest) {
		for c := range ownership.Cliente(300) {
			s.events <- etcd.Event{Kind: etcd.OwnerGone, Cliente: c + 1}
			s.events <- etcd.Event{Kind: etcd.OwnerSet, Cliente: c + 1}
			s.wait(200 * time.Millisecond)
		}
		if got, want := s.store.takeWork(), (storeWork{pages: 3}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

// The accounts of a dead node are looked up once, in batches, and counted until they have owners, wherever they are placed.
func TestFailoverCostsFewQueries(t *testing.T) {
	withReconciler(t, 3*batchSize, func(t *testing.T, s *sweepTest) {
		s.wait(time.Second)
		s.store.takeWork()
		lost := accountRange(1, 2*batchSize)
		s.loseOwner(lost...)
		s.wait(s.node.Timing.SweepDebounce)
		if got := s.unowned(t); got != len(lost) {
			t.Errorf("%d are unowned, want %d", got, len(lost))
		}
		s.setOwned(true, lost[1:]...)
		s.wait(time.Minute)
		if got, want := s.store.takeWork(), (storeWork{lookups: 2, lookedUp: len(lost)}); got != want || s.unowned(t) != 1 {
			t.Errorf("got %+v, want %+v; %d are unowned, want 1", got, want, s.unowned(t))
		}
	})
}

// An account is counted as unowned from the sweep after its import until the sweep after its export.
func TestChangedRowsAreCounted(t *testing.T) {
	withReconciler(t, 3, func(t *testing.T, s *sweepTest) {
		for _, want := range []int{1, 0} {
			s.store.takeWork()
			s.store.write(want == 1, 2, 9) // account 2 has an owner
			s.wait(s.node.Timing.Sweep)
			if work := s.store.takeWork(); work != (storeWork{changed: 2, lookups: 1, lookedUp: 1}) || s.unowned(t) != want {
				t.Errorf("work %+v; %d are unowned, want %d", work, s.unowned(t), want)
			}
		}
	})
}

// After a change of the ring, only unowned accounts are looked up. One whose row was deleted meanwhile isn't started.
func TestRingChangeStartsUnownedAccounts(t *testing.T) {
	withReconciler(t, 100, func(t *testing.T, s *sweepTest) {
		s.loseOwner(5, 6)
		s.wait(time.Second)
		s.store.with(func() { delete(s.store.needing, 6) })
		s.store.takeWork()
		s.place.Place([]string{"n1"}, nil)
		s.events <- etcd.Event{Kind: etcd.MemberGone, Member: etcd.Member{Name: "n2"}}
		s.wait(s.node.Timing.SweepDebounce)
		if work := s.store.takeWork(); work != (storeWork{lookups: 1, lookedUp: 2}) || !s.node.Keeper.Manages(5) || s.node.Keeper.Count() != 1 {
			t.Errorf("work %+v; %d accounts were started", work, s.node.Keeper.Count())
		}
	})
}

// Whichever query fails, all accounts start once it works again: one that was released, one of a dead node, an imported one, and one
// that only the first full pass can find.
func TestFailedQueriesLoseNothing(t *testing.T) {
	for _, method := range []string{"NeedingOwner", "Changes", "ScanNeedingOwner"} {
		t.Run(method, func(t *testing.T) {
			withReconciler(t, batchSize+1, func(t *testing.T, s *sweepTest) {
				s.store.with(func() { s.store.failing = method })
				s.place.Place([]string{"n1"}, nil)
				s.setOwned(false, 5, batchSize+1)
				s.events <- etcd.Event{Kind: etcd.OwnerGone, Cliente: 5}
				s.loseOwner(6)
				s.wait(time.Second)
				s.store.write(true, 2*batchSize)
				s.wait(time.Minute)
				s.store.with(func() { s.store.failing = "" })
				s.wait(s.node.Timing.Sweep)
				if n := s.node.Keeper.Count(); n != 4 {
					t.Errorf("%d of 4 accounts were started", n)
				}
			})
		})
	}
}

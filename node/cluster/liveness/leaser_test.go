package liveness_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/ownership"
)

func TestLeaseIsRenewed(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		time.Sleep(time.Hour)
		if l.Etcd.Granted() != 1 || s.Hold.Check(time.Now()) != nil {
			t.Errorf("%d leases in an hour, hold: %v", l.Etcd.Granted(), s.Hold.Check(time.Now()))
		}
	})
}

// Rules 1 and 13: the possible results of a Recheck while the node holds a lease.
func TestRule1RecheckUnderALease(t *testing.T) {
	for name, c := range map[string]struct {
		found      livenesstest.Binding
		runs       bool
		takes      bool
		generation int64 // generation of the next lease; 0: none is granted
	}{
		"unchanged":          {livenesstest.Binding{Generation: 1}, true, true, 1},
		"a new generation":   {livenesstest.Binding{Generation: 2}, false, true, 2},
		"another database":   {livenesstest.Binding{Generation: 0, Err: ownership.ErrOtherDatabase}, false, false, 0},
		"a replaced primary": {livenesstest.Binding{Generation: 0, Err: ownership.ErrOldStore}, false, false, 0},
		"etcd restored":      {livenesstest.Binding{Generation: 0, Err: ownership.ErrRestored}, true, false, 1},
		"store unavailable":  {livenesstest.Binding{Generation: 0, Err: fake.ErrInjected}, true, true, 1},
	} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			s := l.Own(t, 5)
			l.Binding.Store(&c.found)
			l.Recheck(context.Background())
			l.Publish(context.Background()) // as each sweep does
			time.Sleep(2 * l.Timing.Renew)
			if s.Runs() != c.runs || l.Keeper.Accepting() != c.takes {
				t.Errorf("%s: runs %v, takes %v", name, s.Runs(), l.Keeper.Accepting())
			}
			lease := l.Keeper.Lease()
			if (lease != nil) != (c.generation != 0) || lease != nil && l.Keeper.Token(1).Generation != c.generation {
				t.Errorf("%s: lease %v, tokens %v", name, lease, l.Keeper.Token(1))
			}
			if err := l.Reason.Get(); lease == nil && !errors.Is(err, c.found.Err) {
				t.Errorf("%s: not ready: %v", name, err)
			}
		})
	}
}

// Invariant A: everything on a lease has ended before etcd can end the lease.
func TestCutOffNodeStopsBeforeItsLeaseEnds(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		cutAt := time.Now()
		l.Etcd.SetCut(true)
		<-s.Done
		if elapsed := time.Since(cutAt); elapsed > l.Timing.TTL-l.Timing.Margin || elapsed < l.Timing.TTL-l.Timing.Margin-l.Timing.Renew {
			t.Errorf("stopped %v after the cut", elapsed)
		}
		if !errors.Is(context.Cause(s.Hold.Context()), ownership.ErrLeaseLost) {
			t.Errorf("hold: %v", context.Cause(s.Hold.Context()))
		}
		synctest.Wait()
		if l.Reason.Get() == nil {
			t.Error("the node reports ready")
		}
		l.Etcd.SetCut(false)
		time.Sleep(10 * time.Second)
		if l.Etcd.Granted() != 2 || l.Reason.Get() != nil {
			t.Errorf("%d leases, reason %v", l.Etcd.Granted(), l.Reason.Get())
		}
	})
}

func TestLeaseEndedByEtcdStopsEverything(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		l.Etcd.End(1)
		start := time.Now()
		<-s.Done
		if elapsed := time.Since(start); elapsed > l.Timing.RevokedTakeoverDelay()-l.Timing.Stop {
			t.Errorf("noticed after %v", elapsed)
		}
	})
}

// If a session doesn't end, the process exits, because another node is about to own the account.
func TestRule6ReleaseInTimeOrExit(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Sessions.Stuck = true
		l.Own(t, 5)
		l.Etcd.SetCut(true)
		start := time.Now()
		<-l.Exited
		if elapsed := time.Since(start); elapsed > l.Timing.TTL-l.Timing.Margin+l.Timing.Exit {
			t.Errorf("exited after %v", elapsed)
		}
	})
}

// Rule 14: a restarted node revokes the lease of its previous incarnation, and no other.
func TestRule14RestartRevokesPreviousLease(t *testing.T) {
	for incarnation, revoked := range map[string]bool{"past": true, "a stranger's": false} {
		livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
			l.Etcd.Mu.Lock()
			l.Etcd.Alive[99] = true
			l.Etcd.Members = map[string]etcd.Member{"n1": {Name: "n1", Incarnation: incarnation, Lease: 99}}
			l.Etcd.Mu.Unlock()
			l.Etcd.End(1) // to make it request a new one
			time.Sleep(3 * time.Second)
			l.Etcd.Mu.Lock()
			defer l.Etcd.Mu.Unlock()
			if l.Etcd.Alive[99] == revoked {
				t.Errorf("%s: revoked %v", incarnation, !l.Etcd.Alive[99])
			}
			if (l.Etcd.Members["n1"].Incarnation == "now") != revoked {
				t.Errorf("%s: member is %+v", incarnation, l.Etcd.Members["n1"])
			}
		})
	}
}

// Rule 8: after three losses in ten minutes the node takes no accounts for a while, and publishes that.
func TestRule8NodeRestsAfterThreeLosses(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		for range 3 {
			l.Etcd.Mu.Lock()
			last := l.Etcd.Next
			l.Etcd.Mu.Unlock()
			l.Etcd.End(last)
			time.Sleep(3 * time.Second)
		}
		m, _, _ := l.Etcd.Member(context.Background(), "n1")
		if m.State != etcd.StateResting {
			t.Errorf("state %q", m.State)
		}
		if _, _, err := l.Keeper.Session(context.Background(), 5, ownership.Urgent); !errors.Is(err, liveness.ErrFlapping) {
			t.Errorf("got %v, want ErrFlapping", err)
		}
		time.Sleep(2 * l.Timing.FlapUnit)
		l.Publish(context.Background())
		if m, _, _ := l.Etcd.Member(context.Background(), "n1"); m.State != etcd.StateReady {
			t.Errorf("state %q after its rest", m.State)
		}
	})
}

func TestRule13FailoversDoNotMakeANodeRest(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		for generation := int64(2); generation <= 4; generation++ {
			l.Binding.Store(&livenesstest.Binding{Generation: generation})
			l.Recheck(t.Context())
			time.Sleep(3 * time.Second)
		}

		if token := l.Own(t, 5).Hold.Token(); token.Generation != 4 {
			t.Errorf("the account runs with token %s, want generation 4", token)
		}
	})
}

// A node rests to leave accounts to more stable nodes. If no other node takes accounts, it doesn't rest.
func TestNodeDoesNotRestIfNoOtherIsReady(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Others.Store(&[]etcd.Member{
			{Name: "n1", State: etcd.StateReady}, {Name: "n2", State: etcd.StateResting}, {Name: "n3", State: etcd.StateDraining}})
		for range 4 {
			l.Etcd.Mu.Lock()
			last := l.Etcd.Next
			l.Etcd.Mu.Unlock()
			l.Etcd.End(last)
			time.Sleep(3 * time.Second)
		}
		l.Own(t, 5)
		// When another node becomes ready, this one stays ready, because its rest has ended.
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady}})
		l.Publish(context.Background())
		if m, _, _ := l.Etcd.Member(context.Background(), "n1"); m.State != etcd.StateReady {
			t.Errorf("state %q", m.State)
		}
	})
}

func TestDrainingNodeTakesNothing(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		l.Drain(context.Background())
		if m, _, _ := l.Etcd.Member(context.Background(), "n1"); m.State != etcd.StateDraining {
			t.Errorf("state %q", m.State)
		}
		if _, _, err := l.Keeper.Session(context.Background(), 6, ownership.Urgent); !errors.Is(err, ownership.ErrDraining) {
			t.Errorf("got %v, want ErrDraining", err)
		}
		if err := s.Hold.Check(time.Now()); err != nil {
			t.Errorf("the running session was stopped: %v", err)
		}
	})
}

package liveness_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/ownership"
)

// withStore runs a test on a node with accounts 5 and 6 and a reachable store.
func withStore(t *testing.T, test func(t *testing.T, l *livenesstest.Node, five, six *fake.Session)) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Store.With(func() { l.Store.Cut = false })
		five, six := l.Own(t, 5), l.Own(t, 6)
		time.Sleep(time.Minute)
		synctest.Wait() // a renewal is due now: it must not fall between the steps of a fault
		l.Store.With(func() {
			if l.Store.Polls > 0 {
				t.Errorf("%d polls while etcd vouches", l.Store.Polls)
			}
		})
		test(t, l, five, six)
	})
}

// An outage of etcd ends no session if the lease survives it.
func TestRule5SessionsSurviveEtcdOutage(t *testing.T) {
	withStore(t, func(t *testing.T, l *livenesstest.Node, five, _ *fake.Session) {
		l.Etcd.SetCut(true)
		time.Sleep(10 * time.Minute)
		if !five.Runs() || !l.Keeper.OnHeartbeats() || l.Reason.Get() != nil {
			t.Fatalf("runs %v, on heartbeats %v, not ready: %v", five.Runs(), l.Keeper.OnHeartbeats(), l.Reason.Get())
		}
		l.Etcd.SetCut(false)
		time.Sleep(5 * time.Second)
		if !five.Runs() || l.Keeper.OnHeartbeats() || l.Etcd.Granted() != 1 {
			t.Errorf("runs %v, on heartbeats %v, %d leases", five.Runs(), l.Keeper.OnHeartbeats(), l.Etcd.Granted())
		}
		l.Store.With(func() {
			if l.Store.HasHeartbeat {
				t.Error("the heartbeat was not cleared")
			}
		})
	})
}

// If the lease doesn't survive the outage, the sessions continue under new keys and higher tokens.
func TestRule5SessionsMoveToNextLease(t *testing.T) {
	withStore(t, func(t *testing.T, l *livenesstest.Node, five, six *fake.Session) {
		before := five.Hold.Token()
		l.Etcd.SetCut(true)
		time.Sleep(time.Minute)
		l.Etcd.End(1)
		l.Keys.Mu.Lock()
		clear(l.Keys.Keys)
		l.Keys.Mu.Unlock()
		l.Etcd.SetCut(false)
		l.Keeper.KeyGone(5, before.Revision) // as the watch reports
		time.Sleep(10 * time.Second)
		if !five.Runs() || !six.Runs() || len(l.Sessions.Started) != 2 {
			t.Fatalf("runs: %v and %v, %d sessions were started", five.Runs(), six.Runs(), len(l.Sessions.Started))
		}
		if l.Keeper.OnHeartbeats() || l.Etcd.Granted() != 2 || !l.Keys.HasKey(5) || !l.Keys.HasKey(6) {
			t.Errorf("on heartbeats %v, %d leases, keys %v", l.Keeper.OnHeartbeats(), l.Etcd.Granted(), l.Keys.Keys)
		}
		token, owned := l.Keeper.Owned(5)
		if !owned || !before.Less(token) || five.Hold.Token() != token || l.Fences.Tokens[5] != token {
			t.Errorf("token %v, of the hold %v, of the fence %v, before %v", token, five.Hold.Token(), l.Fences.Tokens[5], before)
		}
		l.Store.With(func() { l.Store.Cut = true })
		l.Etcd.End(2) // the next lease works like any other
		time.Sleep(5 * time.Second)
		if five.Runs() {
			t.Error("the session runs although neither etcd nor the store vouches")
		}
	})
}

// etcd ends the lease of a live node, as when a peer wrongly revokes it. Sessions that no other node has taken over
// continue.
func TestLeaseEndedTooEarly(t *testing.T) {
	withStore(t, func(t *testing.T, l *livenesstest.Node, five, six *fake.Session) {
		l.Store.With(func() { delete(l.Store.Owned, 5) })
		l.Etcd.End(1)
		l.Keys.Mu.Lock()
		clear(l.Keys.Keys)
		l.Keys.Mu.Unlock()
		time.Sleep(l.Timing.RevokedTakeoverDelay() - l.Timing.Stop)
		if five.Runs() || !six.Runs() {
			t.Errorf("runs: %v and %v", five.Runs(), six.Runs())
		}
		time.Sleep(time.Minute)
		if !six.Runs() || !l.Keys.HasKey(6) || l.Keeper.OnHeartbeats() || len(l.Sessions.Started) != 2 {
			t.Errorf("runs %v, on heartbeats %v, keys %v", six.Runs(), l.Keeper.OnHeartbeats(), l.Keys.Keys)
		}
	})
}

// A swap that fails is retried. One that is fenced ends only its own session.
func TestFailedSwapIsRetried(t *testing.T) {
	withStore(t, func(t *testing.T, l *livenesstest.Node, five, six *fake.Session) {
		l.Etcd.SetCut(true)
		time.Sleep(10 * time.Second)
		l.Etcd.End(1)
		l.Fences.Mu.Lock()
		l.Fences.SwapErr = fake.ErrInjected
		l.Fences.Mu.Unlock()
		l.Keys.Mu.Lock()
		l.Keys.Keys = map[ownership.Cliente]fake.Key{6: {Lease: 99, Revision: 98}} // another node has taken over 6
		l.Keys.Mu.Unlock()
		l.Etcd.SetCut(false)
		time.Sleep(5 * time.Second)
		if !five.Runs() || six.Runs() {
			t.Fatalf("runs: %v and %v", five.Runs(), six.Runs())
		}
		if l.Fences.Ended[6] != six.Hold.Token() {
			t.Errorf("recorded stop of account 6 = %v, want its token", l.Fences.Ended[6])
		}
		l.Fences.Mu.Lock()
		l.Fences.SwapErr = ownership.ErrFenced
		l.Fences.Mu.Unlock()
		time.Sleep(5 * time.Second)
		if five.Runs() || l.Keys.HasKey(5) {
			t.Errorf("runs %v, key %v", five.Runs(), l.Keys.HasKey(5))
		}
	})
}

// If both etcd and the store are unreachable, all sessions stop before another node can take over.
func TestRule5SessionsStopWithoutStore(t *testing.T) {
	withStore(t, func(t *testing.T, l *livenesstest.Node, five, six *fake.Session) {
		l.Etcd.SetCut(true)
		time.Sleep(time.Minute)
		cutAt := time.Now()
		l.Store.With(func() { l.Store.Cut = true })
		<-five.Done
		<-six.Done
		if elapsed := time.Since(cutAt); elapsed > l.Timing.Vouch || elapsed < l.Timing.Vouch-2*l.Timing.Poll {
			t.Errorf("stopped %v after the store became unreachable", elapsed)
		}
		synctest.Wait()
		if l.Reason.Get() == nil {
			t.Error("the node reports ready")
		}
		l.Store.With(func() {
			if l.Store.Stopped != six.Hold.Token() {
				t.Errorf("the store recorded %v as stopped, want %v", l.Store.Stopped, six.Hold.Token())
			}
		})
	})
}

func TestRaisedFenceEndsOneSession(t *testing.T) {
	withStore(t, func(t *testing.T, l *livenesstest.Node, five, six *fake.Session) {
		l.Etcd.SetCut(true)
		time.Sleep(time.Minute)
		raisedAt := time.Now()
		l.Store.With(func() { delete(l.Store.Owned, 5) })
		<-five.Done
		if elapsed := time.Since(raisedAt); elapsed > l.Timing.Poll {
			t.Errorf("noticed after %v", elapsed)
		}
		if !errors.Is(context.Cause(five.Hold.Context()), ownership.ErrFenced) {
			t.Errorf("hold: %v", context.Cause(five.Hold.Context()))
		}
		synctest.Wait()
		if !six.Runs() || l.Fences.Ended[5] != five.Hold.Token() {
			t.Errorf("6 runs: %v; stopped: %v", six.Runs(), l.Fences.Ended)
		}
	})
}

func TestHigherGenerationOrFailoverEndsAll(t *testing.T) {
	for name, change := range map[string]func(f *fake.Voucher){
		"generation": func(f *fake.Voucher) { f.Generation = 2 },
		"failover":   func(f *fake.Voucher) { f.Moved = true },
	} {
		withStore(t, func(t *testing.T, l *livenesstest.Node, five, six *fake.Session) {
			l.Etcd.SetCut(true)
			time.Sleep(time.Minute)
			l.Store.With(func() { change(l.Store) })
			time.Sleep(l.Timing.Poll + l.Timing.Stop)
			if five.Runs() || six.Runs() {
				t.Errorf("%s: runs: %v and %v", name, five.Runs(), six.Runs())
			}
		})
	}
}

package reconcile

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// staticView is a view of etcd with the given ownership keys.
type staticView struct {
	placement.Records
	owners map[ownership.Cliente]etcd.Owner
}

func (s staticView) OwnedUnder(lease int64) map[ownership.Cliente]int64 {
	revisions := make(map[ownership.Cliente]int64)
	for c, o := range s.owners {
		if o.Lease == lease {
			revisions[c] = o.Revision
		}
	}
	return revisions
}

func (s staticView) Owner(c ownership.Cliente) (etcd.Owner, bool) {
	o, ok := s.owners[c]
	return o, ok
}

// A key under this node's lease without an entry in the keeper is deleted at the second check.
func TestRule6StrayKeyIsDeleted(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		lease := l.Keeper.Lease().ID()
		l.Keys.Keys[5] = fake.Key{Lease: lease, Revision: 42}
		r := &Reconciler{Keeper: l.Keeper, Records: staticView{owners: map[ownership.Cliente]etcd.Owner{5: {Lease: lease, Revision: 42}}}}
		for check, exists := range []bool{true, false} {
			r.deleteStrays()
			synctest.Wait()
			if l.Keys.HasKey(5) != exists {
				t.Errorf("after check %d the key exists: %v", check+1, !exists)
			}
		}
	})
}

// A session without a key ends at the second check, but never while the store vouches for it.
func TestRule6OrphanSessionIsStopped(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		l.Store.With(func() { l.Store.Cut = false })
		five := l.Own(t, 5)
		r := &Reconciler{Keeper: l.Keeper, Records: staticView{}, Synced: func() bool { return true }}
		l.CutEtcd(true)
		time.Sleep(l.Timing.TTL)
		for range 3 {
			r.endOrphans()
		}
		if !five.Runs() || !l.Keeper.OnHeartbeats() {
			t.Errorf("during the outage: runs %v, on heartbeats %v", five.Runs(), l.Keeper.OnHeartbeats())
		}
		l.CutEtcd(false)
		time.Sleep(2 * l.Timing.Renew)
		for check, runs := range []bool{true, false} {
			r.endOrphans()
			synctest.Wait()
			if five.Runs() != runs {
				t.Errorf("after check %d the session runs: %v", check+1, !runs)
			}
		}
	})
}

// countingView is a view of etcd that counts the scans of its keys. A scan finds at most one key, for account 5.
type countingView struct {
	placement.Records
	five     atomic.Pointer[etcd.Owner]
	searches atomic.Int64
}

func (c *countingView) OwnedUnder(lease int64) map[ownership.Cliente]int64 {
	c.searches.Add(1)
	if o := c.five.Load(); o != nil && o.Lease == lease {
		return map[ownership.Cliente]int64{5: o.Revision}
	}
	return nil
}

// While only other nodes' keys change, only sweeps look for strays. A key is checked as soon as it is new or an entry has gone, and
// again after Timing.OrphanCheck.
func TestChecksPauseUntilAChange(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		ctx, cancel := context.WithCancel(t.Context())
		l.Own(t, 7)
		token, _ := l.Keeper.Owned(7)
		events := make(chan etcd.Event)
		view := &countingView{Records: staticView{owners: map[ownership.Cliente]etcd.Owner{
			7: {Lease: l.Keeper.Lease().ID(), Revision: token.Revision},
		}}}
		r := &Reconciler{
			Node: "n1", Timing: l.Timing, Keeper: l.Keeper, Store: newCountingStore(), Grace: &takeover.Grace{Records: noFormers{}}, Records: view,
			Events: events, Exits: &rebalancerTest{changed: &notify.Change{}}, Changed: &notify.Change{},
			Synced: func() bool { return true }, Recheck: func(context.Context) {}, Publish: func(context.Context) {},
			Metrics: NewMetrics(prometheus.NewRegistry()),
		}
		var loop sync.WaitGroup
		loop.Go(func() { r.Run(ctx) })
		defer loop.Wait()
		defer cancel()
		for range 10 * r.Timing.Sweep / time.Second {
			time.Sleep(time.Second / 2)
			events <- etcd.Event{Kind: etcd.OwnerSet, Cliente: 6, Owner: etcd.Owner{Process: ownership.Process{Node: "n2"}}}
			r.Changed.Broadcast()
			time.Sleep(time.Second / 2)
		}
		time.Sleep(r.Timing.OrphanCheck)
		synctest.Wait()
		if n := view.searches.Load(); n != 11 {
			t.Errorf("%d searches with 11 sweeps", n)
		}

		lease := l.Keeper.Lease().ID()
		keyAppears := func() {
			events <- etcd.Event{Kind: etcd.OwnerSet, Cliente: 5, Owner: etcd.Owner{Process: ownership.Process{Node: "n1"}}}
		}
		entryGoes := func() {
			<-l.Keeper.Release(7, ownership.ErrReleased)
			r.Changed.Broadcast()
		}
		for _, change := range []func(){keyAppears, entryGoes} {
			l.Keys.Keys[5] = fake.Key{Lease: lease, Revision: 42}
			view.five.Store(&etcd.Owner{Lease: lease, Revision: 42})
			change()
			for _, exists := range []bool{true, false} {
				time.Sleep(r.Timing.OrphanCheck * 3 / 4)
				if synctest.Wait(); l.Keys.HasKey(5) != exists {
					t.Errorf("the stray key exists: %v", !exists)
				}
			}
			view.five.Store(nil)
			time.Sleep(2*r.Timing.Sweep - r.Timing.OrphanCheck*3/2)
			synctest.Wait()
		}
	})
}

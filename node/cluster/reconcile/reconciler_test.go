package reconcile

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// noFormers is a view of etcd without former owners.
type noFormers struct{ takeover.FormerOwners }

func (noFormers) Former(ownership.Cliente) (etcd.Former, bool) { return etcd.Former{}, false }
func (noFormers) AnyFormer() bool                              { return false }

// An unpaired account with undelivered events gets an owner to deliver them. Such accounts are looked up only at long intervals.
func TestBacklogGetsDeliveryOnlyOwner(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		queries, deliveryOnly := 0, []ownership.Cliente(nil)
		r := &Reconciler{
			Node: "n1", Timing: l.Timing, Keeper: l.Keeper, Store: newCountingStore(), Grace: &takeover.Grace{Records: noFormers{}},
			Placement: &placement.Placement{Config: placement.Config{Targets: &rebalancerTest{Node: l, changed: &notify.Change{}}}},
			Records:   staticView{owners: map[ownership.Cliente]etcd.Owner{6: {Lease: 1, Revision: 42}}}, // another node delivers for 6
			Metrics:   NewMetrics(prometheus.NewRegistry()),
			Backlog: func(context.Context) ([]ownership.Cliente, error) {
				queries++
				return []ownership.Cliente{5, 6}, nil
			},
			MarkDeliveryOnly: func(c ownership.Cliente) {
				if l.Keeper.Manages(c) {
					t.Errorf("account %s was acquired before it was marked as delivery-only", c)
				}
				deliveryOnly = append(deliveryOnly, c)
			},
		}
		r.Placement.Place([]string{"n1"}, nil)
		for range 3 {
			r.sweep(t.Context())
			time.Sleep(r.Timing.Sweep)
		}
		if _, owned := l.Keeper.Owned(5); queries != 1 || !owned || l.Keeper.Count() != 1 || !slices.Equal(deliveryOnly, []ownership.Cliente{5}) {
			t.Errorf("%d backlog queries, delivery-only %v, account 5 owned: %v, %d accounts", queries, deliveryOnly, owned, l.Keeper.Count())
		}
		l.Sessions.At(0).End(ownership.ErrReleased)
		time.Sleep(backlogInterval)
		r.sweep(t.Context())
		time.Sleep(time.Second)
		if _, owned := l.Keeper.Owned(5); queries != 2 || !owned {
			t.Errorf("%d backlog queries, account 5 owned again: %v", queries, owned)
		}
	})
}

// If an import stores an account that is stopped at this node, the account starts without a command.
func TestImportedAccountRuns(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		owned := staticView{owners: map[ownership.Cliente]etcd.Owner{}}
		r := &Reconciler{
			Node: "n1", Timing: l.Timing, Keeper: l.Keeper, Store: newCountingStore(5, 6), Grace: &takeover.Grace{Records: noFormers{}},
			Placement: &placement.Placement{Config: placement.Config{Targets: &rebalancerTest{Node: l, changed: &notify.Change{}}}},
			Records:   owned, Metrics: NewMetrics(prometheus.NewRegistry()),
		}
		r.Placement.Place([]string{"n1"}, nil)
		r.sweep(t.Context())
		time.Sleep(time.Second)
		halted, running := l.Sessions.At(0), l.Sessions.At(1)
		halted.IsHalted.Store(true)
		r.sweep(t.Context())
		time.Sleep(time.Second)
		r.sweep(t.Context())
		time.Sleep(time.Second)
		if l.Sessions.Count() != 3 || l.Sessions.At(2).Hold.Cliente() != halted.Hold.Cliente() || running.Hold.Context().Err() != nil {
			t.Errorf("%d sessions were started; error of the running one: %v", l.Sessions.Count(), running.Hold.Context().Err())
		}
	})
}

// hanging is a store that hangs on a query for specific accounts.
type hanging struct{ *countingStore }

func (hanging) NeedingOwner(ctx context.Context, _ []ownership.Cliente) ([]ownership.Cliente, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

// Many accounts are handed over while the store hangs, and each blocks the reconciler for a while. A sweep that is due comes before the
// next of them.
func TestSweepsComeBeforeEvents(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		ctx, cancel := context.WithCancel(t.Context())
		events, last, longest, sweeps := make(chan etcd.Event), time.Now(), time.Duration(0), 0
		r := &Reconciler{
			Node: "n1", Timing: l.Timing, Keeper: l.Keeper, Store: hanging{newCountingStore()}, Grace: &takeover.Grace{Records: noFormers{}},
			Placement: &placement.Placement{Config: placement.Config{Targets: &rebalancerTest{Node: l, changed: &notify.Change{}}}},
			Records:   staticView{owners: map[ownership.Cliente]etcd.Owner{5: {}}}, // so the sweeps themselves don't ask about the account
			Events:    events, Exits: &rebalancerTest{changed: &notify.Change{}}, Changed: &notify.Change{},
			Synced: func() bool { return false }, Recheck: func(context.Context) {},
			Publish: func(context.Context) {
				longest, last, sweeps = max(longest, time.Since(last)), time.Now(), sweeps+1
			},
			Metrics: NewMetrics(prometheus.NewRegistry()), Log: slog.New(slog.DiscardHandler),
		}
		r.Placement.Place([]string{"n1"}, nil)
		done := make(chan struct{})
		go func() {
			defer close(done)
			r.Run(ctx)
		}()
		for range 300 {
			events <- etcd.Event{Kind: etcd.OwnerGone, Cliente: 5}
		}
		cancel()
		<-done
		if limit := r.Timing.Sweep + r.Timing.Renew; sweeps < 50 || longest > limit {
			t.Errorf("%d sweeps, up to %s apart, want at most %s", sweeps, longest, limit)
		}
	})
}

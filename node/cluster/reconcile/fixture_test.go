package reconcile

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// storeWork counts what the reconciler has asked of the store.
type storeWork struct {
	lookups, lookedUp int // calls of NeedingOwner, and the accounts that they named
	pages             int // calls of ScanNeedingOwner
	changed           int // accounts that Changes returned
}

// countingStore is a store that counts its work.
type countingStore struct {
	mu      sync.Mutex // guards the fields below
	needing map[ownership.Cliente]bool
	log     []ownership.Cliente // the changes in order; a cursor is an index
	work    storeWork
	failing string // name of the method that fails
}

// newCountingStore returns a store in which the given accounts need an owner.
func newCountingStore(needing ...ownership.Cliente) *countingStore {
	s := &countingStore{needing: make(map[ownership.Cliente]bool)}
	s.write(true, needing...)
	return s
}

func (s *countingStore) with(do func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do()
}

// write sets whether the accounts need an owner, and records the changes.
func (s *countingStore) write(needs bool, accounts ...ownership.Cliente) {
	s.with(func() {
		for _, c := range accounts {
			s.needing[c] = needs
		}
		s.log = append(s.log, accounts...)
	})
}

// takeWork returns the work since its last call.
func (s *countingStore) takeWork() (work storeWork) {
	s.with(func() { work, s.work = s.work, storeWork{} })
	return work
}

func (s *countingStore) call(method string, do func()) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failing == method {
		return errors.New("connection lost")
	}
	do()
	return nil
}

func (s *countingStore) NeedingOwner(_ context.Context, among []ownership.Cliente) (needing []ownership.Cliente, err error) {
	err = s.call("NeedingOwner", func() {
		s.work.lookups++
		s.work.lookedUp += len(among)
		needing = slices.DeleteFunc(slices.Clone(among), func(c ownership.Cliente) bool { return !s.needing[c] })
	})
	return needing, err
}

func (s *countingStore) ScanNeedingOwner(
	_ context.Context, after ownership.Cliente, limit int,
) (needing []ownership.Cliente, next ownership.Cliente, err error) {
	err = s.call("ScanNeedingOwner", func() {
		s.work.pages++
		page := slices.DeleteFunc(slices.Sorted(maps.Keys(s.needing)), func(c ownership.Cliente) bool { return c <= after })
		if len(page) >= limit {
			page, next = page[:limit], page[limit-1]
		}
		needing = slices.DeleteFunc(page, func(c ownership.Cliente) bool { return !s.needing[c] })
	})
	return needing, next, err
}

func (s *countingStore) Changes(_ context.Context, cursor string, limit int) (changed []ownership.Cliente, next string, err error) {
	err = s.call("Changes", func() {
		if seen, err := strconv.Atoi(cursor); err == nil {
			changed = slices.Clone(s.log[seen:min(seen+limit, len(s.log))])
		}
		s.work.changed += len(changed)
		next = strconv.Itoa(len(s.log))
	})
	return changed, next, err
}

// accountRange returns the accounts from first to last.
func accountRange(first, last ownership.Cliente) (accounts []ownership.Cliente) {
	for c := first; c <= last; c++ {
		accounts = append(accounts, c)
	}
	return accounts
}

// sweepTest is node n1 with a running reconciler. At first, n2 is alone on the ring and owns all accounts.
type sweepTest struct {
	placement.Records // the methods that aren't needed
	node              *livenesstest.Node
	store             *countingStore
	place             *placement.Placement
	events            chan etcd.Event
	registry          *prometheus.Registry

	mu    sync.Mutex // guards owned
	owned accountSet // by other nodes
}

// withReconciler runs a test with accounts 1 to last. It begins just after the first sweep.
func withReconciler(t *testing.T, last ownership.Cliente, test func(t *testing.T, s *sweepTest)) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := &sweepTest{
			node: l, store: newCountingStore(accountRange(1, last)...), events: make(chan etcd.Event), registry: prometheus.NewRegistry(),
			place: &placement.Placement{Config: placement.Config{Targets: &rebalancerTest{}}},
		}
		s.place.Place([]string{"n2"}, nil)
		s.setOwned(true, accountRange(1, last)...)
		r := &Reconciler{
			Node: "n1", Timing: l.Timing, Keeper: l.Keeper, Store: s.store, Grace: &takeover.Grace{Records: noFormers{}}, Placement: s.place,
			Records: s, Events: s.events, Exits: &rebalancerTest{changed: &notify.Change{}}, Changed: &notify.Change{},
			Synced: func() bool { return false }, Recheck: func(context.Context) {}, Publish: func(context.Context) {},
			Metrics: NewMetrics(s.registry), Log: slog.New(slog.DiscardHandler),
		}
		ctx, cancel := context.WithCancel(t.Context())
		var loop sync.WaitGroup
		loop.Go(func() { r.Run(ctx) })
		defer loop.Wait()
		defer cancel()
		synctest.Wait()
		test(t, s)
	})
}

func (s *sweepTest) OwnedUnder(int64) map[ownership.Cliente]int64 { return nil }

func (s *sweepTest) Owner(c ownership.Cliente) (etcd.Owner, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, ok := s.owned[c]
	return etcd.Owner{}, ok
}

// setOwned changes the view without an event.
func (s *sweepTest) setOwned(owned bool, accounts ...ownership.Cliente) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range accounts {
		if delete(s.owned, c); owned {
			s.owned.add(c)
		}
	}
}

// loseOwner deletes the keys of the accounts, as the end of their owner's lease does.
func (s *sweepTest) loseOwner(accounts ...ownership.Cliente) {
	s.setOwned(false, accounts...)
	for _, c := range accounts {
		s.events <- etcd.Event{Kind: etcd.OwnerGone, Cliente: c, WithMember: true}
	}
}

// wait lets time pass until the reconciler has done what is due then.
func (s *sweepTest) wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// unowned returns the value of the metric.
func (s *sweepTest) unowned(t *testing.T) int {
	t.Helper()
	families, err := s.registry.Gather()
	for _, f := range families {
		if f.GetName() == "session_manager_clientes_unowned" {
			return int(f.GetMetric()[0].GetGauge().GetValue())
		}
	}
	t.Fatalf("the metric is missing: %v", err)
	return 0
}

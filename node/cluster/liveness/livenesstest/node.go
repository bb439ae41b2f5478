package livenesstest

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// Node is a Leaser and a Keeper together with their fakes.
type Node struct {
	*liveness.Leaser
	Etcd     *fake.Leases
	Store    *fake.Voucher
	Keys     *fake.Etcd
	Fences   *fake.Fences
	Sessions *fake.Sessions
	Exited   chan struct{}
	Binding  atomic.Pointer[Binding] // nil: generation 1 and no error
	Others   atomic.Pointer[[]etcd.Member]
	Changed  *notify.Change // signaled by the keeper
}

// Binding is the result of the check of rule 1.
type Binding struct {
	Generation int64
	Err        error
}

// With runs a test against a node named n1 that holds a lease.
func With(t *testing.T, test func(t *testing.T, l *Node)) { WithLimits(t, 0, 0, test) }

// WithLimits is like With, but limits the number of accounts and of unpaired accounts; 0 means no limit. No account
// counts as paired.
func WithLimits(t *testing.T, maxAccounts, maxUnpaired int, test func(t *testing.T, l *Node)) {
	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(context.Background())
		l := &Node{
			Etcd: fake.NewLeases(), Store: fake.NewVoucher(), Fences: &fake.Fences{},
			Keys:     &fake.Etcd{Keys: make(map[ownership.Cliente]fake.Key)},
			Sessions: &fake.Sessions{}, Exited: make(chan struct{}, 1), Changed: &notify.Change{}}
		l.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady}})
		timing := ownership.DefaultTiming()
		log := slog.New(slog.DiscardHandler)
		k := claims.New(ctx, claims.Config{
			Timing: timing, Process: ownership.Process{Node: "n1", Incarnation: "now"}, Authority: l.Keys, Fences: l.Fences,
			MaxAccounts: maxAccounts, Full: claims.ErrFull, MaxUnpaired: maxUnpaired,
			IsPaired: func(context.Context, ownership.Cliente) (bool, error) { return false, nil },
			Start:    func(hold *ownership.Hold) claims.Session { return l.Sessions.Start(hold) },
			Changed:  l.Changed, Registry: prometheus.NewRegistry(), Log: log,
		})
		contacted := make(chan struct{})
		close(contacted)
		l.Leaser = liveness.New(liveness.Config{
			Timing: timing, Record: etcd.Member{Name: "n1", Incarnation: "now"}, Etcd: l.Etcd, Store: l.Store, Keeper: k,
			Bind: func(context.Context) (ownership.Identity, error) {
				if s := l.Binding.Load(); s != nil {
					return ownership.Identity{UUID: "u", Generation: s.Generation}, s.Err
				}
				return ownership.Identity{UUID: "u", Generation: 1}, nil
			},
			WasMine: func(incarnation string) bool { return incarnation == "past" },
			Members: func() []etcd.Member { return *l.Others.Load() },
			Exit:    func() { l.Exited <- struct{}{} },
			Reason:  &liveness.Reason{}, Metrics: liveness.NewMetrics(prometheus.NewRegistry()), Log: log,
			Gossip: allAlive{l}, Contacted: contacted,
		})
		var loops sync.WaitGroup
		loops.Go(func() { k.Run(ctx) })
		loops.Go(func() { l.Run(ctx) })
		synctest.Wait()
		test(t, l)
		for _, s := range l.Sessions.Started {
			s.End(nil)
		}
		l.Etcd.SetCut(false)
		cancel()
		loops.Wait()
		l.End()
	})
}

// allAlive is gossip in which all other nodes are alive.
type allAlive struct{ node *Node }

func (allAlive) Changed() <-chan struct{} { return nil }

func (g allAlive) Alive() (alive []gossip.Member) {
	for _, m := range *g.node.Others.Load() {
		alive = append(alive, gossip.Member{Name: m.Name})
	}
	return alive
}

// Own makes the node acquire an account and returns its session.
func (l *Node) Own(t *testing.T, c ownership.Cliente) *fake.Session {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if _, _, err := l.Keeper.Session(ctx, c, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	return l.Sessions.Started[len(l.Sessions.Started)-1]
}

// CutEtcd makes all requests to etcd hang, or work again.
func (l *Node) CutEtcd(cut bool) {
	l.Etcd.SetCut(cut)
	l.Keys.SetCut(cut)
}

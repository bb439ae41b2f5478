package reconcile

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/placement"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
)

// moverTest is node n1 with a rebalancer and accounts 1 to 20, on a ring of its own. n2 takes over what n1 releases, unless the
// test says otherwise.
type moverTest struct {
	*livenesstest.Node
	*Rebalancer
	takes bool // whether n2 takes over accounts; set before time advances
	back  bool // n1 gets back every account that it releases

	mu      sync.Mutex // guards the fields below
	targets map[ownership.Cliente]string
	drained bool
	changed *notify.Change
}

func (m *moverTest) Changed() <-chan struct{} { return m.changed.Wait() }
func (m *moverTest) Synced() bool             { return true }

func (m *moverTest) Drained(string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.drained
}

func (m *moverTest) Targets() map[ownership.Cliente]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.targets)
}

func (m *moverTest) Target(c ownership.Cliente) (string, bool) {
	to, ok := m.Targets()[c]
	return to, ok
}

func (m *moverTest) order(change func()) {
	m.mu.Lock()
	change()
	m.mu.Unlock()
	m.changed.Raise()
}

// Owner plays etcd's view: n2 owns all accounts that n1 doesn't, if it takes any.
func (m *moverTest) Owner(c ownership.Cliente) (etcd.Owner, bool) {
	if token, mine := m.Node.Keeper.Owned(c); mine {
		return etcd.Owner{Process: ownership.Process{Node: "n1"}, Revision: token.Revision}, true
	}
	if m.back {
		return etcd.Owner{Process: ownership.Process{Node: "n1"}, Revision: 1 << 40}, true
	}
	return etcd.Owner{Process: ownership.Process{Node: "n2"}, Revision: 1 << 40}, m.takes
}

// TestFaultF13: an account that returns to the node that released it doesn't count as handed over.
func TestFaultF13(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		var lines syncbuffer.Buffer
		m.Rebalancer.Log = slog.New(slog.NewTextHandler(&lines, nil))
		m.back = true
		if m.handOver(t.Context(), 7, "n2") {
			t.Error("counts as handed over")
		}
		if strings.Contains(lines.String(), "cliente handed over") || !strings.Contains(lines.String(), "came back") {
			t.Error(lines.String())
		}
	})
}

// has returns the number of accounts that n1 serves.
func (m *moverTest) has() int { return m.Node.Keeper.Serving() }

func withMover(t *testing.T, test func(t *testing.T, m *moverTest)) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		m := &moverTest{Node: l, changed: &notify.Change{}, takes: true}
		m.Rebalancer = &Rebalancer{
			Timing: l.Timing, Node: "n1", Rate: 5, DrainRate: func() int { return 0 }, Keeper: l.Leaser.Keeper, Leaser: l.Leaser,
			Placement: &placement.Placement{Config: placement.Config{Records: ownersOnly{nil, m}, Orders: m}}, Records: m,
			Log: slog.New(slog.DiscardHandler), Metrics: NewMetrics(prometheus.NewRegistry()),
		}
		m.ring("n1")
		for c := range ownership.Cliente(20) {
			l.Own(t, c+1).State.Store(account.Ready)
		}
		ctx, cancel := context.WithCancel(context.Background())
		done := make(chan struct{})
		go func() { defer close(done); m.Rebalancer.Run(ctx) }()
		synctest.Wait()
		test(t, m)
		cancel()
		<-done
	})
}

type ownersOnly struct {
	placement.Records
	owners *moverTest
}

func (o ownersOnly) Owner(c ownership.Cliente) (etcd.Owner, bool) { return o.owners.Owner(c) }
func (o ownersOnly) Member(string) (etcd.Member, bool)            { return etcd.Member{}, false }
func (o ownersOnly) Changed() <-chan struct{}                     { return o.owners.Changed() }

func (m *moverTest) ring(names ...string) { m.Placement.Place(names, nil) }

// share returns how many of the accounts the ring places at n1.
func (m *moverTest) share() (n int) {
	for c := range ownership.Cliente(20) {
		if at, _ := m.Placement.Of(c + 1); at == "n1" {
			n++
		}
	}
	return n
}

// A node that joins gets its share slowly, and only after the ring has been stable for a while.
func TestRebalance(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		m.ring("n1", "n2")
		share := m.share()
		if share == 0 || share > 14 {
			t.Fatalf("a ring that places %d of 20 at n1 proves nothing", share)
		}
		time.Sleep(m.Timing.Quiet - time.Second)
		if m.has() != 20 {
			t.Errorf("%d of 20 are left before the ring was at rest", m.has())
		}
		time.Sleep(2*time.Second + time.Millisecond)
		if n := m.has(); n < 20-2*m.Rate-1 || n == 20 {
			t.Errorf("%d of 20 are left after a second or two at %d a second", n, m.Rate)
		}
		time.Sleep(10 * time.Second)
		if m.has() != share {
			t.Errorf("%d are left, the ring places %d here", m.has(), share)
		}
	})
}

// If no node takes over an account, the rebalancer pauses instead of releasing the rest.
func TestRebalanceStopsWhereNobodyTakes(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		m.takes = false
		m.ring("n2")
		time.Sleep(m.Timing.Quiet + 2*m.Timing.Sweep)
		if m.has() != 19 {
			t.Errorf("%d of 20 are left", m.has())
		}
	})
}

// A session that is showing a QR code isn't moved until it is paired.
func TestRebalanceLeavesPairingsAlone(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		for _, s := range m.Sessions.Started {
			s.State.Store(account.QRRequired)
		}
		m.ring("n2")
		time.Sleep(time.Minute)
		if m.has() != 20 {
			t.Errorf("%d of 20 are left", m.has())
		}
		for _, s := range m.Sessions.Started { // which changes no key
			s.State.Store(account.Ready)
		}
		time.Sleep(m.Timing.Sweep + time.Duration(20/m.Rate+1)*time.Second)
		if m.has() != 0 {
			t.Errorf("%d of 20 are left after their pairings", m.has())
		}
	})
}

// cutOff makes n1 fail to reach WhatsApp for a minute, while n2 can reach it, or can't either.
func (m *moverTest) cutOff(others etcd.Lack) {
	m.Others.Store(&[]etcd.Member{{Name: "n2", State: liveness.StateReady, Lacks: others}})
	for range 60 {
		m.Node.TriedWhatsApp(time.Now(), errors.New("no route to host"))
		time.Sleep(time.Second)
	}
}

// If one node is cut off, it hands over all its accounts, ready or not, except those that are online through their own proxy.
func TestRule8CutOffNodeHandsOver(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		m.Sessions.Started[0].State.Store(account.Reconnecting)
		m.Sessions.Started[1].OwnWay.Store(true)
		m.Sessions.Started[2].OwnWay.Store(true)
		m.Sessions.Started[2].State.Store(account.Reconnecting)
		m.cutOff(etcd.LacksNothing)
		if !m.Sessions.Started[1].Runs() || m.has() != 1 {
			t.Errorf("%d are left; the one with a proxy runs: %v", m.has(), m.Sessions.Started[1].Runs())
		}
	})
}

// In an outage for all, nothing moves.
func TestRule8OutageMovesNothing(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		if m.cutOff(etcd.LacksWhatsApp); m.has() != 20 {
			t.Errorf("%d of 20 are left", m.has())
		}
	})
}

// An operator's order takes precedence over the ring and is carried out at once.
func TestOrderedMove(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		m.order(func() { m.targets = map[ownership.Cliente]string{7: "n2"} })
		time.Sleep(time.Second)
		if m.has() != 20 {
			t.Error("moved to a node that takes nothing")
		}
		m.ring("n1", "n2")
		m.order(func() {})
		time.Sleep(time.Millisecond)
		if _, owned := m.Node.Keeper.Owned(7); owned || m.has() != 19 {
			t.Errorf("7 is here: %v; %d are left", owned, m.has())
		}
	})
}

func TestOrderedDrain(t *testing.T) {
	withMover(t, func(t *testing.T, m *moverTest) {
		m.order(func() { m.drained = true })
		time.Sleep(time.Second)
		if m.has() != 0 || m.Reason.Get() != liveness.ErrOrdered {
			t.Errorf("%d are left; not ready: %v", m.has(), m.Reason.Get())
		}
		if member, _, _ := m.Etcd.Member(context.Background(), "n1"); member.State != liveness.StateDrained {
			t.Errorf("state %q", member.State)
		}
		m.order(func() { m.drained = false })
		time.Sleep(time.Second)
		if member, _, _ := m.Etcd.Member(context.Background(), "n1"); member.State != liveness.StateReady || m.Reason.Get() != nil {
			t.Errorf("state %q; not ready: %v", member.State, m.Reason.Get())
		}
	})
}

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
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/placement"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
)

// rebalancerTest is node n1 with a rebalancer and accounts 1 to 20, alone on its ring. By default n2 takes over what n1
// releases.
type rebalancerTest struct {
	*livenesstest.Node
	*Rebalancer
	takes     bool // whether n2 takes over accounts; set before time advances
	comesBack bool // n1 gets back every account that it releases

	mu      sync.Mutex // guards the fields below
	targets map[ownership.Cliente]string
	drained bool
	lookups int // calls of Target, which a search makes for each account
	changed *notify.Change
}

func (m *rebalancerTest) Changed() <-chan struct{} { return m.changed.Wait() }
func (m *rebalancerTest) Synced() bool             { return true }

func (m *rebalancerTest) Drained(string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.drained
}

func (m *rebalancerTest) Targets() map[ownership.Cliente]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return maps.Clone(m.targets)
}

func (m *rebalancerTest) Target(c ownership.Cliente) (string, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.lookups++
	to, ok := m.targets[c]
	return to, ok
}

func (m *rebalancerTest) update(change func()) {
	m.mu.Lock()
	change()
	m.mu.Unlock()
	m.changed.Broadcast()
}

// Owner simulates etcd's view: n2 owns all accounts that n1 doesn't, if it takes any.
func (m *rebalancerTest) Owner(c ownership.Cliente) (etcd.Owner, bool) {
	if token, mine := m.Node.Keeper.Owned(c); mine {
		return etcd.Owner{Process: ownership.Process{Node: "n1"}, Revision: token.Revision}, true
	}
	if m.comesBack {
		return etcd.Owner{Process: ownership.Process{Node: "n1"}, Revision: 1 << 40}, true
	}
	return etcd.Owner{Process: ownership.Process{Node: "n2"}, Revision: 1 << 40}, m.takes
}

// An account that returns to the node that released it doesn't count as handed over.
func TestReturningAccountIsNotHandedOver(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		var lines syncbuffer.Buffer
		m.Rebalancer.Log = slog.New(slog.NewTextHandler(&lines, nil))
		m.comesBack = true
		if m.handOver(t.Context(), 7, "n2") {
			t.Error("handOver returned true, want false")
		}
		if strings.Contains(lines.String(), "account handed over") || !strings.Contains(lines.String(), "came back") {
			t.Error(lines.String())
		}
	})
}

// serving returns the number of accounts that n1 serves.
func (m *rebalancerTest) serving() int { return m.Node.Keeper.Serving() }

func withRebalancer(t *testing.T, test func(t *testing.T, m *rebalancerTest)) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		m := &rebalancerTest{Node: l, changed: &notify.Change{}, takes: true}
		m.Rebalancer = &Rebalancer{
			Timing: l.Timing, Node: "n1", Rate: 5, DrainRate: func() int { return 0 }, CutOffRate: func() int { return 0 },
			Keeper: l.Leaser.Keeper, Leaser: l.Leaser,
			Placement: &placement.Placement{Config: placement.Config{Records: ownersOnly{nil, m}, Targets: m}}, Records: m,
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
	owners *rebalancerTest
}

func (o ownersOnly) Owner(c ownership.Cliente) (etcd.Owner, bool) { return o.owners.Owner(c) }
func (o ownersOnly) Member(string) (etcd.Member, bool)            { return etcd.Member{}, false }
func (o ownersOnly) Changed() <-chan struct{}                     { return o.owners.Changed() }

func (m *rebalancerTest) ring(names ...string) { m.Placement.Place(names, nil) }

// share returns how many of the accounts the ring places at n1.
func (m *rebalancerTest) share() (n int) {
	for c := range ownership.Cliente(20) {
		if at, _ := m.Placement.Of(c + 1); at == "n1" {
			n++
		}
	}
	return n
}

// A node that joins gets its share slowly, and only after the ring has been stable for a while.
func TestRebalance(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		m.ring("n1", "n2")
		share := m.share()
		if share == 0 || share > 14 {
			t.Fatalf("a ring that places %d of 20 at n1 proves nothing", share)
		}
		time.Sleep(m.Timing.RingSettle - time.Second)
		if m.serving() != 20 {
			t.Errorf("%d of 20 are left before the ring has settled", m.serving())
		}
		time.Sleep(2*time.Second + time.Millisecond)
		if n := m.serving(); n < 20-2*m.Rate-1 || n == 20 {
			t.Errorf("%d of 20 are left after a second or two at %d a second", n, m.Rate)
		}
		time.Sleep(10 * time.Second)
		if m.serving() != share {
			t.Errorf("%d are left, the ring places %d here", m.serving(), share)
		}
	})
}

// Changes of other nodes' keys cause no search for misplaced accounts.
func TestOtherNodesKeysCauseNoSearch(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		time.Sleep(m.Timing.RingSettle + m.Timing.Renew)
		synctest.Wait()
		m.update(func() { m.lookups = 0 })
		for range 10 {
			time.Sleep(100 * time.Millisecond)
			m.changed.Broadcast()
		}
		synctest.Wait()
		if m.lookups != 0 {
			t.Errorf("%d accounts were looked up", m.lookups)
		}
	})
}

// If no node takes over an account, the rebalancer pauses instead of releasing the rest.
func TestRebalancePausesIfNoNodeTakesOver(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		m.takes = false
		m.ring("n2")
		time.Sleep(m.Timing.RingSettle + 2*m.Timing.Sweep)
		if m.serving() != 19 {
			t.Errorf("%d of 20 are left", m.serving())
		}
	})
}

// A session that is showing a QR code isn't moved until it is paired.
func TestRebalanceLeavesPairingsAlone(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		for _, s := range m.Sessions.Started {
			s.State.Store(account.QRRequired)
		}
		m.ring("n2")
		time.Sleep(time.Minute)
		if m.serving() != 20 {
			t.Errorf("%d of 20 are left", m.serving())
		}
		for _, s := range m.Sessions.Started { // no key changes with this
			s.State.Store(account.Ready)
		}
		time.Sleep(m.Timing.Sweep + time.Duration(20/m.Rate+1)*time.Second)
		if m.serving() != 0 {
			t.Errorf("%d of 20 are left after their pairings", m.serving())
		}
	})
}

// cutOff makes n1 fail to reach WhatsApp for a minute, while n2 can reach it, or can't either.
func (m *rebalancerTest) cutOff(others etcd.Lack) {
	m.Others.Store(&[]etcd.Member{{Name: "n2", State: etcd.StateReady, Health: etcd.Health{Lacks: others}}})
	for range 60 {
		m.Node.RecordCheck(health.WhatsApp, time.Now(), errors.New("no route to host"))
		time.Sleep(time.Second)
	}
}

// If one node is cut off, it hands over all its accounts, ready or not, except those that are online through their own proxy.
func TestRule8CutOffNodeHandsOver(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		m.Sessions.Started[0].State.Store(account.Reconnecting)
		m.Sessions.Started[1].OwnProxy.Store(true)
		m.Sessions.Started[2].OwnProxy.Store(true)
		m.Sessions.Started[2].State.Store(account.Reconnecting)
		m.cutOff(etcd.LacksNothing)
		if !m.Sessions.Started[1].Runs() || m.serving() != 1 {
			t.Errorf("%d are left; the one with a proxy runs: %v", m.serving(), m.Sessions.Started[1].Runs())
		}
	})
}

// In a general outage, nothing moves.
func TestRule8OutageMovesNothing(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		if m.cutOff(etcd.LacksWhatsApp); m.serving() != 20 {
			t.Errorf("%d of 20 are left", m.serving())
		}
	})
}

// An operator's move takes precedence over the ring and happens immediately.
func TestOperatorMove(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		m.update(func() { m.targets = map[ownership.Cliente]string{7: "n2"} })
		time.Sleep(time.Second)
		if m.serving() != 20 {
			t.Error("the account moved to a node that is not on the ring")
		}
		m.ring("n1", "n2")
		m.update(func() {})
		time.Sleep(time.Millisecond)
		if _, owned := m.Node.Keeper.Owned(7); owned || m.serving() != 19 {
			t.Errorf("7 is here: %v; %d are left", owned, m.serving())
		}
	})
}

func TestOperatorDrain(t *testing.T) {
	withRebalancer(t, func(t *testing.T, m *rebalancerTest) {
		m.update(func() { m.drained = true })
		time.Sleep(time.Second)
		if m.serving() != 0 || m.Reason.Get() != liveness.ErrDrained {
			t.Errorf("%d are left; not ready: %v", m.serving(), m.Reason.Get())
		}
		if member, _, _ := m.Etcd.Member(context.Background(), "n1"); member.State != etcd.StateDrained {
			t.Errorf("state %q", member.State)
		}
		m.update(func() { m.drained = false })
		time.Sleep(time.Second)
		if member, _, _ := m.Etcd.Member(context.Background(), "n1"); member.State != etcd.StateReady || m.Reason.Get() != nil {
			t.Errorf("state %q; not ready: %v", member.State, m.Reason.Get())
		}
	})
}

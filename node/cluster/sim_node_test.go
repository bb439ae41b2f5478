package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// link is one direction of a network connection.
type link struct {
	name       string
	chance     chance
	mu         sync.Mutex // guards the fields below
	cut        bool
	maxLatency time.Duration // maximum latency
}

// pass waits for the latency of the message named what, and reports whether it arrives before ctx ends.
func (l *link) pass(ctx context.Context, what string) bool {
	if ctx.Err() != nil {
		return false // draw no latency: how often an exiting process still tries depends on the scheduler
	}
	l.mu.Lock()
	cut, latency := l.cut, time.Millisecond+time.Duration(l.chance.of(int(l.maxLatency), l.name, what))
	l.mu.Unlock()
	if cut {
		<-ctx.Done()
		return false
	}
	select {
	case <-time.After(latency):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

func (l *link) set(cut bool, latency time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut, l.maxLatency = cut, max(latency, time.Millisecond)
}

// simNode is one node. Its process may crash and be replaced by another.
type simNode struct {
	sim                                  *simulation
	name                                 string
	toEtcd, fromEtcd, toStore, fromStore *link
	process                              ownership.Process
	crash                                context.CancelFunc
	done                                 chan struct{}
	keeper                               *claims.Keeper
	leaser                               *liveness.Leaser
	startRate                            int // of the next process
	crashes                              int // before the next process
	impairment                           atomic.Value

	mu          sync.Mutex      // guards the fields below
	ended       map[string]bool // incarnations that this node has seen exit
	gossipCut   bool            // the others don't see it in gossip
	whatsAppCut bool            // it can't reach WhatsApp
	ends        *notify.Change

	markContacted func() // of the current process
}

func (n *simNode) SawExit(incarnation string) bool {
	return slices.Contains(n.Ended(), incarnation)
}

func (n *simNode) Ended() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.ended))
}

func (n *simNode) Changed() <-chan struct{} { return n.ends.Wait() }

func (n *simNode) recordExit(incarnation string) {
	n.mu.Lock()
	n.ended[incarnation] = true
	n.mu.Unlock()
	n.ends.Broadcast()
}

// simGossip is ideal gossip: every change is visible immediately.
type simGossip struct {
	n       *simNode
	changed chan struct{}
}

func (g simGossip) Alive() []gossip.Member {
	var alive []gossip.Member
	for _, n := range g.n.sim.nodes {
		n.mu.Lock()
		if n == g.n || !n.gossipCut && !n.has(noGossip) && !g.n.has(noGossip) {
			alive = append(alive, gossip.Member{Name: n.name})
		}
		n.mu.Unlock()
	}
	return alive
}

func (g simGossip) Changed() <-chan struct{} { return g.changed }
func (g simGossip) SeedsChanged()            {}

// request asks the node for an account's session in the background, as the router does for a caller.
func (n *simNode) request(c ownership.Cliente, p ownership.Priority) {
	if n.crashed() {
		return
	}
	keeper := n.keeper
	n.sim.sessions.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_, _, _ = keeper.Session(ctx, c, p) // the simulation checks the sessions, not the responses
	})
}

// boot starts a process of the node.
func (n *simNode) boot(incarnation int) {
	ctx, crash := context.WithCancel(context.Background())
	n.mu.Lock() // a mutant's session may outlive its process
	n.process = ownership.Process{Node: n.name, Incarnation: fmt.Sprintf("%s.%d", n.name, incarnation)}
	n.mu.Unlock()
	n.crash, n.done = crash, make(chan struct{})
	n.setGossipCut(false)
	n.sim.trace.add("%s begins", n.process.Incarnation)
	timing := ownership.DefaultTiming()
	if n.sim.mutant == "lease trusted too long" {
		timing.Margin = -4 * time.Second
	}
	log := slog.New(simLog{n, n.process.Incarnation})
	client, db := simClient{n.sim.etcd, n}, simDB{n.sim.store, n}
	view := &simView{changed: &notify.Change{}, events: make(chan etcd.Event), former: make(map[ownership.Cliente]etcd.Former)}
	view.lossy = n.sim.mutant == "events lost"
	changed := &notify.Change{}
	wasMine := func(incarnation string) bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.ended[incarnation] && incarnation != n.process.Incarnation
	}
	wasRevoked := client.WasRevoked
	if n.sim.mutant == "revocations ignored" {
		wasRevoked = func(context.Context, string) (bool, error) { return false, nil }
	}
	n.keeper = claims.New(ctx, claims.Config{
		Timing: timing, Process: n.process, Authority: client, StartRate: n.startRate,
		Fences: takeover.Delay{Fences: db, WasRevoked: wasRevoked, Exits: n, PastIncarnations: n.Ended, Process: n.process, Timing: timing},
		Start:  n.Start, UnpairedIdle: 300 * time.Millisecond,
		Random:  func(c ownership.Cliente) uint64 { return uint64(n.sim.chance.of(1<<62, n.name, c.String())) },
		Changed: changed, Registry: prometheus.NewRegistry(), Log: log,
	})
	beatOf := func(loop string) tick.Schedule { // aligned as in production, but never simultaneous; see jitter
		if n.sim.scripted {
			return tick.Schedule{} // transcripts show the waits in full
		}
		b := tick.Second()
		b.Phase = time.Duration(1 + n.sim.chance.of(1_000_000, n.name, "beat", loop))
		return b
	}
	membership := simGossip{n, make(chan struct{})}
	n.leaser = liveness.New(liveness.Config{
		Schedule: beatOf("leaser"),
		Timing:   timing, Record: etcd.Member{Name: n.name, Incarnation: n.process.Incarnation}, Etcd: client, Store: db, Keeper: n.keeper,
		Bind:    (&liveness.Binding{Etcd: client, Store: db, Log: log, Metrics: liveness.NewMetrics(prometheus.NewRegistry())}).Bind,
		WasMine: wasMine, Members: view.Members, Exit: func() { panic("a session outlived its lease") },
		Reason: &liveness.Reason{}, Metrics: liveness.NewMetrics(prometheus.NewRegistry()), Log: log,
		Health: health.Config{Crashes: n.crashes}, Gossip: membership, Dial: n.dial, Contacted: n.listen(),
	})
	place := placement.New(placement.Config{
		Gossip: membership, Records: view, Targets: view, Changed: changed, Disconnect: func(string) {},
	})
	g := &takeover.Grace{Node: n.name, Timing: timing, Gossip: membership, Records: view, Exits: n, Store: db, Log: log}
	rebalancer := &reconcile.Rebalancer{
		Timing: timing, Node: n.name, DrainRate: func() int { return 3 }, CutOffRate: func() int { return 3 },
		Keeper: n.keeper, Leaser: n.leaser, Placement: place, Records: view, Rate: n.sim.rebalanceRate,
		Schedule: beatOf("rebalancer"), Log: log, Metrics: reconcile.NewMetrics(prometheus.NewRegistry()),
	}
	reconciler := &reconcile.Reconciler{
		Timing: timing, Node: n.name, Keeper: n.keeper, Placement: place, Records: view, Events: view.events, Store: db,
		Grace: g, Exits: n, Changed: changed, Synced: view.Synced,
		VerifyLease: n.leaser.VerifyLease, Recheck: n.leaser.Recheck, Publish: n.leaser.Publish, Log: log,
		Schedule: beatOf("reconciler"), Metrics: reconcile.NewMetrics(prometheus.NewRegistry()),
	}
	done, k, l := n.done, n.keeper, n.leaser
	go func() {
		defer close(done)
		var loops sync.WaitGroup
		for i, loop := range []func(context.Context){
			func(ctx context.Context) { view.follow(ctx, n) }, place.Run, n.keeper.Run, n.leaser.Run, reconciler.Run, rebalancer.Run,
			runChecks(l, health.Store, db.write), (&simWhatsApp{node: n, leaser: l}).watch,
			runChecks(l, health.Disk, n.failsWith(badDisk)), runChecks(l, health.Memory, n.failsWith(noMemory)), l.WatchPeers,
		} {
			loops.Go(func() {
				time.Sleep(time.Duration(1 + n.sim.chance.of(1_000_000, n.name, "loop", strconv.Itoa(i)))) // never simultaneous; see jitter
				loop(ctx)
			})
		}
		loops.Wait()
		for _, lease := range k.Leases() { // clean up after the killed process
			k.LeaseLost(lease)
		}
		k.Wait()
	}()
}

// kill kills the process. The other nodes notice that half of the time.
func (n *simNode) kill() { n.end(n.sim.random(2) == 0) }

// end kills the process. If seen is set, the other nodes' detectors notice and revoke its lease.
func (n *simNode) end(seen bool) {
	dead := n.process.Incarnation
	n.mu.Lock()
	n.ended[dead] = true
	n.gossipCut = true
	n.mu.Unlock()
	n.sim.mu.Lock()
	for c, s := range n.sim.running {
		if s.node == n {
			delete(n.sim.running, c)
		}
	}
	n.sim.mu.Unlock()
	n.crash()
	n.sim.trace.add("%s has ended", dead)
	if seen {
		for _, other := range n.sim.nodes {
			if other != n {
				other.recordExit(dead)
			}
		}
		n.sim.etcd.revokePeer(n.name)
	}
	time.Sleep(500 * time.Millisecond) // its goroutines take up to 400 ms to end, depending on the scheduler
	<-n.done
}

func (n *simNode) crashed() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ended[n.process.Incarnation]
}

func (n *simNode) setGossipCut(cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.gossipCut = cut
}

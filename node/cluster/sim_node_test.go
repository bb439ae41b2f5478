package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/reconcile"
	"session-manager/node/cluster/takeover"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// link is one direction between two places.
type link struct {
	name   string
	chance chance
	mu     sync.Mutex // guards what follows
	cut    bool
	slow   time.Duration // of a call, at most
}

// pass waits as long as a message about what takes, and says whether it arrives before ctx ends.
func (l *link) pass(ctx context.Context, what string) bool {
	if ctx.Err() != nil {
		return false // and no choice is made: how often a process that ends still tries is for the scheduler to say
	}
	l.mu.Lock()
	cut, slow := l.cut, time.Millisecond+time.Duration(l.chance.of(int(l.slow), l.name, what))
	l.mu.Unlock()
	if cut {
		<-ctx.Done()
		return false
	}
	select {
	case <-time.After(slow):
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

func (l *link) set(cut bool, slow time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut, l.slow = cut, max(slow, time.Millisecond)
}

// simNode is one node's place; its process may crash and be followed by another.
type simNode struct {
	sim                                  *simulation
	name                                 string
	toEtcd, fromEtcd, toStore, fromStore *link
	process                              ownership.Process
	crash                                context.CancelFunc
	done                                 chan struct{}
	keeper                               *claims.Keeper
	leaser                               *liveness.Leaser

	mu    sync.Mutex      // guards what follows
	ended map[string]bool // incarnations that this node has seen to end
	deaf  bool            // gossip does not hear it
	mute  bool            // it can't reach WhatsApp
	ends  *notify.Change
}

func (n *simNode) SawEnd(incarnation string) bool {
	return slices.Contains(n.Ended(), incarnation)
}

func (n *simNode) Ended() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Collect(maps.Keys(n.ended))
}

func (n *simNode) Changed() <-chan struct{} { return n.ends.Wait() }

func (n *simNode) sees(incarnation string) {
	n.mu.Lock()
	n.ended[incarnation] = true
	n.mu.Unlock()
	n.ends.Raise()
}

// simGossip is who a node hears. It is as good as gossip gets: news of it travel at once.
type simGossip struct {
	n       *simNode
	changed chan struct{}
}

func (g simGossip) Alive() []gossip.Member {
	var alive []gossip.Member
	for _, n := range g.n.sim.nodes {
		n.mu.Lock()
		if !n.deaf || n == g.n {
			alive = append(alive, gossip.Member{Name: n.name})
		}
		n.mu.Unlock()
	}
	return alive
}

func (g simGossip) Changed() <-chan struct{} { return g.changed }
func (g simGossip) Nudge()                   {}

// boot starts a process of the node.
func (n *simNode) boot(life int) {
	ctx, crash := context.WithCancel(context.Background())
	n.mu.Lock() // a mutant's session may outlive its process
	n.process = ownership.Process{Node: n.name, Incarnation: fmt.Sprintf("%s.%d", n.name, life)}
	n.mu.Unlock()
	n.crash, n.done = crash, make(chan struct{})
	n.setDeaf(false)
	n.sim.trace.add("%s begins", n.process.Incarnation)
	timing := ownership.DefaultTiming()
	if n.sim.mutant == "lease believed in too long" {
		timing.Margin = -4 * time.Second
	}
	log := slog.New(simLog{n, n.process.Incarnation})
	client, db := simClient{n.sim.etcd, n}, simDB{n.sim.store, n}
	view := &simView{changed: &notify.Change{}, events: make(chan etcd.Event), former: make(map[ownership.Cliente]etcd.Former)}
	changed := &notify.Change{}
	wasMine := func(incarnation string) bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		return n.ended[incarnation] && incarnation != n.process.Incarnation
	}
	accused := client.Accused
	if n.sim.mutant == "accusations are not asked for" {
		accused = func(context.Context, string) (bool, error) { return false, nil }
	}
	n.keeper = claims.New(ctx, claims.Config{
		Timing: timing, Process: n.process, Authority: client,
		Fences: takeover.HoldBack{Fences: db, Accused: accused, Ends: n, Past: n.Ended, Process: n.process, Timing: timing},
		Start:  n.Start, Unasked: 300 * time.Millisecond,
		Random:  func(c ownership.Cliente) uint64 { return uint64(n.sim.chance.of(1<<62, n.name, c.String())) },
		Changed: changed, Registry: prometheus.NewRegistry(), Log: log,
	})
	beatOf := func(loop string) tick.Beat { // as the product's, but no two at once: see off
		if n.sim.scripted {
			return tick.Beat{} // transcripts show the waits in full
		}
		b := tick.Second()
		b.Phase = time.Duration(1 + n.sim.chance.of(1_000_000, n.name, "beat", loop))
		return b
	}
	n.leaser = liveness.New(liveness.Config{
		Beat:   beatOf("leaser"),
		Timing: timing, Record: etcd.Member{Name: n.name, Incarnation: n.process.Incarnation}, Etcd: client, Store: db, Keeper: n.keeper,
		Bind:    (&liveness.Binding{Etcd: client, Store: db, Log: log, Metrics: liveness.NewMetrics(prometheus.NewRegistry())}).Bind,
		WasMine: wasMine, Members: view.Members, Exit: func() { panic("a session did not end") },
		Reason: &liveness.Reason{}, Metrics: liveness.NewMetrics(prometheus.NewRegistry()), Log: log,
	})
	hears := simGossip{n, make(chan struct{})}
	place := placement.New(placement.Config{
		Gossip: hears, Records: view, Orders: view, Changed: changed, Forsake: func(string) {},
	})
	g := &takeover.Grace{Node: n.name, Timing: timing, Gossip: hears, Records: view, Ends: n, Store: db, Log: log}
	rebalancer := &reconcile.Rebalancer{
		Timing: timing, Node: n.name, DrainRate: func() int { return 3 }, Keeper: n.keeper, Leaser: n.leaser, Placement: place, Records: view,
		Beat: beatOf("rebalancer"), Log: log, Metrics: reconcile.NewMetrics(prometheus.NewRegistry()),
	}
	reconciler := &reconcile.Reconciler{
		Timing: timing, Node: n.name, Keeper: n.keeper, Placement: place, Records: view, Events: view.events, Store: db,
		Grace: g, Ends: n, Changed: changed, Synced: view.Synced,
		Doubt: n.leaser.Doubt, Recheck: n.leaser.Recheck, Publish: n.leaser.Publish, Log: log,
		Beat: beatOf("reconciler"), Metrics: reconcile.NewMetrics(prometheus.NewRegistry()),
	}
	done, k, l := n.done, n.keeper, n.leaser
	go func() {
		defer close(done)
		var loops sync.WaitGroup
		for i, loop := range []func(context.Context){
			func(ctx context.Context) { view.follow(ctx, n) }, place.Run, n.keeper.Run, n.leaser.Run, reconciler.Run, rebalancer.Run,
			func(ctx context.Context) { try(ctx, db.write, l.TriedStore) }, func(ctx context.Context) { try(ctx, n.greet, l.TriedWhatsApp) },
		} {
			loops.Go(func() {
				time.Sleep(time.Duration(1 + n.sim.chance.of(1_000_000, n.name, "loop", strconv.Itoa(i)))) // no two at once: see off
				loop(ctx)
			})
		}
		loops.Wait()
		for _, lease := range k.Leases() { // what is left of a process that has ended
			k.LeaseLost(lease)
		}
		k.Wait()
	}()
}

// try reports attempts to reach something to the leaser, at the product's intervals.
func try(ctx context.Context, reach func(ctx context.Context) error, tell func(begun time.Time, err error)) {
	for ctx.Err() == nil {
		begun, pause := time.Now(), liveness.CheckInterval
		look, cancel := context.WithTimeout(ctx, liveness.CheckTimeout)
		err := reach(look)
		cancel()
		if ctx.Err() != nil {
			return
		}
		if tell(begun, err); err != nil {
			pause = liveness.CheckRetryInterval
		}
		select {
		case <-ctx.Done():
		case <-time.After(pause):
		}
	}
}

// greet connects to WhatsApp, or times out.
func (n *simNode) greet(ctx context.Context) error {
	select { // at no round time: see off
	case <-time.After(time.Millisecond + time.Duration(n.sim.chance.of(int(20*time.Millisecond), n.name, "greet"))):
	case <-ctx.Done():
	}
	if n.isMute() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (n *simNode) isMute() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.mute
}

func (n *simNode) setMute(mute bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mute = mute
}

// kill ends the process at once; whether anybody notices is for chance to say.
func (n *simNode) kill() { n.end(n.sim.random(2) == 0) }

// end ends the process at once. Where that is seen, the others learn of it as a kernel would tell them.
func (n *simNode) end(seen bool) {
	dead := n.process.Incarnation
	n.mu.Lock()
	n.ended[dead] = true
	n.deaf = true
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
				other.sees(dead)
			}
		}
		n.sim.etcd.accuse(n.name)
	}
	time.Sleep(500 * time.Millisecond) // its goroutines take from 0 to 400 ms to end, as they happen to run
	<-n.done
}

func (n *simNode) crashed() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.ended[n.process.Incarnation]
}

func (n *simNode) setDeaf(deaf bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.deaf = deaf
}

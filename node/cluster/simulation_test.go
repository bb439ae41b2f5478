package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// The simulation runs a whole cluster on a fake clock. The components that decide ownership are the real ones: leaser,
// keeper, reconciler, grace, takeover delay and placement. etcd, the store and the network are simulated, and fail at
// random in each direction: requests are slow or lost, responses are lost, etcd goes down and returns with or without
// its leases, and nodes are cut off, have their leases wrongly revoked, or crash.
//
// The simulation checks that no account ever has two running sessions, that no fence is raised to a stale token, and
// that all accounts run once the faults are healed. To show that these checks work, it must also catch each mutant, a
// variant of the protocol with one rule broken.

const (
	simNodes    = 3
	simAccounts = ownership.Cliente(6)
	simImports  = 2 // accounts that are added during the faults
	simLength   = 90 * time.Second
)

type simulation struct {
	mutant   string
	localDir string // directory of a local.Authority; "": use the model of etcd
	etcd     *simEtcd
	store    *simStore
	chance   chance
	random   func(n int) int // used only by the goroutine that injects faults
	nodes    []*simNode
	trace    trace

	sessions sync.WaitGroup // a mutant's may outlive their nodes

	// scripted means that a transcript injects the faults instead of chance. The nodes' logs are then traced too.
	scripted bool

	rebalanceRate int

	mu       sync.Mutex // guards the fields below
	running  map[ownership.Cliente]*simSession
	overlaps []string
	logins   int
	moves    int // see takeMoves

	handedOver int // sessions that nodes handed over because they were cut off
}

// start starts the nodes. It must be called in a bubble, and stop must be called before the bubble ends.
func (s *simulation) start() (stop func()) {
	s.trace.start = time.Now()
	s.etcd = &simEtcd{simAuthority: newSimKeys(&s.trace), sim: s, changed: &notify.Change{}}
	if s.localDir != "" {
		s.etcd.simAuthority = newSimLocal(s.localDir)
	}
	for i := range simNodes {
		n := &simNode{sim: s, name: fmt.Sprintf("n%d", i+1), ended: make(map[string]bool), ends: &notify.Change{}}
		for at, l := range []**link{&n.toEtcd, &n.fromEtcd, &n.toStore, &n.fromStore} {
			*l = &link{name: fmt.Sprintf("%s.%d", n.name, at), maxLatency: 20 * time.Millisecond, chance: s.chance}
		}
		s.nodes = append(s.nodes, n)
	}
	for _, n := range s.nodes {
		n.boot(0)
		s.jitter()
	}
	clock, stopClock := context.WithCancel(context.Background())
	clockDone := make(chan struct{})
	go func() {
		defer close(clockDone)
		for clock.Err() == nil {
			s.etcd.expire(time.Now())
			time.Sleep(100 * time.Millisecond)
		}
	}()
	return func() {
		s.trace.end()
		for _, n := range s.nodes {
			n.crash()
			<-n.done
		}
		s.sessions.Wait()
		s.store.inFlight.Wait()
		stopClock()
		<-clockDone
		s.etcd.close()
	}
}

func newSimulation(seed uint64, mutant string) *simulation {
	source := rand.New(rand.NewPCG(seed, 1))
	return &simulation{
		mutant: mutant, running: make(map[ownership.Cliente]*simSession), store: newSimStore(),
		chance: chance{seed}, random: func(n int) int { return source.IntN(max(n, 1)) },
	}
}

func simulate(t *testing.T, seed uint64, mutant string, useLocal bool) *simulation {
	s := newSimulation(seed, mutant)
	if useLocal {
		s.localDir = t.TempDir()
	}
	bubble.Test(t, func(t *testing.T) {
		defer s.start()()
		s.injectFaultsAndHeal()
		if stranded := s.stranded(); len(stranded) > 0 && mutant == "" {
			t.Errorf("seed %d: accounts %v don't run after all faults were healed; trace:\n%s", seed, stranded, &s.trace)
		}
	})
	return s
}

// injectFaultsAndHeal injects random faults and imports accounts meanwhile. It then gives the cluster a minute to recover, which is too
// short for a regular full pass to hide a mistake of the sweeps.
func (s *simulation) injectFaultsAndHeal() {
	time.Sleep(5 * time.Second)
	var imports sync.WaitGroup
	for i := range simImports {
		imports.Go(func() {
			time.Sleep(time.Duration(s.chance.of(int(simLength), "import", strconv.Itoa(i))))
			s.trace.add("cliente %s is imported", s.store.importAccount())
		})
	}
	start := time.Now()
	for incarnation := 1; time.Since(start) < simLength; incarnation++ {
		s.injectFault(incarnation)
	}
	imports.Wait()
	s.heal()
	time.Sleep(time.Minute)
}

// stranded returns the accounts that should run and don't.
func (s *simulation) stranded() (accounts []ownership.Cliente) {
	s.store.mu.Lock()
	last := s.store.lastAccount()
	s.store.mu.Unlock()
	running := s.runs()
	for c := ownership.Cliente(1); c <= last; c++ {
		if running[c] == nil && c != simUnpaired { // that one is released and restored all the time
			accounts = append(accounts, c)
		}
	}
	return accounts
}

// jitter sleeps for up to a millisecond, so that the next step doesn't coincide with a node's timer. The order of
// simultaneous events depends on the scheduler, which would break replays.
func (s *simulation) jitter() { time.Sleep(time.Duration(1 + s.random(1_000_000))) }

// injectFault injects one random fault and lets it last for a while.
func (s *simulation) injectFault(incarnation int) {
	s.jitter()
	n := s.nodes[s.random(len(s.nodes))]
	duration := time.Duration(200+s.random(12000)) * time.Millisecond
	etcdLinks, storeLinks := []*link{n.toEtcd, n.fromEtcd}, []*link{n.toStore, n.fromStore}
	other := s.nodes[s.random(len(s.nodes))]
	fault := s.random(15)
	s.trace.add("fault %d at %s for %s", fault, n.name, duration)
	switch fault {
	case 10: // a fully isolated node is taken for dead
		for _, l := range append(etcdLinks, storeLinks...) {
			l.set(true, 0)
		}
		n.setGossipCut(true)
		s.etcd.revokePeer(n.name)
	case 11: // a new owner crashes while it waits for one that runs on heartbeats
		for _, l := range etcdLinks {
			l.set(true, 0)
		}
		for _, l := range storeLinks { // slow heartbeats
			l.set(false, 800*time.Millisecond)
		}
		n.setGossipCut(true)
		time.Sleep(5*time.Second + time.Duration(s.random(int(2*time.Second))))
		if other != n {
			other.kill()
			time.Sleep(duration)
			other.boot(incarnation)
		}
	case 12: // a process crashes while it obtains its next lease, with requests in flight
		for _, l := range etcdLinks {
			l.set(false, 2*time.Second)
		}
		s.etcd.revokePeer(n.name)
		time.Sleep(time.Duration(s.random(int(4 * time.Second))))
		n.kill()
		time.Sleep(duration)
		n.boot(incarnation)
	case 13, 14: // a node loses only the store or WhatsApp, and hands its accounts over
		if fault == 13 {
			for _, l := range storeLinks {
				l.set(true, 0)
			}
		} else {
			n.setWhatsAppCut(true)
		}
		time.Sleep(45 * time.Second)
	case 0:
		n.kill()
		time.Sleep(duration)
		n.boot(incarnation)
	case 1:
		s.etcd.revokePeer(n.name)
	case 2, 3:
		s.etcd.setDown(true, false)
		time.Sleep(duration)
		s.etcd.setDown(false, s.random(2) == 0)
	case 4:
		etcdLinks[s.random(2)].set(true, 0)
	case 5:
		storeLinks[s.random(2)].set(true, 0)
	case 6:
		for _, l := range etcdLinks {
			l.set(true, 0)
		}
		n.setGossipCut(s.random(2) == 0) // maybe cut off from the other nodes too
	case 7:
		for _, l := range append(etcdLinks, storeLinks...) {
			l.set(true, 0)
		}
	case 8:
		for _, l := range append(etcdLinks, storeLinks...) {
			l.set(false, time.Duration(s.random(int(time.Second))))
		}
	case 9:
		n.setGossipCut(true)
	}
	s.requestAccounts(other, incarnation)
	time.Sleep(duration)
	if s.random(3) > 0 { // otherwise the next fault adds to this one
		s.heal()
		time.Sleep(time.Duration(s.random(int(5 * time.Second))))
	}
}

// requestAccounts sends a node a poll and a send for random accounts, which change the order and pace of its starts.
func (s *simulation) requestAccounts(n *simNode, round int) {
	for _, p := range []ownership.Priority{ownership.Polled, ownership.Urgent} {
		key := fmt.Sprint(round, " ", p)
		time.Sleep(time.Duration(1 + s.chance.of(1_000_000, "request time", key))) // see jitter
		n.request(ownership.Cliente(1+s.chance.of(int(simUnpaired)-1, "requested account", key)), p)
	}
}

func (s *simulation) heal() {
	for _, n := range s.nodes {
		for _, l := range []*link{n.toEtcd, n.fromEtcd, n.toStore, n.fromStore} {
			l.set(false, 20*time.Millisecond)
		}
		n.setGossipCut(n.crashed())
		n.setWhatsAppCut(false)
	}
}

// seedCount returns how many seeds to run: all in make test-all, and the first fifth of them otherwise.
func seedCount(all uint64) uint64 {
	if testbin.All() {
		return all
	}
	return all / 5
}

func TestSimulation(t *testing.T) { simulateAll(t, seedCount(60), false) }

// The protocol also holds over a local.Authority.
func TestSimulationOverLocalAuthority(t *testing.T) { simulateAll(t, seedCount(20), true) }

func simulateAll(t *testing.T, seeds uint64, useLocal bool) {
	logins, handedOver := 0, 0
	for seed := range seeds {
		s := simulate(t, seed, "", useLocal)
		logins, handedOver = logins+s.logins, handedOver+s.handedOver
		for _, o := range append(s.overlaps, s.store.stale...) {
			t.Errorf("seed %d: %s", seed, o)
		}
		if t.Failed() {
			t.Fatalf("trace:\n%s", &s.trace)
		}
	}
	if handedOver == 0 {
		t.Error("no cut-off node handed its accounts over")
	}
	t.Logf("%d logins, %d accounts handed over", logins, handedOver)
}

// Each mutant breaks one rule of the protocol, and the simulation must find it. Those about leases also run over a
// local.Authority.
func TestSimulationFindsMutants(t *testing.T) {
	testbin.Full(t)
	for mutant, c := range map[string]struct {
		firstSeed uint64 // a seed known to expose the mutant, which only shortens the search
		alsoLocal bool
	}{
		"no takeover delay":               {5, false},
		"no heartbeat":                    {5, false},
		"revocations ignored":             {17, true},
		"lease trusted too long":          {0, true},
		"fence deleted with the rows":     {15, false},
		"key deleted before session ends": {0, false},
	} {
		t.Run(mutant, func(t *testing.T) {
			findMutant(t, mutant, c.firstSeed, false)
			if c.alsoLocal {
				findMutant(t, mutant, c.firstSeed, true)
			}
		})
	}
}

func findMutant(t *testing.T, mutant string, firstSeed uint64, useLocal bool) {
	for seed := firstSeed; seed < firstSeed+1000; seed++ {
		if s := simulate(t, seed, mutant, useLocal); len(s.overlaps)+len(s.store.stale) > 0 {
			t.Logf("seed %d: %d overlaps and %d stale raises in %d logins", seed, len(s.overlaps), len(s.store.stale), s.logins)
			return
		}
	}
	t.Error("not found in 1000 runs")
}

// A seed replays its run byte for byte, so that a failure can be debugged.
func TestSimulationReplays(t *testing.T) {
	for seed := range seedCount(10) {
		first, second := simulate(t, seed, "", false).trace.String(), simulate(t, seed, "", false).trace.String()
		if first != second {
			t.Fatalf("seed %d: two runs differ from here on:\n%s", seed, firstDifference(first, second))
		}
	}
}

func firstDifference(a, b string) string {
	as, bs := strings.Split(a, "\n"), strings.Split(b, "\n")
	for i := range min(len(as), len(bs)) {
		if as[i] != bs[i] {
			return strings.Join(as[max(0, i-10):i], "\n") + "\n- " + as[i] + "\n+ " + bs[i]
		}
	}
	return "(one trace is a prefix of the other)"
}

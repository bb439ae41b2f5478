package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// A whole cluster in synthetic time: what decides ownership is the product's own (leaser, keeper,
// reconciler, grace, hold-back, placement), what it talks to is simulated and fails at random, per
// direction: calls are slow, requests and answers are lost, etcd is away and comes back with
// its leases or without, nodes are cut off from one thing or from all, are accused wrongly, and
// crash. The referee knows which sessions run: never two of one cliente. In the end, when
// everything is well again, all run.
//
// A simulation that finds nothing proves nothing unless it finds the protocol's known mutants:
// each must be caught in some of the runs in which the protocol itself is not.

const (
	simNodes    = 3
	simClientes = ownership.Cliente(6)
	simLength   = 90 * time.Second
)

type simulation struct {
	mutant string
	lone   string // directory of a lone.Authority; "": the cluster has an etcd
	etcd   *simEtcd
	store  *simStore
	chance chance
	random func(n int) int // for disturb, which is alone in using it
	nodes  []*simNode
	trace  trace

	sessions sync.WaitGroup // a mutant's may outlive their nodes

	// scripted says that a transcript disturbs the cluster, and chance does not. What nodes log is traced, too.
	scripted bool

	mu       sync.Mutex // guards what follows
	running  map[ownership.Cliente]*simSession
	overlaps []string
	logins   int

	handedOver int // sessions that nodes handed over because they were cut off
}

// begin starts the nodes, within a bubble of synthetic time. end ends all that runs in it.
func (s *simulation) begin() (end func()) {
	s.trace.begun = time.Now()
	s.etcd = &simEtcd{simAuthority: newSimKeys(&s.trace), sim: s, changed: &notify.Change{}}
	if s.lone != "" {
		s.etcd.simAuthority = newSimLone(s.lone)
	}
	for i := range simNodes {
		n := &simNode{sim: s, name: fmt.Sprintf("n%d", i+1), ended: make(map[string]bool), ends: &notify.Change{}}
		for at, l := range []**link{&n.toEtcd, &n.fromEtcd, &n.toStore, &n.fromStore} {
			*l = &link{name: fmt.Sprintf("%s.%d", n.name, at), slow: 20 * time.Millisecond, chance: s.chance}
		}
		s.nodes = append(s.nodes, n)
	}
	for _, n := range s.nodes {
		n.boot(0)
		s.off()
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
		s.store.underWay.Wait()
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

func simulate(t *testing.T, seed uint64, mutant string, lone bool) *simulation {
	s := newSimulation(seed, mutant)
	if lone {
		s.lone = t.TempDir()
	}
	bubble.Test(t, func(t *testing.T) {
		defer s.begin()()
		time.Sleep(5 * time.Second)
		begun := time.Now()
		for life := 1; time.Since(begun) < simLength; life++ {
			s.disturb(life)
		}
		s.heal()
		time.Sleep(time.Minute)
		s.mu.Lock()
		defer s.mu.Unlock()
		delete(s.running, simUnpaired) // which comes and goes
		if left := int(simClientes) - 1 - len(s.running); left > 0 && mutant == "" {
			t.Errorf("seed %d: %d clientes do not run when all is well again", seed, left)
		}
	})
	return s
}

// off sleeps for a moment, so that what comes next happens at no round time: the nodes' own timers do, and who
// comes first of two things that happen at the same nanosecond is for the scheduler to say.
func (s *simulation) off() { time.Sleep(time.Duration(1 + s.random(1_000_000))) }

// disturb does one thing at random, for a while.
func (s *simulation) disturb(life int) {
	s.off()
	n := s.nodes[s.random(len(s.nodes))]
	long := time.Duration(200+s.random(12000)) * time.Millisecond
	etcdLinks, storeLinks := []*link{n.toEtcd, n.fromEtcd}, []*link{n.toStore, n.fromStore}
	other := s.nodes[s.random(len(s.nodes))]
	what := s.random(15)
	s.trace.add("disturbance %d of %s for %s", what, n.name, long)
	switch what {
	case 10: // one that hears nothing more is taken for dead
		for _, l := range append(etcdLinks, storeLinks...) {
			l.set(true, 0)
		}
		n.setDeaf(true)
		s.etcd.accuse(n.name)
	case 11: // a successor crashes while it holds back from one that rides
		for _, l := range etcdLinks {
			l.set(true, 0)
		}
		for _, l := range storeLinks { // whose polls take their time
			l.set(false, 800*time.Millisecond)
		}
		n.setDeaf(true)
		time.Sleep(5*time.Second + time.Duration(s.random(int(2*time.Second))))
		if other != n {
			other.kill()
			time.Sleep(long)
			other.boot(life)
		}
	case 12: // a process crashes on the way to its next lease, with calls under way
		for _, l := range etcdLinks {
			l.set(false, 2*time.Second)
		}
		s.etcd.accuse(n.name)
		time.Sleep(time.Duration(s.random(int(4 * time.Second))))
		n.kill()
		time.Sleep(long)
		n.boot(life)
	case 13, 14: // a node that lacks the store or WhatsApp hands its clientes over, while it reaches etcd and the others
		if what == 13 {
			for _, l := range storeLinks {
				l.set(true, 0)
			}
		} else {
			n.setMute(true)
		}
		time.Sleep(45 * time.Second)
	case 0:
		n.kill()
		time.Sleep(long)
		n.boot(life)
	case 1:
		s.etcd.accuse(n.name)
	case 2, 3:
		s.etcd.away(true, false)
		time.Sleep(long)
		s.etcd.away(false, s.random(2) == 0)
	case 4:
		etcdLinks[s.random(2)].set(true, 0)
	case 5:
		storeLinks[s.random(2)].set(true, 0)
	case 6:
		for _, l := range etcdLinks {
			l.set(true, 0)
		}
		n.setDeaf(s.random(2) == 0) // cut off from the others, too
	case 7:
		for _, l := range append(etcdLinks, storeLinks...) {
			l.set(true, 0)
		}
	case 8:
		for _, l := range append(etcdLinks, storeLinks...) {
			l.set(false, time.Duration(s.random(int(time.Second))))
		}
	case 9:
		n.setDeaf(true)
	}
	time.Sleep(long)
	if s.random(3) > 0 { // else the next one comes on top
		s.heal()
		time.Sleep(time.Duration(s.random(int(5 * time.Second))))
	}
}

func (s *simulation) heal() {
	for _, n := range s.nodes {
		for _, l := range []*link{n.toEtcd, n.fromEtcd, n.toStore, n.fromStore} {
			l.set(false, 20*time.Millisecond)
		}
		n.setDeaf(n.crashed())
		n.setMute(false)
	}
}

func TestSimulation(t *testing.T) { simulateAll(t, 60, false) }

// The protocol also holds over the authority of a lone node.
func TestSimulationOfTheLoneAuthority(t *testing.T) { simulateAll(t, 20, true) }

func simulateAll(t *testing.T, seeds uint64, lone bool) {
	logins, handedOver := 0, 0
	for seed := range seeds {
		s := simulate(t, seed, "", lone)
		logins, handedOver = logins+s.logins, handedOver+s.handedOver
		for _, o := range append(s.overlaps, s.store.stale...) {
			t.Errorf("seed %d: %s", seed, o)
		}
		if t.Failed() {
			t.Fatalf("what happened:\n%s", &s.trace)
		}
	}
	if handedOver == 0 {
		t.Error("no node that was cut off alone has given its clientes away")
	}
	t.Logf("%d logins, %d clientes given away", logins, handedOver)
}

// Each mutant leaves out one rule of the protocol, and the simulation must find it. Those about leases also run over the lone authority.
func TestSimulationFindsMutants(t *testing.T) {
	for mutant, overLone := range map[string]bool{"no hold-back": false, "no note": false, "accusations are not asked for": true,
		"lease believed in too long": true, "fence goes with the rows": false, "key goes before the session": false} {
		t.Run(mutant, func(t *testing.T) {
			findMutant(t, mutant, false)
			if overLone {
				findMutant(t, mutant, true)
			}
		})
	}
}

func findMutant(t *testing.T, mutant string, lone bool) {
	for seed := range uint64(1000) {
		if s := simulate(t, seed, mutant, lone); len(s.overlaps)+len(s.store.stale) > 0 {
			t.Logf("seed %d: %d overlaps and %d stale raises in %d logins", seed, len(s.overlaps), len(s.store.stale), s.logins)
			return
		}
	}
	t.Error("not found in 1000 runs")
}

// A seed replays its run, byte for byte: whoever finds an overlap can look at it again.
func TestSimulationReplays(t *testing.T) {
	for seed := range uint64(10) {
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
	return "the end of the shorter one"
}

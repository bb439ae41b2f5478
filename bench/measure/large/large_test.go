package large

import (
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/bench/measure/measuretest"
	"session-manager/bench/measure/testbed"
)

const own, other, ratio = ": session-manager", ": the other release", ", relative to the other release"

// wantTotal checks each named sum for both releases.
func wantTotal(t *testing.T, r measuretest.Result, want float64, names ...string) {
	t.Helper()
	for _, name := range names {
		for _, side := range []string{own, other} {
			if got := r.Values(name + side); !slices.Equal(got, []float64{want}) {
				t.Errorf("%s: got %v, want %v", name+side, got, want)
			}
		}
	}
}

func TestTakeover(t *testing.T) {
	f := measuretest.Run(t, &built, &Takeover{Clientes: 30, Rate: []int{50}, Cases: []string{quiet, sends, dashboard}})
	f.WantPositive(1, "no callers: time until all are READY"+ratio)
	for _, prefix := range []string{"50 sends/s: ", "50 sends/s and status requests: "} {
		f.WantPositive(1, prefix+"accepted sends"+own, prefix+"median wait of a send"+own, prefix+"wait of a send, p99"+ratio)
		wantTotal(t, f, 0, prefix+"sends that were never accepted", prefix+"lost messages", prefix+"duplicated messages")
	}
}

func TestWaits(t *testing.T) {
	f := measuretest.Run(t, &built, &Waits{
		Clientes: 30, Rate: 50, Steady: time.Second, Contacts: 30, Chats: 10, Groups: 2, Messages: 600, Hashes: 100,
	})
	f.WantPositive(1, "size of a used account in Postgres"+own, "frozen machine: longest wait of a send, used relative to new accounts"+own)
	f.WantPositive(1, "frozen machine: longest wait of a send"+ratio, "frozen machine: longest wait on the other nodes"+own)
	for _, prefix := range []string{"killed process: ", "frozen machine: ", "rolling restart: "} {
		f.WantPositive(1, prefix+"incoming messages"+own, usedPrefix+prefix+"incoming messages"+own) // only those for accounts that move
		f.WantPositive(1, prefix+"accepted sends"+own, prefix+"time until all are READY"+ratio)
		wantTotal(t, f, 0, prefix+"sends that were never accepted", prefix+"lost messages", prefix+"duplicated messages")
	}
}

func TestMassStart(t *testing.T) {
	f := measuretest.Run(t, &built, &MassStart{Clientes: 30, Nodes: 3, Starts: 2})
	f.WantPositive(2, "time until all are READY"+ratio)
	wantTotal(t, f, 0, "leases lost", "nodes that exited")
}

func TestTimesLeftAreReadFromTheLog(t *testing.T) {
	got := timesLeft(`level=INFO msg="lease granted" lease=7 generation=1
level=WARN msg="renewing lease failed" lease=7 left=1.6s err="context deadline exceeded"
level=WARN msg="renewing lease failed" lease=7 left=512ms err="context deadline exceeded"`)
	if want := []time.Duration{1600 * time.Millisecond, 512 * time.Millisecond}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLastProblemsOmitInfoLines(t *testing.T) {
	const problem = "time=1 level=ERROR msg=exiting\n"
	if got := lastProblems(problem + strings.Repeat("time=2 level=INFO msg=session\n", 100)); got != problem {
		t.Errorf("got %q, want %q", got, problem)
	}
}

func TestNeighbors(t *testing.T) {
	f := measuretest.Run(t, &built, &Neighbors{
		Clientes: 500, Nodes: 3, Moves: 5, Settle: time.Second, Watch: 2 * time.Second, LeaseTTL: 20 * time.Second,
	})
	f.WantPositive(1, "at rest: CPU of the node and Postgres"+ratio, "at rest: memory of the node"+ratio,
		"startup: time until the node is ready"+ratio, "startup: CPU time of the node and Postgres"+ratio)
	wantTotal(t, f, 10, "changes of owner")
}

func TestNeighborhoodNoticesARevokedLease(t *testing.T) {
	ctx, env := measuretest.Env(t, &built)
	// The node must keep its own lease even if the machine stalls.
	f, err := newFixture(ctx, env, testbed.Config{Nodes: 1, NodeArgs: []string{"--lease-ttl", "20s"}}, 0)
	if err != nil {
		t.Fatal(err)
	}
	s := &restingNode{neighborhood: neighborhood{fixture: f}}
	defer s.close()
	if err := s.populate(ctx, 2, 10); err != nil {
		t.Fatal(err)
	}
	if err := s.start(ctx, 0); err != nil {
		t.Fatal(err)
	}
	if err := s.checkUndisturbed(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := s.kv.Revoke(ctx, clientv3.LeaseID(s.fakes[0].Lease)); err != nil {
		t.Fatal(err)
	}
	if err := s.checkUndisturbed(ctx); err == nil || !strings.Contains(err.Error(), "only 1 of 2 fake nodes") {
		t.Errorf("got %v, want an error about the lease", err)
	}
}

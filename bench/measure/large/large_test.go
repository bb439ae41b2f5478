package large

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/testbin"
)

const own, other, ratio = ": session-manager", ": the other release", ", relative to the other release"

// slowEnv returns the environment of a quick run that compares this build with itself, under make test-all only.
func slowEnv(t *testing.T) (context.Context, measure.Env) {
	t.Helper()
	testbin.Slow(t)
	bin := built.Dir(t) // build before the timeout starts
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	t.Cleanup(cancel)
	return ctx, measure.Env{BinDir: bin, Dir: t.TempDir(), Rounds: 2, Quick: true, Seed: 1, Former: filepath.Join(bin, "session-manager"),
		Log: slog.New(slog.DiscardHandler), Step: func(done, total int, what string) { t.Logf("%d of %d: %s", done, total, what) }}
}

// figures holds the values of a report by name.
type figures map[string][]float64

func runSlow(t *testing.T, s measure.Scenario) figures {
	t.Helper()
	ctx, env := slowEnv(t)
	into, all := &report.Scenario{}, make(figures)
	err := s.Run(ctx, env, into)
	for _, f := range into.Figures {
		t.Logf("%s: %.3g %s", f.Name, f.Values, f.Unit)
		all[f.Name] = f.Values
	}
	for _, n := range into.Notes {
		t.Log(n)
	}
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// wantPositive checks that each named figure has the given number of values, all positive.
func (f figures) wantPositive(t *testing.T, values int, names ...string) {
	t.Helper()
	for _, name := range names {
		if got := f[name]; len(got) != values || slices.Min(got) <= 0 {
			t.Errorf("%s: got %v, want %d positive values", name, got, values)
		}
	}
}

// wantTotal checks each named count for both builds.
func (f figures) wantTotal(t *testing.T, want float64, names ...string) {
	t.Helper()
	for _, name := range names {
		for _, side := range []string{own, other} {
			if got := f[name+side]; !slices.Equal(got, []float64{want}) {
				t.Errorf("%s: got %v, want %v", name+side, got, want)
			}
		}
	}
}

func TestTakeover(t *testing.T) {
	f := runSlow(t, &Takeover{Clientes: 30, Rate: 50, Cases: []string{quiet, sends, dashboard}})
	f.wantPositive(t, 1, "no callers: time until all are READY"+ratio)
	for _, prefix := range []string{"sends: ", "sends and status requests: "} {
		f.wantPositive(t, 1, prefix+"accepted sends"+own, prefix+"median wait of a send"+own, prefix+"wait of a send, p99"+ratio)
		f.wantTotal(t, 0, prefix+"sends that were never accepted", prefix+"lost messages", prefix+"duplicated messages")
	}
}

func TestMassStart(t *testing.T) {
	f := runSlow(t, &MassStart{Clientes: 30, Nodes: 3, Starts: 2})
	f.wantPositive(t, 2, "time until all are READY"+ratio)
	f.wantTotal(t, 0, "leases lost", "nodes that exited")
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
	f := runSlow(t, &Neighbors{Clientes: 500, Nodes: 3, Moves: 5, Settle: time.Second, Watch: 2 * time.Second, LeaseTTL: 20 * time.Second})
	f.wantPositive(t, 1, "at rest: CPU of the node and Postgres"+ratio, "at rest: memory of the node"+ratio,
		"startup: time until the node is ready"+ratio, "startup: CPU time of the node and Postgres"+ratio)
	f.wantTotal(t, 10, "changes of owner")
}

func TestNeighborhoodNoticesARevokedLease(t *testing.T) {
	ctx, env := slowEnv(t)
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

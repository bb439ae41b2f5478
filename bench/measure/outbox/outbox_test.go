package outbox

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/testbin"
)

// runSlow runs a scenario in quick mode, under make test-all only. Each named figure must have the given number of values, all positive.
func runSlow(t *testing.T, s measure.Scenario, values int, names ...string) {
	t.Helper()
	testbin.Slow(t)
	into := &report.Scenario{}
	bin := built.Dir(t) // build before the timeout starts
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	err := s.Run(ctx, measure.Env{BinDir: bin, Dir: t.TempDir(), Rounds: 2, Quick: true, Log: slog.New(slog.DiscardHandler),
		Step: func(done, total int, what string) { t.Logf("%d of %d: %s", done, total, what) }}, into)
	for _, f := range into.Figures {
		t.Logf("%s: %.3g %s", f.Name, f.Values, f.Unit)
	}
	for _, n := range into.Notes {
		t.Log(n)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		i := slices.IndexFunc(into.Figures, func(f report.Figure) bool { return f.Name == name })
		if i < 0 {
			t.Errorf("no figure %q", name)
		} else if got := into.Figures[i].Values; len(got) != values || slices.Min(got) <= 0 {
			t.Errorf("%s: got %v, want %d positive values", name, got, values)
		}
	}
}

func TestDelay(t *testing.T) {
	runSlow(t, &Delay{Clientes: 6, Items: 12}, 2, "scheduled items: delay after send_at, p99",
		"items without send_at, accepted by another node: delay after the request, p99")
}

func TestDrain(t *testing.T) {
	runSlow(t, &Drain{Stores: []string{"sqlite"}, Clientes: 4, Each: 5, Alone: 20}, 2,
		"SQLite, 1 account: outbox throughput relative to /send", "SQLite, 4 accounts: outbox throughput relative to /send")
}

func TestBurst(t *testing.T) {
	runSlow(t, &Burst{Store: "postgres", Clientes: 20, Each: 1, Rate: 20, Usual: time.Second}, 2,
		"20 accounts due at once: send latency p99 relative to an empty outbox", "20 accounts due at once: time to send 20 items")
}

func TestIdle(t *testing.T) {
	runSlow(t, &Idle{Clientes: 5, Each: 20, Watch: 2 * time.Second}, 1,
		"100 items due next week: CPU including Postgres relative to an empty outbox",
		"100 items due next week: memory of the node relative to an empty outbox",
		"100 items due next week: database statements relative to an empty outbox")
}

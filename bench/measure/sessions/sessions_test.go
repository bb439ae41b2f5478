package sessions

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/testbin"
)

// runSlow runs a scenario in quick mode, under make test-all only.
func runSlow(t *testing.T, s measure.Scenario) *report.Scenario {
	t.Helper()
	testbin.Slow(t)
	into := &report.Scenario{Name: s.Name(), About: s.About(), Params: s.Params()}
	bin := built.Dir(t) // build before the timeout starts
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	err := s.Run(ctx, measure.Env{BinDir: bin, Dir: t.TempDir(), Rounds: 2, Quick: true, Seed: 1,
		Former: filepath.Join(bin, "session-manager"), Log: slog.New(slog.DiscardHandler),
		Step: func(done, total int, what string) { t.Logf("%d of %d: %s", done, total, what) }}, into)
	for _, f := range into.Figures {
		t.Logf("%s: %.3g %s %v", f.Name, f.Median(), f.Unit, f.Values)
	}
	for _, n := range into.Notes {
		t.Log(n)
	}
	if err != nil {
		t.Fatal(err)
	}
	return into
}

// wantFigures checks that the named figures exist, and returns them. Unless rounds is 0, each must have that many
// values.
func wantFigures(t *testing.T, s *report.Scenario, rounds int, names ...string) []report.Figure {
	t.Helper()
	var figures []report.Figure
	for _, name := range names {
		i := slices.IndexFunc(s.Figures, func(f report.Figure) bool { return f.Name == name })
		if i < 0 {
			t.Errorf("no figure %q", name)
			continue
		}
		f := s.Figures[i]
		if rounds != 0 && len(f.Values) != rounds {
			t.Errorf("%s: %d values, want %d", name, len(f.Values), rounds)
		}
		figures = append(figures, f)
	}
	return figures
}

// wantPositive is like wantFigures, and also checks that all values are positive. Don't use it for differences of two
// measurements, which can be negative at these small sizes.
func wantPositive(t *testing.T, s *report.Scenario, rounds int, names ...string) {
	t.Helper()
	for _, f := range wantFigures(t, s, rounds, names...) {
		if lo, _ := f.Spread(); lo <= 0 {
			t.Errorf("%s: %v", f.Name, f.Values)
		}
	}
}

func TestSend(t *testing.T) {
	s := runSlow(t, &Send{Stores: []string{"sqlite", "postgres"}, Clientes: 4, Each: 5, Alone: 10, Hops: 10})
	wantPositive(t, s, 2, "sqlite, 4 at once: texts a second, against bare whatsmeow", "postgres, 1 at once: session-manager, median",
		"postgres, 4 at once: bare whatsmeow, p99", "/send through another node, one by one, p99")
	wantPositive(t, s, 1, "store statements per text, without BEGIN and COMMIT",
		"bare whatsmeow, store statements per text, without BEGIN and COMMIT")
	if !strings.Contains(strings.Join(s.Notes, " "), "write whatsmeow_sessions") {
		t.Errorf("the notes don't list the statements: %q", s.Notes)
	}
}

func TestCloud(t *testing.T) {
	s := runSlow(t, &Cloud{Clientes: 4, Each: 5})
	wantPositive(t, s, 2, "Cloud API, median", "/send, median")
	wantFigures(t, s, 2, "CPU per text, against /send") // too few texts to check the value
}

func TestFiles(t *testing.T) {
	s := runSlow(t, &Files{Store: "sqlite", Clientes: 4, Each: 3, Size: 50_000, Form: "json"})
	wantPositive(t, s, 2, "documents a second, against bare whatsmeow", "session-manager, median", "bare whatsmeow, p99")
	wantZeroCounts(t, s)
}

func TestFilesMemory(t *testing.T) {
	s := runSlow(t, &FilesMemory{Clientes: 3, Documents: 9, Size: 200_000, Forms: []string{"json"}})
	wantPositive(t, s, 1, "json: until all were sent")
	wantFigures(t, s, 1, "json: memory more than idle, at the owner", "json: memory more than idle, at the node that was asked")
	wantZeroCounts(t, s)
}

func TestFilesTexts(t *testing.T) {
	s := runSlow(t, &FilesTexts{Uploads: 2, Size: 100_000, Speed: 100_000, Rate: 50, Form: "json"})
	wantPositive(t, s, 2, "texts beside uploads, against without: p99")
	wantZeroCounts(t, s)
}

// wantZeroCounts checks the counts that must be 0, such as lost documents.
func wantZeroCounts(t *testing.T, s *report.Scenario) {
	t.Helper()
	for _, f := range s.Figures {
		if f.Threshold != nil && f.Threshold.Value == 0 && !f.Met() {
			t.Errorf("%s: %v", f.Name, f.Values)
		}
	}
}

func TestReceive(t *testing.T) {
	s := runSlow(t, &Receive{Stores: []string{"sqlite"}, Accounts: 3, Each: 4})
	wantPositive(t, s, 2, "sqlite, 3 at once: messages a second, against bare whatsmeow",
		"sqlite, 3 at once: session-manager, messages a second",
		"sqlite, 3 at once: messages a second while a webhook gets them, against without")
}

func TestWebhook(t *testing.T) {
	s := runSlow(t, &Webhook{Store: "postgres", Clientes: 4, Rate: 40, For: time.Second, Backlog: 40})
	wantPositive(t, s, 2, "from phone to webhook, median", "beside an endpoint that hangs, against without: p99")
	wantPositive(t, s, 1, "events", "a backlog of 40 events of 4 clientes: drained")
	wantZeroCounts(t, s)
}

func TestEvents(t *testing.T) {
	s := runSlow(t, &Events{Store: "sqlite", Streams: 100, Members: 5, Rate: 20, Away: time.Second})
	wantFigures(t, s, 1, "100 open streams: memory of each, against an idle connection")
	wantPositive(t, s, 0, "a group of 5 answers with 10 receipts: from the node's return to the webhook",
		"an endpoint that was away for an hour, 100 times faster: messages that waited, all delivered")
}

func TestStart(t *testing.T) {
	s := runSlow(t, &Start{Stores: []string{"postgres"}, Sessions: 5, Lazy: 2, Pairings: 1})
	wantPositive(t, s, 2, "postgres, 5 sessions after a restart: time until all are READY, against bare whatsmeow",
		"postgres, a first pairing: CPU with the store's, against bare whatsmeow")
	wantPositive(t, s, 1, "postgres, one session by a request: session-manager, median",
		"postgres, one session by a request: bare whatsmeow, median")
}

func TestIdle(t *testing.T) {
	s := runSlow(t, &Idle{Store: "sqlite", Sessions: 20, Most: 30, Watch: time.Second})
	wantFigures(t, s, 1, "20 idle sessions: memory of each")
	wantPositive(t, s, 1, "20 idle sessions: bare whatsmeow, goroutines of each",
		"30 sessions on one node: resident")
}

// This release stands in for the other one.
func TestRest(t *testing.T) {
	s := runSlow(t, &Rest{Sessions: []int{3}, Cluster: 3, Settle: time.Millisecond, Watch: time.Second})
	wantPositive(t, s, 1, "3 accounts: memory, against the other release", "3 accounts: CPU of each until then, against the other release",
		"3 accounts: CPU in 1s, against the other release",
		"three nodes with 3 accounts: CPU in 1s, etcd's and Postgres's included, against the other release")
}

func TestFormer(t *testing.T) {
	s := runSlow(t, &Former{Clientes: 3, Each: 4, Rates: []int{40}, For: time.Second, Load: 100 * time.Millisecond, Cluster: 6, Idle: 100})
	wantPositive(t, s, 1, "sqlite, texts of 3 clientes at once: CPU of each, the store's included, against the other release",
		"12 messages at once, until a webhook has them: CPU of each, against the other release",
		"100 idle accounts: memory of each, against the other release")
	wantPositive(t, s, 1, "sqlite, texts of 3 clientes at once: a second, against the other release",
		"a status: CPU, against the other release",
		"postgres, texts of 3 clientes at once: a second, against the other release",
		"12 messages at once, until a webhook has them: a second, against the other release",
		"40 messages a second, from phone to webhook: p99, against the other release",
		"one of three nodes with 6 clientes is killed: until all are READY, against the other release")
}

// The threshold of a withinSpread comparison is the worst ratio between two rounds of one release.
func TestSpreadOfReleases(t *testing.T) {
	for _, test := range []struct {
		higherIsBetter bool
		want           float64
	}{{true, 0.5}, {false, 2}} {
		into := &report.Scenario{}
		v := comparison{name: "it", higherIsBetter: test.higherIsBetter, withinSpread: true, rounds: [2][]float64{{3, 4}, {10, 5}}}
		v.record(into)
		f := into.Figures[2]
		if f.Threshold == nil || f.Threshold.Value != test.want || f.Threshold.AtLeast != test.higherIsBetter || f.Values[0] != 0.3 {
			t.Errorf("got %+v with threshold %+v", f, f.Threshold)
		}
	}
}

func TestSoak(t *testing.T) {
	s := runSlow(t, &Soak{Store: "postgres", Nodes: 2, Clientes: 6, For: 4 * time.Second, Sends: 20, Letters: 10, Statuses: 20, Drops: 1})
	wantPositive(t, s, 1, "texts", "messages to clientes", "statuses", "sockets dropped")
	wantZeroCounts(t, s)
}

func TestGroups(t *testing.T) {
	s := runSlow(t, &Groups{Groups: 12, Members: 20, Rate: 50, Lasts: time.Second, Pause: time.Millisecond})
	wantPositive(t, s, 2, "queries for groups", "queries for members", "queries of a list without members", "until all pages were read",
		"texts beside lists, against without: p99", "texts beside lists, p99")
	wantFigures(t, s, 2, "memory more than idle, at the owner")
}

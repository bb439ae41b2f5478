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
	wantPositive(t, s, 2, "SQLite, 4 concurrent senders: throughput relative to plain whatsmeow",
		"Postgres, 1 sender: session-manager, median latency",
		"Postgres, 4 concurrent senders: plain whatsmeow, latency p99", "sequential forwarded requests: latency p99")
	wantPositive(t, s, 1, "database queries per message, excluding BEGIN and COMMIT",
		"plain whatsmeow, database queries per message, excluding BEGIN and COMMIT")
	if !strings.Contains(strings.Join(s.Notes, " "), "write whatsmeow_sessions") {
		t.Errorf("the notes don't list the statements: %q", s.Notes)
	}
}

func TestCloud(t *testing.T) {
	s := runSlow(t, &Cloud{Clientes: 4, Each: 5})
	wantPositive(t, s, 2, "Cloud API, median latency", "/send, median latency")
	wantFigures(t, s, 2, "Cloud API, CPU per message relative to /send") // too few texts to check the value
}

func TestFiles(t *testing.T) {
	s := runSlow(t, &Files{Store: "sqlite", Clientes: 4, Each: 3, Size: 50_000, Form: "json"})
	wantPositive(t, s, 2, "document throughput relative to plain whatsmeow", "session-manager, median latency",
		"plain whatsmeow, latency p99")
	wantZeroCounts(t, s)
}

func TestFilesMemory(t *testing.T) {
	s := runSlow(t, &FilesMemory{Clientes: 3, Documents: 9, Size: 200_000, Forms: []string{"json"}})
	wantPositive(t, s, 1, "json: time to send all documents")
	wantFigures(t, s, 1, "json: peak memory increase on the owner", "json: peak memory increase on the forwarding node")
	wantZeroCounts(t, s)
}

func TestFilesTexts(t *testing.T) {
	s := runSlow(t, &FilesTexts{Uploads: 2, Size: 100_000, Speed: 100_000, Rate: 50, Form: "json"})
	wantPositive(t, s, 2, "text messages during uploads: latency p99 relative to no uploads")
	wantZeroCounts(t, s)
}

// This release stands in for the other one.
func TestFilesCPU(t *testing.T) {
	s := runSlow(t, &FilesCPU{Clientes: 2, Each: 3, Size: 50_000})
	wantPositive(t, s, 1, "CPU per document, relative to the other release", "CPU per photo, relative to the other release")
}

func TestConversions(t *testing.T) {
	s := runSlow(t, &Conversions{Videos: 10, Length: time.Second, Rate: 20, For: time.Second})
	wantPositive(t, s, 1, "text messages during conversions: latency p99 relative to no conversions",
		"peak memory of the node and its child processes during conversions", "time to convert and send all videos")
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
	wantPositive(t, s, 2, "SQLite, 3 concurrent receivers: throughput relative to plain whatsmeow",
		"SQLite, 3 concurrent receivers: session-manager, throughput",
		"SQLite, 3 concurrent receivers: throughput with a webhook relative to no webhook")
}

func TestWebhook(t *testing.T) {
	s := runSlow(t, &Webhook{Store: "postgres", Clientes: 4, Rate: 40, For: time.Second, Backlog: 40})
	wantPositive(t, s, 2, "median phone-to-webhook latency",
		"one hanging endpoint: latency p99 of other endpoints, relative to normal operation")
	wantPositive(t, s, 1, "events delivered", "backlog of 40 events from 4 accounts: drain rate")
	wantZeroCounts(t, s)
}

func TestEvents(t *testing.T) {
	s := runSlow(t, &Events{Store: "sqlite", Streams: 100, Members: 5, Rate: 20, Away: time.Second})
	wantFigures(t, s, 1, "100 open streams: memory per stream relative to an idle connection")
	wantPositive(t, s, 0, "10 receipts from a group of 5: latency of the next message, from node resume to webhook",
		"simulated 1-hour endpoint outage: queued messages delivered")
}

func TestStart(t *testing.T) {
	s := runSlow(t, &Start{Stores: []string{"postgres"}, Sessions: 5, Lazy: 2, Pairings: 1})
	wantPositive(t, s, 2, "Postgres, restart with 5 accounts: time until all are READY, relative to plain whatsmeow",
		"Postgres, first pairing: CPU including the database, relative to plain whatsmeow")
	wantPositive(t, s, 1, "Postgres, on-demand account start: session-manager, median latency",
		"Postgres, on-demand account start: plain whatsmeow, median latency")
}

func TestIdle(t *testing.T) {
	s := runSlow(t, &Idle{Store: "sqlite", Sessions: 20, Most: 30, Watch: time.Second})
	wantFigures(t, s, 1, "20 idle accounts: memory per account")
	wantPositive(t, s, 1, "20 idle accounts: plain whatsmeow, goroutines per account",
		"30 accounts on one node: resident memory")
}

// This release stands in for the other one.
func TestRest(t *testing.T) {
	s := runSlow(t, &Rest{Sessions: []int{3}, Cluster: 3, Settle: time.Millisecond, Watch: time.Second})
	wantPositive(t, s, 1, "3 accounts: resident memory, relative to the other release",
		"3 accounts: startup CPU per account, relative to the other release",
		"3 accounts: idle CPU time over 1s, relative to the other release",
		"3 nodes, 3 accounts: idle CPU time over 1s including etcd and Postgres, relative to the other release")
}

func TestFormer(t *testing.T) {
	s := runSlow(t, &Former{Clientes: 3, Each: 4, Rates: []int{40}, For: time.Second, Load: 100 * time.Millisecond, Cluster: 6, Idle: 100})
	wantPositive(t, s, 1, "SQLite, 3 concurrent senders: CPU per message including the database, relative to the other release",
		"burst of 12 incoming messages to a webhook: CPU per message, relative to the other release",
		"100 idle accounts: memory per account, relative to the other release")
	wantPositive(t, s, 1, "SQLite, 3 concurrent senders: throughput, relative to the other release",
		"GET /status: CPU per request, relative to the other release",
		"Postgres, 3 concurrent senders: throughput, relative to the other release",
		"burst of 12 incoming messages to a webhook: throughput, relative to the other release",
		"40 incoming messages/s: phone-to-webhook latency p99, relative to the other release",
		"failover, 1 of 3 nodes killed: time until all 6 accounts are READY, relative to the other release")
}

func TestReceiveCost(t *testing.T) {
	s := runSlow(t, &ReceiveCost{Clientes: 4, Each: 5, Rate: 20, For: time.Second, Distance: 1300 * time.Microsecond, Alone: 10})
	wantPositive(t, s, 1, "Postgres, burst: CPU per message including the database, relative to the other release",
		"distant Postgres: throughput of one account, relative to the other release",
		"SQLite, 20 messages/s: CPU per message, relative to the other release")
	wantFigures(t, s, 1, "distant Postgres: time added to a round trip: session-manager")
}

func TestIndexCost(t *testing.T) {
	s := runSlow(t, &IndexCost{Clientes: 2, Each: 100})
	wantPositive(t, s, 1, "SQLite: disk space per message, relative to the other release",
		"Postgres: CPU per sent message, relative to the other release")
}

func TestEncryption(t *testing.T) {
	s := runSlow(t, &Encryption{Stores: []string{"sqlite", "postgres"}, Clientes: 4, Each: 10})
	wantPositive(t, s, 2, "SQLite: CPU per sent message, relative to an unencrypted store",
		"Postgres: CPU per received message, relative to an unencrypted store")
}

func TestSoak(t *testing.T) {
	s := runSlow(t, &Soak{Store: "postgres", Nodes: 2, Clientes: 6, For: 4 * time.Second, Sends: 20, Letters: 10, Statuses: 20, Drops: 1})
	wantPositive(t, s, 1, "outgoing messages", "incoming messages", "status requests", "dropped connections")
	wantZeroCounts(t, s)
}

func TestGroups(t *testing.T) {
	s := runSlow(t, &Groups{Groups: 12, Members: 20, Rate: 50, Lasts: time.Second, Pause: time.Millisecond})
	wantPositive(t, s, 2, "WhatsApp queries for the group list", "WhatsApp queries for group members",
		"WhatsApp queries when listing without members", "time to read all pages",
		"other accounts during listing: send latency p99 relative to no listing", "other accounts during listing: send latency p99")
	wantFigures(t, s, 2, "peak memory increase on the owner")
}

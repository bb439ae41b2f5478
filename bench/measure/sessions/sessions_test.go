package sessions

import (
	"strings"
	"testing"
	"time"

	"session-manager/bench/measure/measuretest"
)

func TestTurn(t *testing.T) {
	s := measuretest.Run(t, &built, &Turn{Stores: []string{"sqlite"}, Clientes: 3, Rate: 30, For: time.Second})
	s.WantPositive(2, "SQLite: CPU per turn including the database, relative to plain whatsmeow")
}

func TestSend(t *testing.T) {
	s := measuretest.Run(t, &built, &Send{Stores: []string{"sqlite", "postgres"}, Clientes: 4, Each: 5, Alone: 10, Hops: 10})
	s.WantPositive(2, "SQLite, 4 concurrent senders: throughput relative to plain whatsmeow",
		"Postgres, 1 sender: session-manager, median latency",
		"Postgres, 4 concurrent senders: plain whatsmeow, latency p99", "sequential forwarded requests: latency p99")
	s.WantPositive(1, "database queries per message, excluding BEGIN and COMMIT",
		"plain whatsmeow, database queries per message, excluding BEGIN and COMMIT")
	if !strings.Contains(strings.Join(s.Notes, " "), "write whatsmeow_sessions") {
		t.Errorf("the notes don't list the statements: %q", s.Notes)
	}
}

func TestCloud(t *testing.T) {
	s := measuretest.Run(t, &built, &Cloud{Clientes: 4, Each: 5})
	s.WantPositive(2, "Cloud API, median latency", "/send, median latency")
	s.WantFigures(2, "Cloud API, CPU per message relative to /send") // too few texts to check the value
}

func TestFiles(t *testing.T) {
	s := measuretest.Run(t, &built, &Files{Store: "sqlite", Clientes: 4, Each: 3, Size: 50_000, Form: "json"})
	s.WantPositive(2, "document throughput relative to plain whatsmeow", "session-manager, median latency",
		"plain whatsmeow, latency p99")
}

func TestFilesMemory(t *testing.T) {
	s := measuretest.Run(t, &built, &FilesMemory{Clientes: 3, Documents: 9, Size: 200_000, Forms: []string{"json"}})
	s.WantPositive(1, "json: time to send all documents")
	s.WantFigures(1, "json: peak memory increase on the owner", "json: peak memory increase on the forwarding node")
}

func TestFilesTexts(t *testing.T) {
	s := measuretest.Run(t, &built, &FilesTexts{Uploads: 2, Size: 100_000, Speed: 100_000, Rate: 50, Form: "json"})
	s.WantPositive(2, "text messages during uploads: latency p99 relative to no uploads")
}

func TestConversions(t *testing.T) {
	s := measuretest.Run(t, &built, &Conversions{Videos: 10, Length: time.Second, Rate: 20, For: time.Second})
	s.WantPositive(1, "text messages during conversions: latency p99 relative to no conversions",
		"peak memory of the node and its child processes during conversions", "time to convert and send all videos")
}

func TestReceive(t *testing.T) {
	s := measuretest.Run(t, &built, &Receive{Stores: []string{"sqlite"}, Accounts: 3, Each: 4})
	s.WantPositive(2, "SQLite, 3 concurrent receivers: throughput relative to plain whatsmeow",
		"SQLite, 3 concurrent receivers: session-manager, throughput",
		"SQLite, 3 concurrent receivers: throughput with a webhook relative to no webhook")
}

func TestHistory(t *testing.T) {
	s := measuretest.Run(t, &built, &History{Stores: []string{"sqlite"}, Messages: 200})
	s.WantPositive(2, "SQLite, 2000 messages relative to 200: peak memory")
}

func TestWebhook(t *testing.T) {
	s := measuretest.Run(t, &built, &Webhook{Store: "postgres", Clientes: 4, Rate: 40, For: time.Second, Backlog: 40})
	s.WantPositive(2, "median phone-to-webhook latency",
		"one hanging endpoint: latency p99 of other endpoints, relative to normal operation")
	s.WantPositive(1, "events delivered", "backlog of 40 events from 4 accounts: drain rate")
}

func TestEvents(t *testing.T) {
	s := measuretest.Run(t, &built, &Events{Store: "sqlite", Streams: 100, Members: 5, Rate: 20, Away: time.Second})
	s.WantFigures(1, "100 open streams: memory per stream relative to an idle connection")
	s.WantPositive(0, "10 receipts from a group of 5: latency of the next message, from node resume to webhook",
		"simulated 1-hour endpoint outage: queued messages delivered")
}

func TestStart(t *testing.T) {
	s := measuretest.Run(t, &built, &Start{Stores: []string{"postgres"}, Sessions: 5, Lazy: 2, Pairings: 1})
	s.WantPositive(2, "Postgres, restart with 5 accounts: time until all are READY, relative to plain whatsmeow",
		"Postgres, first pairing: CPU including the database, relative to plain whatsmeow")
	s.WantPositive(1, "Postgres, on-demand account start: session-manager, median latency",
		"Postgres, on-demand account start: plain whatsmeow, median latency")
}

func TestIdle(t *testing.T) {
	s := measuretest.Run(t, &built, &Idle{Store: "sqlite", Sessions: 20, Most: 30, Watch: time.Second})
	s.WantFigures(1, "20 idle accounts: memory per account")
	s.WantPositive(1, "20 idle accounts: plain whatsmeow, goroutines per account",
		"30 accounts on one node: resident memory")
}

func TestSoak(t *testing.T) {
	s := measuretest.Run(t, &built, &Soak{
		Store: "postgres", Nodes: 2, Clientes: 6, For: 6 * time.Second, Sends: 20, Letters: 10, Statuses: 20, Drops: 1,
	})
	s.WantPositive(1, "outgoing messages", "events delivered", "status requests", "dropped connections",
		"median memory of all nodes in the last period, relative to the one before")
}

func TestGroups(t *testing.T) {
	s := measuretest.Run(t, &built, &Groups{Groups: 12, Members: 20, Rate: 50, Lasts: time.Second, Pause: time.Millisecond})
	s.WantPositive(2, "WhatsApp queries for the group list", "WhatsApp queries for group members",
		"WhatsApp queries when listing without members", "time to read all pages",
		"other accounts during listing: send latency p99 relative to no listing", "other accounts during listing: send latency p99")
	s.WantFigures(2, "peak memory increase on the owner")
}

package app

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/ring/gossip"
)

// If sessions outlive their lease, the process exits with a code that tells the supervisor why (rule 6).
func TestRule6StuckSessionsExitWith3(t *testing.T) {
	codes := make(chan int, 1)
	o := Options{Name: "n1", Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler), Exit: func(code int) { codes <- code }}
	a := &app{opts: o, registry: prometheus.NewRegistry(), reason: &liveness.Reason{}, rootCtx: t.Context(), store: &store.Store{}}
	a.store.DB = &database.Client{Pool: &database.DB{Kind: "sqlite"}}

	var err error
	a.gossip, err = gossip.Start(gossip.Config{Name: o.Name, Bind: "127.0.0.1:0", Seeds: func() []string { return nil }, Log: o.Log})
	if err != nil {
		t.Fatal(err)
	}
	defer a.gossip.Close()
	a.buildOwnership("127.0.0.1:1", "127.0.0.1:2")
	a.leaser.Exit()
	if code := <-codes; code != 3 {
		t.Errorf("exit code %d, want 3", code)
	}
}

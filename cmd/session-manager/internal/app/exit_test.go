package app

import (
	"log/slog"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/liveness"
	"session-manager/node/ownership"
	"session-manager/ring/gossip"
)

// Sessions that outlive their lease end the process with a code that says so to whoever restarts it (rule 6).
func TestRule6StuckSessionsExitWith3(t *testing.T) {
	codes := make(chan int, 1)
	o := Options{Name: "n1", Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler), Exit: func(code int) { codes <- code }}
	a := &assembly{o: o, registry: prometheus.NewRegistry(), reason: &liveness.Reason{}, life: t.Context()}
	var err error
	a.gossip, err = gossip.Start(gossip.Config{Name: o.Name, Bind: "127.0.0.1:0", Seeds: func() []string { return nil }, Log: o.Log})
	if err != nil {
		t.Fatal(err)
	}
	defer a.gossip.Close()
	a.own("127.0.0.1:1", "127.0.0.1:2")
	a.leaser.Exit()
	if code := <-codes; code != 3 {
		t.Errorf("exit code %d, want 3", code)
	}
}

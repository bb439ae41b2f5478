package app

import (
	"errors"
	"log/slog"
	"maps"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/claims"
	"session-manager/router/listener"
)

// The shares of callers, peers and sessions, plus the node's own needs, fit within the limit.
func TestFDBudgetFitsTheLimit(t *testing.T) {
	postgres := Options{Store: "postgres://x", StoreConnections: 16, Etcd: Etcd{Endpoints: []string{"e"}}}
	all := postgres
	all.TrustedListen, all.ProfileListen = "127.0.0.1:0", "127.0.0.1:0"
	for _, row := range []struct {
		name     string
		limit    int
		o        Options
		sessions int // minimum
		public   int // minimum
	}{
		{"tiny limit", 100, postgres, 45, 8},
		{"small limit", 256, postgres, 128, 32},
		{"one node", 256, Options{Store: "sqlite:x"}, 128, 32},
		{"all ports", 1024, all, 400, 200},
		{"container", 1 << 20, all, 500000, 200000},
	} {
		d := newFDBudget(row.limit, row.o)
		sum := baseFiles + d.public + d.trusted + 2*d.peers + d.webhooks + d.sessions
		if d.store > 0 {
			sum += d.store + heartbeatFiles
		}
		if sum > row.limit || d.sessions < row.sessions || d.public < row.public {
			t.Errorf("%s: %+v takes %d of %d", row.name, d, sum, row.limit)
		}
	}
	limited := all
	limited.MaxConnections = 50
	if d := newFDBudget(1024, limited); d.public != 50 {
		t.Errorf("got %+v, want 50 public connections as configured", d)
	}
}

// Each port is limited to its share. On a caller-facing port, a single source gets less than the whole share.
func TestPortsEnforceTheirConnectionLimits(t *testing.T) {
	const anyPort = "127.0.0.1:0"
	o := Options{Listen: anyPort, TrustedListen: anyPort, PeerListen: anyPort, ProfileListen: anyPort, Log: slog.New(slog.DiscardHandler)}
	d := newFDBudget(256, o)
	registry := prometheus.NewRegistry()
	p, err := listen(t.Context(), o, d, listener.NewMetrics(registry))
	if err != nil {
		t.Fatal(err)
	}
	defer p.close()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	limits := make(map[string]int)
	for _, f := range families {
		if f.GetName() != "session_manager_connections_most" {
			continue
		}
		for _, m := range f.GetMetric() {
			limits[m.GetLabel()[0].GetValue()] = int(m.GetGauge().GetValue())
		}
	}
	if want := map[string]int{"public": d.public, "trusted": d.trusted, "peer": d.peers, "profile": d.profiles}; !maps.Equal(limits, want) {
		t.Errorf("got limits %v, want %v", limits, want)
	}
	if b := o.connLimits(d.public, false); b.PerSource <= 0 || b.PerSource >= b.Max {
		t.Errorf("one source may have %d of %d connections", b.PerSource, b.Max)
	}
}

func TestFullNodeErrorNamesTheFileLimit(t *testing.T) {
	err := newFDBudget(100, Options{Store: "sqlite:x"}).errFull()
	if !errors.Is(err, claims.ErrFull) || !strings.Contains(err.Error(), "ulimit -n") {
		t.Error(err)
	}
}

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

// What callers, other nodes and sessions may take together is below the limit, with what a node needs itself.
func TestFaultC2DescriptorsAreDivided(t *testing.T) {
	postgres := Options{Store: "postgres://x", StoreConnections: 16, Etcd: Etcd{Endpoints: []string{"e"}}}
	all := postgres
	all.TrustedListen, all.ProfileListen = "127.0.0.1:0", "127.0.0.1:0"
	for _, row := range []struct {
		name     string
		limit    int
		o        Options
		sessions int // at least
		public   int // at least
	}{
		{"F9's", 100, postgres, 45, 8},
		{"C2's", 256, postgres, 128, 32},
		{"one node", 256, Options{Store: "sqlite:x"}, 128, 32},
		{"all ports", 1024, all, 400, 200},
		{"a container's", 1 << 20, all, 500000, 200000},
	} {
		d := divide(row.limit, row.o)
		sum := ownFiles + d.public + d.trusted + 2*d.peers + d.webhooks + d.sessions
		if d.store > 0 {
			sum += d.store + pollFiles
		}
		if sum > row.limit || d.sessions < row.sessions || d.public < row.public {
			t.Errorf("%s: %+v takes %d of %d", row.name, d, sum, row.limit)
		}
	}
	bound := all
	bound.MaxConnections = 50
	if d := divide(1024, bound); d.public != 50 {
		t.Errorf("%+v, but an operator wants 50", d)
	}
}

// Each port is bound to its share, and a source at a caller's port to less than that.
func TestFaultC2C9PortsAreBound(t *testing.T) {
	const any = "127.0.0.1:0"
	o := Options{Listen: any, TrustedListen: any, PeerListen: any, ProfileListen: any, Log: slog.New(slog.DiscardHandler)}
	d := divide(256, o)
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
	bounds := make(map[string]int)
	for _, f := range families {
		if f.GetName() != "session_manager_connections_most" {
			continue
		}
		for _, m := range f.GetMetric() {
			bounds[m.GetLabel()[0].GetValue()] = int(m.GetGauge().GetValue())
		}
	}
	if want := map[string]int{"public": d.public, "trusted": d.trusted, "peer": d.peers, "profile": d.profiles}; !maps.Equal(bounds, want) {
		t.Errorf("%v, want %v", bounds, want)
	}
	if b := o.bounds(d.public, false); b.PerSource <= 0 || b.PerSource >= b.Most {
		t.Errorf("one source may have %d of %d connections", b.PerSource, b.Most)
	}
}

// A node that has as many sessions as it can hold says what an operator can do.
func TestFaultF9SaysWhatToDo(t *testing.T) {
	err := divide(100, Options{Store: "sqlite:x"}).errFull()
	if !errors.Is(err, claims.ErrFull) || !strings.Contains(err.Error(), "ulimit -n") {
		t.Error(err)
	}
}

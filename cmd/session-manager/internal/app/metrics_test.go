package app

import (
	"math"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/liveness"
)

// A node that is waiting for etcd or the store already reports its readiness and free disk space.
func TestMetricsOfAStartingNode(t *testing.T) {
	registry, reason := prometheus.NewRegistry(), &liveness.Reason{}
	reason.Set(errStarting)
	(&backend{reason: reason}).registerMetrics(registry, t.TempDir(), "/none")
	families, err := registry.Gather()
	if err != nil || len(families) != 2 {
		t.Fatal(families, err)
	}
	disks, ready := families[0].GetMetric(), families[1].GetMetric()
	if got := ready[0].GetGauge().GetValue(); got != 0 {
		t.Errorf("got ready = %v, want 0", got)
	}
	if free, missing := disks[0].GetGauge().GetValue(), disks[1].GetGauge().GetValue(); free <= 0 || !math.IsNaN(missing) {
		t.Errorf("got %v free bytes, and %v for a missing directory; want a positive number and NaN", free, missing)
	}
}

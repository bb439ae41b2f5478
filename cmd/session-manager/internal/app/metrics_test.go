package app

import (
	"math"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/liveness"
)

// A node that waits for etcd or the store says on /metrics that it is not ready, and what its disks have free.
func TestMetricsOfAStartingNode(t *testing.T) {
	registry, why := prometheus.NewRegistry(), &liveness.Reason{}
	why.Set(errStarting)
	(&backend{reason: why}).watch(registry, t.TempDir(), "/none")
	families, err := registry.Gather()
	if err != nil || len(families) != 2 {
		t.Fatal(families, err)
	}
	disks, ready := families[0].GetMetric(), families[1].GetMetric()
	if got := ready[0].GetGauge().GetValue(); got != 0 {
		t.Errorf("ready: %v", got)
	}
	if free, none := disks[0].GetGauge().GetValue(), disks[1].GetGauge().GetValue(); free <= 0 || !math.IsNaN(none) {
		t.Errorf("free: %v, and %v of a directory that is not there", free, none)
	}
}

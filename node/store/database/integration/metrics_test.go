package integration_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/lib/testwait"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// metricSum adds up the values of all series of one of the store's metrics.
func metricSum(t *testing.T, registry *prometheus.Registry, name string) (sum float64) {
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "session_manager_store_"+name {
			continue
		}
		for _, m := range f.Metric {
			sum += m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetHistogram().GetSampleSum()
		}
	}
	return sum
}

func TestMetricsCountWaitsForAConnection(t *testing.T) {
	storetest.OnBoth(t, func(t *testing.T, url string) {
		db, err := database.Open(t.Context(), database.Config{URL: url, MaxConns: 2})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		registry := prometheus.NewRegistry()
		database.NewMetrics(db, registry)

		for range map[string]int{"postgres": 2, "sqlite": 1}[db.Kind] {
			conn, err := db.Conn(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
		}

		before := metricSum(t, registry, "pool_waits_total")
		testwait.Eventually(t, "a wait to be counted", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
			defer cancel()
			_ = db.PingContext(ctx)
			return metricSum(t, registry, "pool_waits_total") > before && metricSum(t, registry, "pool_wait_seconds_total") > 0
		})
	})
}

func TestMetricsMeasureStatementsAndTables(t *testing.T) {
	t.Parallel()
	db := storetest.Open(t, storetest.NewPostgres(t), "n1").DB.Pool
	registry := prometheus.NewRegistry()
	metrics := database.NewMetrics(db, registry)

	before := metricSum(t, registry, "statement_seconds")
	if _, err := db.ExecContext(t.Context(), "SELECT pg_sleep(0.05)"); err != nil {
		t.Fatal(err)
	}
	if got := metricSum(t, registry, "statement_seconds") - before; got < 0.05 {
		t.Errorf("a statement of 50 ms counts as %v s", got)
	}

	var running sync.WaitGroup
	running.Go(func() { metrics.Run(t.Context()) })
	t.Cleanup(running.Wait)
	testwait.Eventually(t, "the tables' sizes", func() bool { return metricSum(t, registry, "table_bytes") > 0 })
}

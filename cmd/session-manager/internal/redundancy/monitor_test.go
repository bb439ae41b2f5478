package redundancy

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/lib/bubble"
)

// runForTenMinutes monitors a cluster that never changes, and returns the number of checks and the log.
func runForTenMinutes(t *testing.T, facts Facts) (checks int, log string) {
	var out strings.Builder
	gather := func(context.Context) Facts {
		checks++
		return facts
	}

	bubble.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
		defer cancel()
		NewMonitor(gather, prometheus.NewRegistry(), slog.New(slog.NewTextHandler(&out, nil))).Run(ctx)
	})
	return checks, out.String()
}

func TestSingleNodeOnSQLiteIsCheckedOnceAndSilently(t *testing.T) {
	if checks, log := runForTenMinutes(t, Facts{Single: true}); checks != 1 || log != "" {
		t.Errorf("got %d checks and the log %q", checks, log)
	}
}

func TestAsynchronousReplicationIsLoggedOnceEvenOnASingleNode(t *testing.T) {
	facts := healthy()
	facts.Single = true
	facts.Hosts[0].Replication = replication{Standbys: 2}

	checks, log := runForTenMinutes(t, facts)
	if checks < 60 || checks > 65 {
		t.Errorf("got %d checks, want about one every 10 s", checks)
	}
	if strings.Count(log, "\n") != 1 || !strings.Contains(log, "asynchronously") {
		t.Errorf("got the log %q", log)
	}
}

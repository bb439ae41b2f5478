package tenants

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/bubble"
)

// Run fails unless the hostile load was in place, and every event arrived.
func TestHostileTenantCausesNoErrors(t *testing.T) {
	testbin.Slow(t)
	into, s := &report.Scenario{}, &Tenants{Store: cluster.SQLite, Clientes: 2, Rate: 10, For: 3 * time.Second}
	err := s.Run(t.Context(), measure.Env{BinDir: built.Dir(t), Dir: t.TempDir(), Rounds: 1, Log: slog.New(slog.DiscardHandler),
		Step: func(int, int, string) {}}, into)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range into.Figures {
		if t.Logf("%s: %.3g %s", f.Name, f.Values, f.Unit); f.Threshold != nil && f.Threshold.Value == 0 && !f.Met() {
			t.Errorf("%s: got %v, want 0; notes: %q", f.Name, f.Values, into.Notes)
		}
	}
}

func TestOverloadThatEndsEarlyIsAnError(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var m meter
		for p := range m.counts {
			m.counts[p].Store(minHanging)
		}
		_, err := m.watch(t.Context(), minHanging, func() error {
			time.Sleep(time.Second)
			m.counts[hangingCalls].Store(0)
			time.Sleep(time.Second)
			return nil
		})
		if err == nil || !strings.Contains(err.Error(), "the long texts stopped; 0 hanging webhook calls") {
			t.Errorf("got %v, want an error that names both parts", err)
		}
	})
}

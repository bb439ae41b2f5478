package send

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/metrics"
)

// An alert counts on "failed": what the account's pace or a move to another node ends is another outcome.
func TestOutcomes(t *testing.T) {
	for _, row := range []struct {
		err  error
		want string
	}{
		{errors.New("it broke"), "failed"}, {&account.PacedError{Left: time.Second}, "paced"},
		{account.ErrStopped, "not_ready"}, {account.ErrDeleted, "not_ready"},
		{ownership.ErrReleased, "moved"}, {ownership.ErrHandedOver, "moved"}, {ownership.ErrNotOwner, "moved"},
		{fmt.Errorf("%w: %w", ownership.ErrDraining, errors.New("cut off")), "moved"},
		{fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, ownership.ErrReleased), "unknown"},
	} {
		if got := outcome(row.err); got != row.want {
			t.Errorf("%v is %s, want %s", row.err, got, row.want)
		}
	}
}

// No alert fires on a node that has done nothing yet, and the first failure is an increase.
func TestMetricsBeginWell(t *testing.T) {
	registry := prometheus.NewRegistry()
	metrics.New(registry, OutcomeLabels())
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	seen := 0
	for _, f := range families {
		switch first := f.GetMetric()[0]; f.GetName() {
		case "session_manager_whatsapp_reachable":
			if seen++; first.GetGauge().GetValue() != 1 {
				t.Error("WhatsApp is unreachable before anybody has tried")
			}
		case "session_manager_sends_total":
			if seen++; len(f.GetMetric()) < len(outcomes)/2 {
				t.Errorf("only %d outcomes of sends have a series", len(f.GetMetric()))
			}
		}
	}
	if seen != 2 {
		t.Error("metrics are missing")
	}
}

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

// An alert watches the "failed" label, so pacing and moves to another node must be counted under other labels.
func TestOutcomeLabelsErrors(t *testing.T) {
	for _, tt := range []struct {
		err  error
		want string
	}{
		{errors.New("it broke"), "failed"}, {&account.PacedError{Remaining: time.Second}, "paced"},
		{account.ErrOptedOut, "opted_out"}, {account.ErrOutboxItemGone, "withdrawn"}, {&account.NewChatError{}, "new_chat_limit"},
		{account.ErrStopped, "not_ready"}, {account.ErrDeleted, "not_ready"},
		{ownership.ErrReleased, "moved"}, {ownership.ErrHandedOver, "moved"}, {ownership.ErrNotOwner, "moved"},
		{fmt.Errorf("%w: %w", ownership.ErrDraining, errors.New("cut off")), "moved"},
		{fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, ownership.ErrReleased), "unknown"},
	} {
		if got := outcome(tt.err); got != tt.want {
			t.Errorf("outcome(%v) = %s, want %s", tt.err, got, tt.want)
		}
	}
}

// No alert may fire on a node that has done nothing yet, and the first failure must show as an increase.
func TestMetricsHaveInitialValues(t *testing.T) {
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
				t.Error("WhatsApp is reported unreachable before the first attempt")
			}
		case "session_manager_sends_total":
			if seen++; len(f.GetMetric()) < len(outcomes)/2 {
				t.Errorf("only %d send outcomes have a series", len(f.GetMetric()))
			}
		}
	}
	if seen != 2 {
		t.Error("metrics are missing")
	}
}

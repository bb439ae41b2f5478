package demo

import (
	"bytes"
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
)

func TestRunRejectsInvalidOptions(t *testing.T) {
	for _, o := range []Options{
		{Store: "sqlite", Clientes: 0},
		{Store: "sqlite", Clientes: 501},
		{Store: "mysql", Clientes: 1},
	} {
		if err := Run(context.Background(), o); err == nil || errors.Is(err, ErrFailed) {
			t.Errorf("Run(%+v) = %v, want a validation error", o, err)
		}
	}
}

func TestRunStopsAtFirstFailedStep(t *testing.T) {
	var out bytes.Buffer
	err := Run(context.Background(), Options{BinDir: t.TempDir(), Store: "sqlite", Clientes: 1, Out: &out})
	if !errors.Is(err, ErrFailed) || !errors.Is(err, cluster.ErrNotBuilt) {
		t.Fatalf("got %v, want ErrFailed and ErrNotBuilt", err)
	}
	report := out.String()
	for _, want := range []string{"✘ 3 nodes", "run make build", "✔ nothing is left running", "✘ the demo failed"} {
		if !strings.Contains(report, want) {
			t.Errorf("report lacks %q:\n%s", want, report)
		}
	}
	if strings.Contains(report, "paired") {
		t.Errorf("a step ran after the failed one:\n%s", report)
	}
}

func TestCleanupChecksDetectLeftovers(t *testing.T) {
	if err := checkExited([]int{os.Getpid()}); err == nil || !strings.Contains(err.Error(), "still running") {
		t.Errorf("checkExited of a running process = %v, want an error", err)
	}
	if err := checkRemoved(t.TempDir()); err == nil {
		t.Error("checkRemoved of an existing directory succeeded")
	}
	if err := errors.Join(checkExited(nil), checkRemoved("/nonexistent/dir")); err != nil {
		t.Error(err)
	}
}

func TestFormatting(t *testing.T) {
	for _, tt := range []struct{ got, want string }{
		{summarize(nil), "none"},
		{summarize([]time.Duration{30 * time.Millisecond, 10 * time.Millisecond, 20 * time.Millisecond}), "median 20 ms, longest 30 ms"},
		{count(1, "node"), "1 node"},
		{count(3, "node"), "3 nodes"},
		{tally(map[string]int{"node2": 1, "node1": 4}), "node1 4, node2 1"},
		{numberOf("5491100000051:1@s.whatsapp.net"), "5491100000051"},
		{numberOf("5491100000051@s.whatsapp.net"), "5491100000051"},
	} {
		if tt.got != tt.want {
			t.Errorf("got %q, want %q", tt.got, tt.want)
		}
	}
}

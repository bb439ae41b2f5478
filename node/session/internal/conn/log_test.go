package conn

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"session-manager/node/lib/lograte"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/session/internal/metrics"
)

func TestRepeatedWhatsmeowErrorsAreLoggedOnce(t *testing.T) {
	var log syncbuffer.Buffer
	client := clientLog{log: slog.New(slog.NewTextHandler(&log, nil)), limiter: new(lograte.Limiter), module: "Client"}
	for port := range 5 {
		client.Sub("Socket").Errorf("dial tcp 127.0.0.1:%d: connection refused", 40000+port)
	}
	client.Errorf("another reason")
	if text := log.String(); strings.Count(text, "\n") != 2 || !strings.Contains(text, "another reason") {
		t.Errorf("want one line for each of the two errors, got:\n%s", text)
	}
}

func TestWhatsmeowWarningsAreCountedAndLoggedWithoutArguments(t *testing.T) {
	var log syncbuffer.Buffer
	registry := prometheus.NewRegistry()
	node := &Node{Metrics: metrics.New(registry, nil)}
	for range 3 { // each account has its own logger
		client := clientLog{log: slog.New(slog.NewTextHandler(&log, nil)), limiter: new(lograte.Limiter), module: "Client", node: node}
		client.Sub("Recv").Warnf("Failed to parse receipt from %s", "5491100000001")
	}

	text := log.String()
	if strings.Count(text, "\n") != 1 || !strings.Contains(text, "Failed to parse receipt from %s") || strings.Contains(text, "549") {
		t.Errorf("want one line with the format and without the number, got:\n%s", text)
	}
	var counted dto.Metric
	if err := node.Metrics.Warnings.Write(&counted); err != nil || counted.GetCounter().GetValue() != 3 {
		t.Errorf("counted %v warnings (%v), want 3", counted.GetCounter().GetValue(), err)
	}
}

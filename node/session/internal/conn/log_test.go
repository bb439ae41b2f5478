package conn

import (
	"log/slog"
	"strings"
	"testing"

	"session-manager/node/lib/lograte"
	"session-manager/node/lib/syncbuffer"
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

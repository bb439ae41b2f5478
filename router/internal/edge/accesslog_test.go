package edge

import (
	"log/slog"
	"strings"
	"testing"

	"session-manager/router/internal/accesslog"
)

// logLines receives the lines of a log.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestAccessLogHasOneLinePerRequest(t *testing.T) {
	const requests = 3
	lines := make(logLines, requests)
	r := startServer(t, nil, accesslog.New(slog.New(slog.NewTextHandler(lines, nil)), true))
	c := dial(t, r.trusted)
	for range requests {
		c.send(statusRequest("none"))
		c.receive()
	}
	if len(lines) != requests {
		t.Fatalf("%d lines for %d requests", len(lines), requests)
	}
	for range requests {
		if line := <-lines; !strings.Contains(line, "request_id=n1-") ||
			!strings.Contains(line, "method=GET route=/status cliente=51 status=200") {
			t.Error(line)
		}
	}
}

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

func TestAccessLogIncludesTheFastPath(t *testing.T) {
	lines := make(logLines, enough)
	r := startLogged(t, nil, accesslog.New(slog.New(slog.NewTextHandler(lines, nil)), true))
	c := dial(t, r.trusted)
	for range enough {
		c.say(statusBy("none"))
		c.hear()
	}
	if len(lines) != enough || r.quick.Load() == 0 {
		t.Fatalf("%d lines for %d requests, %d of them on the fast path", len(lines), enough, r.quick.Load())
	}
	for range enough {
		if line := <-lines; !strings.Contains(line, "request_id=n1-") ||
			!strings.Contains(line, "method=GET route=/status cliente=51 status=200") {
			t.Error(line)
		}
	}
}

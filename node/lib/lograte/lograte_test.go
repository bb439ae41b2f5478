package lograte

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// Lines that differ only in ports or IDs count as equal. Lines with different status codes don't.
func TestSimilarLinesAreSuppressed(t *testing.T) {
	var l Limiter
	at := time.Unix(1_000_000, 0)
	for i, c := range []struct {
		text    string
		later   time.Duration
		allowed bool
	}{
		{"dial tcp 127.0.0.1:40001: refused", 0, true}, {"dial tcp 127.0.0.1:40002: refused", time.Second, false},
		{"409: refused", time.Second, true}, {"415: refused", time.Second, true}, {"409: refused", time.Second, false},
		{"dial tcp 127.0.0.1:40003: refused", DefaultInterval, true},
	} {
		at = at.Add(c.later)
		if allowed, _ := l.Allow(c.text, at); allowed != c.allowed {
			t.Errorf("line %d: got %v", i, allowed)
		}
	}
	if allowed, _ := l.Allow("409: refused", at); !allowed {
		t.Error("a line was suppressed after the interval")
	}
	l.Reset()
	if allowed, _ := l.Allow("409: refused", at); !allowed {
		t.Error("a line was suppressed after Reset")
	}
	for i := range 3 * maxTexts {
		l.Allow(strings.Repeat("x", i), at)
	}
	if len(l.logged) > maxTexts {
		t.Errorf("the limiter tracks %d lines, want at most maxTexts", len(l.logged))
	}
}

// A repeated line includes the number of lines skipped.
func TestLogReportsSkippedCount(t *testing.T) {
	var text bytes.Buffer
	log := slog.New(slog.NewTextHandler(&text, nil))
	l := Limiter{Interval: time.Hour}
	for i := range 5 {
		l.Log(log, slog.LevelWarn, "no way", errors.New("refused"), "cliente", i)
	}
	for _, r := range l.logged {
		r.at = r.at.Add(-time.Hour)
	}
	l.Log(log, slog.LevelWarn, "no way", errors.New("refused"), "cliente", 6)
	if lines := strings.Split(strings.TrimSpace(text.String()), "\n"); len(lines) != 2 ||
		!strings.Contains(lines[1], fmt.Sprintf("repeated=%d", 4)) {
		t.Errorf("\n%s", text.String())
	}
}

// Package lograte rate-limits repeated log lines. A message that a poll or retry loop would repeat is logged once, and
// then at intervals with the number of suppressed lines.
package lograte

import (
	"context"
	"log/slog"
	"regexp"
	"sync"
	"time"
)

// DefaultInterval is the default time between two equal lines. It keeps a lasting problem visible without flooding the
// log.
const DefaultInterval = 10 * time.Minute

// maxTexts limits how many distinct lines a Limiter tracks. When the limit is reached, it starts over.
const maxTexts = 16

// variable matches the parts that differ between occurrences of the same error, mostly port numbers.
var variable = regexp.MustCompile(`[0-9a-fA-F]{8,}|[0-9]{4,}`)

// Limiter suppresses lines that were logged recently. The zero value is ready to use.
type Limiter struct {
	Interval time.Duration // 0 means DefaultInterval

	mu     sync.Mutex // guards logged
	logged map[string]*line
}

// line records when a line was last logged and how often it has been skipped since.
type line struct {
	at      time.Time
	skipped int
}

// Allow reports whether text should be logged at the given time, and how often it was skipped since it was last logged.
func (l *Limiter) Allow(text string, at time.Time) (ok bool, skipped int) {
	interval := l.Interval
	if interval == 0 {
		interval = DefaultInterval
	}
	text = variable.ReplaceAllString(text, "#")
	l.mu.Lock()
	defer l.mu.Unlock()
	if r := l.logged[text]; r != nil && at.Sub(r.at) < interval {
		r.skipped++
		return false, 0
	} else if r != nil {
		skipped = r.skipped
	}
	if l.logged == nil || len(l.logged) >= maxTexts {
		l.logged = make(map[string]*line)
	}
	l.logged[text] = &line{at: at}
	return true, skipped
}

// Reset clears the history, so that the next problem is logged immediately. Call it after a recovery.
func (l *Limiter) Reset() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.logged = nil
}

// Log logs a message with its error, unless the same pair was logged recently. Attributes are not compared: if a thousand accounts
// fail for one reason, only one of them is logged.
func (l *Limiter) Log(log *slog.Logger, level slog.Level, message string, err error, attributes ...any) {
	text := message
	if err != nil {
		text += " " + err.Error()
		attributes = append(attributes, "err", err)
	}
	ok, skipped := l.Allow(text, time.Now())
	if !ok {
		return
	}
	if skipped > 0 {
		attributes = append(attributes, "repeated", skipped)
	}
	log.Log(context.Background(), level, message, attributes...)
}

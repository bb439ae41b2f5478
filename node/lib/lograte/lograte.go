// Package lograte limits repeated log lines. A message that a poll or retry would log again and again is logged once, and then at
// intervals with the number of lines skipped.
package lograte

import (
	"context"
	"log/slog"
	"regexp"
	"sync"
	"time"
)

// Every is the default interval between two equal lines. It keeps a lasting problem visible without hiding earlier lines.
const Every = 10 * time.Minute

// maxTexts limits how many texts are remembered. When it is reached, all are forgotten.
const maxTexts = 16

// variable matches the parts that differ between occurrences of the same error, mostly port numbers.
var variable = regexp.MustCompile(`[0-9a-fA-F]{8,}|[0-9]{4,}`)

// Lines remembers which lines were logged. The zero value is ready to use.
type Lines struct {
	Every time.Duration // 0: the package's default

	mu     sync.Mutex // guards logged
	logged map[string]*line
}

// line records when a line was last logged and how often it has been skipped since.
type line struct {
	at      time.Time
	skipped int
}

// Worth reports whether to log a text at the given time, and how often it was skipped since it was last logged.
func (l *Lines) Worth(text string, at time.Time) (worth bool, skipped int) {
	every := l.Every
	if every == 0 {
		every = Every
	}
	text = variable.ReplaceAllString(text, "#")
	l.mu.Lock()
	defer l.mu.Unlock()
	if r := l.logged[text]; r != nil && at.Sub(r.at) < every {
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

// Forget clears the memory, so that the next problem is logged at once. Call it after a recovery.
func (l *Lines) Forget() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.logged = nil
}

// Log logs a message with its error, unless the same pair was logged recently. Attributes are not compared: if a thousand accounts
// fail for one reason, only one of them is logged.
func (l *Lines) Log(log *slog.Logger, level slog.Level, message string, err error, attributes ...any) {
	text := message
	if err != nil {
		text += " " + err.Error()
		attributes = append(attributes, "err", err)
	}
	worth, skipped := l.Worth(text, time.Now())
	if !worth {
		return
	}
	if skipped > 0 {
		attributes = append(attributes, "repeated", skipped)
	}
	log.Log(context.Background(), level, message, attributes...)
}

package session

import (
	"fmt"
	"log/slog"
	"strings"
	"time"

	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/account"
	"session-manager/node/lib/lograte"
	"session-manager/node/session/internal/lifecycle"
)

// logState logs a change of state. It skips a refused version, which is logged once for the node (webversion).
func (s *Session) logState(now account.Snapshot) {
	if now.LastError.Code == lifecycle.CodeOutdated {
		return
	}
	attributes := []any{"state", string(now.State), "attempts", now.Attempts, "err", now.LastError.Message}
	if now.LastError.Code != "" {
		worth, skipped := s.news.Worth(string(now.State)+" "+now.LastError.Message, time.Now())
		if !worth {
			return
		}
		if skipped > 0 {
			attributes = append(attributes, "repeated", skipped)
		}
	}
	s.log.Info("session", attributes...)
}

// clientLog passes on whatsmeow's errors. Its other lines may hold whole stanzas, and logState covers what happens to a
// session.
type clientLog struct {
	log     *slog.Logger
	news    *lograte.Lines
	module  string
	metrics *metrics
}

func (l clientLog) Errorf(msg string, args ...any) {
	if unansweredRetry(msg) {
		l.metrics.unanswered.Inc()
	}
	if strings.HasPrefix(msg, "Client outdated (405)") { // names another version than the refused one
		return
	}
	text := fmt.Sprintf(msg, args...)
	if worth, _ := l.news.Worth(l.module+" "+text, time.Now()); worth {
		l.log.Warn("whatsmeow", "module", l.module, "text", text)
	}
}
func (clientLog) Warnf(string, ...any)  {}
func (clientLog) Infof(string, ...any)  {}
func (clientLog) Debugf(string, ...any) {}
func (l clientLog) Sub(module string) waLog.Logger {
	return clientLog{l.log, l.news, l.module + "/" + module, l.metrics}
}

// unansweredRetry reports whether a log line says that whatsmeow failed to send a message again at its recipient's
// request. whatsmeow reports that only in its log.
func unansweredRetry(msg string) bool {
	return strings.HasPrefix(msg, "Failed to handle retry receipt") || strings.HasPrefix(msg, "Retry receipt handler panicked")
}

// silence is a logger for libsignal that drops every line. libsignal returns the same information as errors.
type silence struct{}

func (silence) Debug(string, string)   {}
func (silence) Info(string, string)    {}
func (silence) Warning(string, string) {}
func (silence) Error(string, string)   {}
func (silence) Configure(string)       {}

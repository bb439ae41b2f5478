package conn

import (
	"fmt"
	"log/slog"
	"strings"
	"time"

	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/lib/lograte"
	"session-manager/node/session/internal/metrics"
)

// clientLog passes on whatsmeow's errors. Its other lines may hold whole stanzas, and logState covers what happens to a
// session.
type clientLog struct {
	log     *slog.Logger
	news    *lograte.Lines
	module  string
	metrics *metrics.Metrics
}

func (l clientLog) Errorf(msg string, args ...any) {
	if unansweredRetry(msg) {
		l.metrics.Unanswered.Inc()
	}
	if strings.HasPrefix(msg, "Client outdated (405)") { // names another version than the refused one
		return
	}
	text := fmt.Sprintf(msg, args...)
	if worth, _ := l.news.Worth(l.module+" "+text, time.Now()); worth {
		l.log.Warn("whatsmeow", "module", l.module, "text", text)
	}
}

func (clientLog) Warnf(string, ...any) {}

func (clientLog) Infof(string, ...any) {}

func (clientLog) Debugf(string, ...any) {}

func (l clientLog) Sub(module string) waLog.Logger {
	return clientLog{l.log, l.news, l.module + "/" + module, l.metrics}
}

// unansweredRetry reports whether a log line says that whatsmeow failed to send a message again at its recipient's
// request. whatsmeow reports that only in its log.
func unansweredRetry(msg string) bool {
	return strings.HasPrefix(msg, "Failed to handle retry receipt") || strings.HasPrefix(msg, "Retry receipt handler panicked")
}

// SilentSignalLog is a logger for libsignal that drops every line. libsignal returns the same information as errors.
type SilentSignalLog struct{}

func (SilentSignalLog) Debug(string, string) {}

func (SilentSignalLog) Info(string, string) {}

func (SilentSignalLog) Warning(string, string) {}

func (SilentSignalLog) Error(string, string) {}

func (SilentSignalLog) Configure(string) {}

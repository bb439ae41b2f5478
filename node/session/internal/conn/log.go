package conn

import (
	"fmt"
	"log/slog"
	"strings"
	"time"

	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/lib/lograte"
)

// clientLog forwards whatsmeow's errors and warnings to the account's logger. It drops the other levels, which may contain whole
// stanzas; the session logs its own state changes.
type clientLog struct {
	log     *slog.Logger
	limiter *lograte.Limiter
	module  string
	node    *Node
}

func (l clientLog) Errorf(msg string, args ...any) {
	if isFailedResend(msg) {
		l.node.Metrics.Unanswered.Inc()
	}
	if strings.HasPrefix(msg, "Client outdated (405)") { // this line names a different version than the rejected one
		return
	}
	text := fmt.Sprintf(msg, args...)
	if allowed, _ := l.limiter.Allow(l.module+" "+text, time.Now()); allowed {
		l.log.Warn("whatsmeow", "module", l.module, "text", text)
	}
}

// Warnf counts a warning, and logs its format without the arguments, which may be phone numbers or whole stanzas. A change of WhatsApp's
// protocol causes the same warning for many accounts, so the rate is limited for the whole node.
func (l clientLog) Warnf(format string, _ ...any) {
	l.node.Metrics.Warnings.Inc()
	if allowed, skipped := l.node.warnings.Allow(format, time.Now()); allowed {
		l.log.Info("whatsmeow warning", "module", l.module, "format", format, "repeated", skipped)
	}
}

func (clientLog) Infof(string, ...any) {}

func (clientLog) Debugf(string, ...any) {}

func (l clientLog) Sub(module string) waLog.Logger {
	return clientLog{l.log, l.limiter, l.module + "/" + module, l.node}
}

// isFailedResend reports whether a log line says that whatsmeow failed to resend a message at its recipient's request.
// whatsmeow reports that only in its log.
func isFailedResend(msg string) bool {
	return strings.HasPrefix(msg, "Failed to handle retry receipt") || strings.HasPrefix(msg, "Retry receipt handler panicked")
}

// SilentSignalLog is a logger for libsignal that drops every line. libsignal returns the same information as errors.
// It formats each line before it calls the logger, and has no setting that would save that work.
type SilentSignalLog struct{}

func (SilentSignalLog) Debug(string, string) {}

func (SilentSignalLog) Info(string, string) {}

func (SilentSignalLog) Warning(string, string) {}

func (SilentSignalLog) Error(string, string) {}

func (SilentSignalLog) Configure(string) {}

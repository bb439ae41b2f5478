package lifecycle

import (
	"fmt"
	"time"

	"session-manager/node/account"
)

const (
	// maxConnections is how many connections a session may open within connectionWindow, even on command. WhatsApp
	// treats frequent logins as an attack, and the limit leaves one for the next owner.
	maxConnections   = 5
	connectionWindow = 10 * time.Second
)

// pace records the times of a session's last connections.
type pace struct {
	opened [maxConnections]time.Time
	next   int // index of the oldest
}

// wait returns how long a connection must wait at now.
func (p *pace) wait(now time.Time) time.Duration {
	oldest := p.opened[p.next]
	if oldest.IsZero() {
		return 0
	}
	return max(0, connectionWindow-now.Sub(oldest))
}

// record records a connection that starts at now.
func (p *pace) record(now time.Time) {
	p.opened[p.next] = now
	p.next = (p.next + 1) % maxConnections
}

// pacedError returns the error that callers see while the next connection is delayed until at.
func pacedError(at time.Time) account.ErrorInfo {
	return account.ErrorInfo{Code: CodePaced, Message: fmt.Sprintf(
		"reached the limit of %d connections in %v; the next attempt is at %s UTC",
		maxConnections, connectionWindow, at.UTC().Format(time.TimeOnly))}
}

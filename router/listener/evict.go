package listener

import (
	"cmp"
	"fmt"
	"slices"

	"session-manager/node/codes"
)

// startTimer schedules the next round. The caller holds mu.
func (l *Listener) startTimer() { l.timer.Reset(interval) }

// tooBusy is the response to a rejected connection, sent without parsing its request, which therefore has no ID.
var tooBusy = func() string {
	body := fmt.Sprintf(`{"error":true,"code":%q,"message":%q,"retryable":true,"request_id":""}`,
		codes.TooManyConnections.Name, codes.TooManyConnections.Text)
	return fmt.Sprintf("HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/json; charset=utf-8\r\nRetry-After: 1\r\n"+
		"Connection: close\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
}()

// maxRejections limits the rejections per round, since each may take rejectTimeout.
const maxRejections = 16

// nextRound starts a new round: it evicts quiet connections while others wait, and rejects those that have waited for
// MaxWait.
func (l *Listener) nextRound() {
	l.mu.Lock()
	l.round.Add(1)
	var quiet []candidate
	var expired []*Conn
	waits := l.full
	for _, s := range l.sources {
		for _, c := range s.waiting {
			if l.now()-c.since.Load() >= maxWaitRounds && len(expired) < maxRejections {
				expired = append(expired, c)
			}
		}
		if n := len(s.waiting); n > 0 {
			waits = true
			quiet = append(quiet, l.evictable(s, n, n)...)
		}
	}
	if l.full {
		n, s := max(4, l.limits.Max/16), l.largest()
		quiet = append(quiet, l.evictable(s, max(4, l.limits.Max/2), n)...)
		if len(quiet) == 0 && s != nil { // nil if all have ended since
			expired = append(expired, s.waiting[:min(n, len(s.waiting), maxRejections)]...)
		}
	}
	if waits && !l.isClosed() {
		l.startTimer()
	}
	l.mu.Unlock()
	for _, c := range expired {
		if l.withdraw(c) {
			l.metrics.rejected(l.port)
			c.reject()
		}
	}
	for _, c := range quiet {
		if c.conn.evictIfQuiet(c.since) {
			l.metrics.evicted(l.port)
		}
	}
}

// candidate is a connection chosen for eviction, with the round since which it has been quiet.
type candidate struct {
	conn  *Conn
	since uint32
}

// largest returns the source with the most connections, or nil if there is none. The caller holds mu.
func (l *Listener) largest() *source {
	var best *source
	for _, s := range l.sources {
		if best == nil || s.admitted+len(s.waiting) > best.admitted+len(best.waiting) {
			best = s
		}
	}
	return best
}

// evictable returns the connections of a source that may be evicted, the quietest first. If any have never sent
// anything, it returns up to unread of those, for which one round of silence is enough. Otherwise it returns up to n
// that have been silent for Quiet. The caller holds mu.
func (l *Listener) evictable(s *source, unread, n int) []candidate {
	var unreadConns, quiet []candidate
	for c := range l.conns {
		since := c.since.Load()
		if l.sources[c.source] != s || !c.admitted || since == 0 || c.pinned.Load() {
			continue
		}
		switch rounds := l.now() - since; {
		case rounds > unreadRounds && !c.hasRead.Load():
			unreadConns = append(unreadConns, candidate{c, since})
		case rounds >= quietRounds:
			quiet = append(quiet, candidate{c, since})
		}
	}
	if len(unreadConns) > 0 {
		quiet, n = unreadConns, unread
	}
	slices.SortFunc(quiet, func(a, b candidate) int { return cmp.Compare(a.since, b.since) })
	return quiet[:min(n, len(quiet))]
}

// Package accesslog writes one log line for each request. A line has the route's pattern and never the path, the query string, a header
// or the body, because those may hold keys and phone numbers.
package accesslog

import (
	"context"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"session-manager/router/call"
)

// maxFailures limits the failed sends logged per second while the access log is off, so that an outage doesn't flood
// the log.
const maxFailures = 10

// Source says where a request came from.
type Source string

// The sources of a request.
const (
	Caller Source = "caller"
	Node   Source = "node" // another node forwarded the request
)

// Log is an access log. A nil Log records nothing.
type Log struct {
	log      *slog.Logger
	enabled  bool
	failures *rate.Limiter
}

// New returns an access log. If enabled is false, it records only sends and Cloud API requests: failed ones at level
// info, and the others at level debug.
func New(log *slog.Logger, enabled bool) *Log {
	return &Log{log: log, enabled: enabled, failures: rate.NewLimiter(maxFailures, 10*maxFailures)}
}

// Record logs a completed request. method may be nil if the request used the method of its route.
func (l *Log) Record(req *call.Request, from Source, method []byte, resp *call.Response, took time.Duration) {
	if l == nil || !l.enabled && (req.Action == nil || req.Action.Flags&(call.Idempotent|call.Cloud) == 0) {
		return
	}
	status := resp.Status
	level := slog.LevelInfo
	// A rejected key already has a log line, and callers without a key must not use up the limit.
	if !l.enabled && (status < http.StatusBadRequest || status == http.StatusUnauthorized || !l.failures.Allow()) {
		level = slog.LevelDebug
	}
	if !l.log.Enabled(context.Background(), level) {
		return
	}
	var verb, route string
	if req.Action != nil {
		if verb, route, _ = strings.Cut(req.Action.Route, " "); route == "" { // only nodes use this action
			route = req.Action.Name
		}
	}
	if method != nil {
		verb = knownMethod(method)
	}
	var code, sentBy slog.Attr // handlers omit an empty one
	if name := resp.ErrorCode(); name != "" {
		code = slog.String("code", name)
	}
	if name := req.KeyName(); name != "" {
		sentBy = slog.String("sent_by", name)
	}

	l.log.LogAttrs(context.Background(), level, "request",
		slog.String("request_id", req.RequestID), slog.String("method", verb), slog.String("route", route),
		slog.Int64("cliente", int64(req.Cliente)), slog.Int("status", status),
		slog.Float64("duration_ms", float64(took.Microseconds())/1000), slog.String("source", string(from)), sentBy, code)
}

// knownMethod returns a standard method as it is, and "OTHER" for any other text that a caller sent in its place.
func knownMethod(method []byte) string {
	switch name := string(method); name {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions:
		return name
	}
	return "OTHER"
}

package edge

import (
	"log/slog"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/router/call"
)

// refusals logs whose requests were refused, by the names of their keys.
type refusals struct {
	log *slog.Logger

	mu      sync.Mutex // guards what follows
	since   time.Time
	lines   int // since then
	dropped int
}

const (
	mostRefusalLines = 10 // in an interval, so that guessing keys does not fill a disk
	refusalInterval  = 10 * time.Second
	longestPath      = 200 // bytes of a path in a line
)

// add logs that a request was refused for its key, unless there are too many such lines.
func (r *refusals) add(ctx *fasthttp.RequestCtx, q *call.Call, why string, args ...any) {
	dropped, ok := r.mayLog(time.Now())
	if !ok {
		return
	}
	if dropped > 0 {
		args = append(args, "more", dropped)
	}
	key, path := q.KeyName(), ctx.Path()
	if key == "" {
		key = "none"
	}
	r.log.Warn("a request was refused: "+why, append([]any{
		"key", key, "method", string(ctx.Method()), "path", string(path[:min(len(path), longestPath)]),
		"from", ctx.RemoteAddr().String(), "request_id", q.RequestID,
	}, args...)...)
}

// mayLog reports whether another line may be written, and how many were dropped before it.
func (r *refusals) mayLog(now time.Time) (dropped int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.since) >= refusalInterval {
		r.since, r.lines = now, 0
	}
	if r.lines == mostRefusalLines {
		r.dropped++
		return 0, false
	}
	r.lines++
	dropped, r.dropped = r.dropped, 0
	return dropped, true
}

package edge

import (
	"log/slog"
	"net/netip"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/router/call"
)

// rejectionLog logs requests that failed authentication or authorization, with a rate limit.
type rejectionLog struct {
	log     *slog.Logger
	proxies []netip.Prefix

	mu      sync.Mutex // guards the fields below
	since   time.Time
	lines   int // written in the current interval
	dropped int
}

const (
	maxRejectionLines = 10 // per interval, so that guessing keys can't fill the disk
	rejectionInterval = 10 * time.Second
	maxLoggedPath     = 200 // bytes
)

// add logs a rejected request, unless the limit is reached.
func (r *rejectionLog) add(ctx *fasthttp.RequestCtx, req *call.Request, reason string, args ...any) {
	dropped, ok := r.mayLog(time.Now())
	if !ok {
		return
	}
	if dropped > 0 {
		args = append(args, "more", dropped)
	}
	key, path := req.KeyName(), loggedPath(req.Action, ctx.Path())
	if key == "" {
		key = "none"
	}
	r.log.Warn("request rejected: "+reason, append([]any{
		"key", key, "method", string(ctx.Method()), "path", path[:min(len(path), maxLoggedPath)],
		"from", callerAddress(ctx, r.proxies), "request_id", req.RequestID,
	}, args...)...)
}

// mayLog reports whether another line may be written, and how many were dropped before it.
func (r *rejectionLog) mayLog(now time.Time) (dropped int, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if now.Sub(r.since) >= rejectionInterval {
		r.since, r.lines = now, 0
	}
	if r.lines == maxRejectionLines {
		r.dropped++
		return 0, false
	}
	r.lines++
	dropped, r.dropped = r.dropped, 0
	return dropped, true
}

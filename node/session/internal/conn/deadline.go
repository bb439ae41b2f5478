package conn

import (
	"context"
	"time"
)

const (
	// AckTimeout is how long a send waits for the server's acknowledgement. Callers give up after 30 s.
	AckTimeout = 15 * time.Second
	// MinAttempt is the least time that must be left for an attempt to begin. WhatsApp responds within a second or two, and an attempt
	// that is cut off has an unknown outcome.
	MinAttempt = 2 * time.Second
	// ResponseTime is the part of a request's time that is reserved for the response to reach the caller.
	ResponseTime = 500 * time.Millisecond
)

// RetryPause is before a message goes out once more, if its second attempt or a later one met a connection that had ended.
const RetryPause = 100 * time.Millisecond

// AttemptDeadline returns the deadline of an attempt that starts now: the earlier one of WhatsApp's and the request's. ok
// is false if too little time is left to start.
func AttemptDeadline(ctx context.Context) (limit time.Time, ok bool) {
	now := time.Now()
	limit = now.Add(AckTimeout + AckTimeout/4)
	if deadline, bound := ctx.Deadline(); bound && deadline.Add(-ResponseTime).Before(limit) {
		limit = deadline.Add(-ResponseTime)
	}
	return limit, limit.Sub(now) >= MinAttempt
}

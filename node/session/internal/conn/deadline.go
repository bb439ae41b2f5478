package conn

import (
	"context"
	"time"
)

const (
	// AckTimeout is how long a send waits for the server's acknowledgement. Callers give up after 30 s.
	AckTimeout = 15 * time.Second
	// MinAttempt is the minimum time that must remain for an attempt to start. WhatsApp responds within a second or
	// two, and an interrupted attempt has an unknown outcome.
	MinAttempt = 2 * time.Second
	// ResponseTime is the part of a request's time that is reserved for the response to reach the caller.
	ResponseTime = 500 * time.Millisecond
)

// RetryPause is the delay before a message is sent again after its second or a later attempt failed on a closed
// connection.
const RetryPause = 100 * time.Millisecond

// AttemptDeadline returns the deadline of an attempt that starts now, which allows for AckTimeout but not beyond the
// request's deadline. ok is false if too little time is left to start.
func AttemptDeadline(ctx context.Context) (limit time.Time, ok bool) {
	now := time.Now()
	limit = now.Add(AckTimeout + AckTimeout/4)
	if deadline, hasDeadline := ctx.Deadline(); hasDeadline && deadline.Add(-ResponseTime).Before(limit) {
		limit = deadline.Add(-ResponseTime)
	}
	return limit, limit.Sub(now) >= MinAttempt
}

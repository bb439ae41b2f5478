package conn

import (
	"context"
	"time"

	"session-manager/node/account"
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

// WaitContext returns the context for a wait that precedes an attempt. It ends with the session, or when too little of the request's time
// would be left for the attempt. WaitError then returns the reason.
func (c *Conn) WaitContext(ctx context.Context) (context.Context, context.CancelFunc) {
	var cancel context.CancelFunc
	if deadline, ok := ctx.Deadline(); ok {
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-MinAttempt-ResponseTime))
	} else {
		ctx, cancel = context.WithCancel(ctx)
	}

	stop := context.AfterFunc(c.ctx, cancel)
	return ctx, func() {
		stop()
		cancel()
	}
}

// WaitError returns why a context from WaitContext has ended: the cause of the session's end, or else ErrBusy.
func (c *Conn) WaitError() error {
	if c.ctx.Err() != nil {
		return c.Cause()
	}
	return account.ErrBusy
}

// Acquire takes a lock, which is a channel with capacity 1. Callers get it in order of arrival. The error is that of WaitError.
func (c *Conn) Acquire(ctx context.Context, lock chan<- struct{}) error {
	select {
	case lock <- struct{}{}:
		return nil
	default:
	}

	ctx, cancel := c.WaitContext(ctx)
	defer cancel()
	select {
	case lock <- struct{}{}:
		return nil
	case <-ctx.Done():
		return c.WaitError()
	}
}

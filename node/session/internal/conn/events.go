package conn

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"runtime/pprof"
	"time"
)

// SafeCall runs a call into whatsmeow on the caller's goroutine, with the account's pprof labels, which the goroutines
// that whatsmeow starts inherit. If the call panics, SafeCall returns an error, and the session restarts with a new
// client, because the old one may still hold a lock.
func (c *Conn) SafeCall(call func() error) (err error) {
	pprof.SetGoroutineLabels(c.Labels)
	defer func() {
		pprof.SetGoroutineLabels(context.Background())
		if r := recover(); r != nil {
			c.Node.Metrics.Panics.Inc()
			c.LogLimiter.Log(c.Log, slog.LevelError, "recovered from a panic in whatsmeow",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", r)
			select {
			case c.Events <- Panicked{r}:
			default: // the queue is full; the session will notice that its client is unresponsive
			}
		}
	}()
	return call()
}

// Post queues an event for the session's run loop. It blocks until there is room or the session ends.
func (c *Conn) Post(event any) {
	select {
	case c.Events <- event:
	case <-c.ctx.Done():
	}
}

// TryPost is like Post, but drops the event if the queue is full. Sends use it to report a silent or broken connection.
func (c *Conn) TryPost(event any) {
	select {
	case c.Events <- event:
	default: // the queue is full, so other sends have reported the problem
	}
}

// AckTimedOut is posted when WhatsApp doesn't acknowledge a send in time. Its value is the start time of the send.
type AckTimedOut time.Time

// SocketBroken is posted when a send finds the socket broken. Its value is the start time of the send.
type SocketBroken time.Time

// Panicked is posted when a call into whatsmeow has panicked.
type Panicked struct{ Value any }

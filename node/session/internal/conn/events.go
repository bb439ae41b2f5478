package conn

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"runtime/pprof"
	"time"
)

// SafeCall runs a call of whatsmeow on a caller's goroutine, under the session's labels, which the goroutines that
// whatsmeow starts inherit. If the call panics, SafeCall returns an error, and the session starts again with another
// client, since this one may still hold a lock.
func (c *Conn) SafeCall(call func() error) (err error) {
	pprof.SetGoroutineLabels(c.Labels)
	defer func() {
		pprof.SetGoroutineLabels(context.Background())
		if r := recover(); r != nil {
			c.Node.Metrics.Panics.Inc()
			c.LogLimiter.Log(c.Log, slog.LevelError, "panic in a call of whatsmeow, it is kept within this cliente",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", r)
			select {
			case c.Events <- Panicked{r}:
			default: // the queue is full: the session will find that its client does not answer
			}
		}
	}()
	return call()
}

// Post queues an event for run. It gives up when the session ends.
func (c *Conn) Post(event any) {
	select {
	case c.Events <- event:
	case <-c.ctx.Done():
	}
}

// TryPost tells the session that a send has found its connection to be of no use: silent or severed.
func (c *Conn) TryPost(found any) {
	select {
	case c.Events <- found:
	default: // the queue is full, so others have reported it
	}
}

// AckTimedOut is the event that WhatsApp did not acknowledge a send in time. It holds the start time of the send.
type AckTimedOut time.Time

// SocketBroken is the event that a send found a broken socket. It holds the start time of the send.
type SocketBroken time.Time

// Panicked is the event after a call of whatsmeow has panicked.
type Panicked struct{ Value any }

package conn

import (
	"context"
	"fmt"
	"time"

	"session-manager/node/account"
)

// maxAdmitted is how many operations of one account may be in flight. Most are waiting, because whatsmeow sends one message at a time.
const maxAdmitted = 128

// Admit registers an operation that a stop must wait for, such as a send. It fails unless the session is READY and not stopping. If it
// succeeds, the caller must call Leave.
func (c *Conn) Admit() error {
	if err := c.Hold.Check(time.Now()); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.current.Stopping != nil:
		return c.current.Stopping
	case c.current.State != account.Ready:
		return fmt.Errorf("%w: %s", account.ErrNotReady, c.current.State)
	case c.admitted >= maxAdmitted:
		return account.ErrBusy
	}
	c.admitted++
	return nil
}

// Leave ends an operation that Admit has registered.
func (c *Conn) Leave() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.admitted--
	if c.current.Stopping != nil && c.admitted == 0 {
		select {
		case <-c.drained:
		default:
			close(c.drained)
		}
	}
}

// BeginStop makes Admit fail with cause, and ends the contexts of UntilStop. It returns false if the session was already stopping.
func (c *Conn) BeginStop(cause error) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.current.Stopping != nil {
		return false
	}
	c.current.Stopping = cause
	if c.admitted == 0 {
		close(c.drained)
	}
	if c.cancelStopCtx != nil {
		c.cancelStopCtx()
	}
	return true
}

// Drained returns a channel that is closed after BeginStop, once no admitted operation is left.
func (c *Conn) Drained() <-chan struct{} { return c.drained }

// Close makes Admit fail and ends the session's context, without waiting for admitted operations.
func (c *Conn) Close(cause error) {
	c.mu.Lock()
	if c.current.Stopping == nil {
		c.current.Stopping = cause
	}
	c.mu.Unlock()
	c.cancel(cause)
}

// Cause returns why the session is ending, or nil if it isn't.
func (c *Conn) Cause() error {
	if c.ctx.Err() != nil {
		return context.Cause(c.ctx)
	}
	return c.Current().Stopping
}

// UntilStop returns a context that is canceled as soon as the session begins to stop. A stop waits for messages in
// flight, but not for the work that prepares them, which the next owner can repeat.
func (c *Conn) UntilStop(ctx context.Context) (context.Context, func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cancelStopCtx == nil {
		c.stopCtx, c.cancelStopCtx = context.WithCancel(c.ctx)
		if c.current.Stopping != nil {
			c.cancelStopCtx()
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	stop := context.AfterFunc(c.stopCtx, cancel)
	return ctx, func() { stop(); cancel() }
}

// OrStopped returns the reason for the stop if it has canceled ctx, a context from UntilStop. Otherwise it returns err.
func (c *Conn) OrStopped(ctx context.Context, err error) error {
	if ctx.Err() != nil && c.stopCtx.Err() != nil {
		return c.Cause()
	}
	return err
}

package webhook

import (
	"context"
	"slices"
	"time"
)

const (
	// flushTimeout is how long the deletion of an account waits for its webhooks.
	flushTimeout = 5 * time.Second
	// awaitInterval is how often await checks its condition. Only rare commands wait, so the lanes needn't signal their progress.
	awaitInterval = 10 * time.Millisecond
)

// Flush waits up to flushTimeout until the active webhooks have received all of the account's events. It doesn't wait for a lane that is
// paused for longer.
func (q *AccountQueue) Flush(ctx context.Context) {
	deadline := time.Now().Add(flushTimeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()

	_ = q.await(ctx, func(h *hook) bool { // the store counts what is left as expired
		for _, l := range q.lanes {
			if l.webhook == h.ID && l.pausedUntil().Before(deadline) {
				return true
			}
		}
		return h.active() && h.version() > q.readVersion
	})
}

// ApplySuspension reloads the account's own webhooks, which the store reads together with its suspension. It waits until they agree with
// isSuspended, which must not block. Calls in flight continue.
func (q *AccountQueue) ApplySuspension(ctx context.Context, isSuspended func() bool) error {
	q.dispatcher.registry.load(selection{cliente: q.hold.Cliente()})
	return q.await(ctx, func(h *hook) bool { return h.Cliente != 0 && h.Enabled && h.Suspended != isSuspended() })
}

// await waits until the account's webhooks are known and none is pending, or until the queue ends. isPending runs under Dispatcher.mu.
func (q *AccountQueue) await(ctx context.Context, isPending func(*hook) bool) error {
	d := q.dispatcher
	c := q.hold.Cliente()

	for ; ctx.Err() == nil; sleep(ctx, awaitInterval) {
		d.mu.Lock()
		isOver := q.closing || q.done || d.hooks.isLoaded(c) && !slices.ContainsFunc(d.hooks.forAccount(c), isPending)
		d.mu.Unlock()
		if isOver {
			return nil
		}
	}
	return ctx.Err()
}

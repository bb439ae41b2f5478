package webhook

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
)

// worker delivers one batch of a backlog, event by event, in its own goroutine.
type worker struct {
	*Dispatcher
	backlog  *backlog
	endpoint *endpoint
	holder   fair.Holder
	mayCall  bool // false while the endpoint is paused; the worker then only turns expired events into dead letters
	ctx      context.Context
	complete bool // the whole batch was delivered or skipped
}

// work delivers a batch of a backlog, and queues the backlog again if there is more.
func (d *Dispatcher) work(b *backlog, e *endpoint, mayCall bool) {
	ctx, cancel := context.WithCancel(d.ctx)
	defer cancel()
	d.mu.Lock()
	b.abort = cancel
	b.due = time.Time{}
	b.isIdle = false
	w := &worker{Dispatcher: d, backlog: b, endpoint: e, mayCall: mayCall, ctx: ctx}
	if h := b.hook; h != nil {
		w.holder = h.holder()
		w.runWithSlots(urlLane{h.URL, b.lane}, w.run)
	}
	defer d.mu.Unlock()
	b.busy, b.abort = false, nil
	e.busy--
	if !w.complete {
		b.dropQueue()
	}
	d.requeue(b, w.complete)
	e.dispatch()
}

// runWithSlots calls f once the worker has a slot for the URL and one of the node. The caller holds mu, which is released meanwhile.
func (w *worker) runWithSlots(url urlLane, f func()) {
	urlPool := w.joinURLPool(url)
	defer w.leaveURLPool(url)
	w.mu.Unlock()
	defer w.mu.Lock()

	for _, pool := range []*fair.Pool{urlPool, w.pools.calls} {
		if pool.Acquire(w.ctx, w.holder, 1) != nil {
			return
		}
		defer pool.Release(w.holder, 1)
	}
	f()
}

// run delivers what is due in the worker's lane.
func (w *worker) run() {
	switch w.backlog.lane {
	case ordered:
		w.runOrdered()
	case deferred:
		w.retryDeferred()
	case transient:
		w.sendTransient()
	}
}

// requeue queues a backlog for its next batch, or drops it if it is empty. The caller must hold mu.
func (d *Dispatcher) requeue(b *backlog, complete bool) {
	q := b.owner
	if q.closing || q.done || b.hook == nil || b.isEmpty() {
		if b.isInUse() {
			return
		}
		b.dropQueue()
		b.endpoint.remove(b)
		delete(q.backlogs, b.laneKey)
		q.finishIfIdle()
		return
	}
	switch {
	case b.lane == deferred:
		b.due = later(b.due, later(b.backoffEnd, b.nextRetry()))
	case !complete:
	case len(b.queue) > 0:
		b.oldest = b.queue[0].StoredAt
	case b.after < q.last:
		b.oldest = time.Time{}
	default:
		b.due = b.nextClose()
		b.isIdle = true
	}
	b.endpoint = d.endpointFor(b.laneKey)
	b.endpoint.add(b, later(b.due, time.Now()))
}

// runOrdered delivers stored events in order.
func (w *worker) runOrdered() {
	batch, upTo, err := w.next()
	if err != nil {
		w.readFailed(err)
		return
	}
	for i := range batch {
		if e := &batch[i]; e.Sequence > w.backlog.after && !w.deliver(e, batch[i+1:], upTo) {
			return
		}
	}
	w.advanceCursor(upTo)
	w.complete = true

	w.mu.Lock()
	defer w.mu.Unlock()
	if w.backlog.isCaughtUp() {
		w.backlog.closeBursts(time.Now())
	}
}

// readFailed logs an error of the event log and schedules a retry.
func (w *worker) readFailed(err error) {
	if w.ctx.Err() == nil {
		w.throttle.Log(w.log, slog.LevelWarn, "reading pending webhook events failed; retrying", err,
			"cliente", w.backlog.owner.hold.Cliente())
	}
	w.retryIn(storeRetry)
}

// hook returns the current webhook, or nil if this worker must stop delivering to it.
func (w *worker) hook() *hook {
	q := w.backlog.owner
	if q.hold.Check(time.Now()) != nil || w.ctx.Err() != nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if q.closing || q.done {
		return nil
	}
	return w.backlog.hook
}

// next returns the next events, from memory or from the log. Together they cover the log up to sequence upTo.
func (w *worker) next() (batch []account.Event, upTo int64, err error) {
	b := w.backlog
	w.mu.Lock()
	batch, upTo = b.takeQueue(), b.read
	w.mu.Unlock()
	if len(batch) > 0 {
		return batch, upTo, nil
	}
	if batch, upTo, err = w.read(upTo); err != nil {
		return nil, 0, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	b.read = upTo
	return batch, upTo, nil
}

// read reads events after a sequence from the log. Together they cover it up to sequence upTo.
func (w *worker) read(after int64) (batch []account.Event, upTo int64, err error) {
	q := w.backlog.owner
	w.mu.Lock()
	last := q.last // taken before the read, which may miss events stored meanwhile
	w.mu.Unlock()
	if after >= last {
		return nil, after, nil
	}
	limit := cmp.Or(w.backlog.readLimit, firstReadLimit)
	err = w.withStoreSlot(func() (err error) {
		batch, err = q.log.Events(w.ctx, after, limit)
		return err
	})
	if err != nil || len(batch) == 0 {
		return nil, last, err
	}
	fit, total := measureBatch(batch)
	w.backlog.readLimit = min(max(maxBatchBytes*len(batch)/total, 1), maxQueue)
	if fit < len(batch) || len(batch) == limit {
		batch = slices.Delete(batch, fit, len(batch))
		last = min(last, batch[fit-1].Sequence)
	}
	for len(batch) > 0 && batch[len(batch)-1].Sequence > last { // Publish will report it in a moment
		batch = batch[:len(batch)-1]
	}
	return batch, last, nil
}

// measureBatch returns how many of the first events fit into maxBatchBytes, but at least one, and the size of all events.
func measureBatch(batch []account.Event) (fit, total int) {
	for i := range batch {
		if total += eventSize(&batch[i]); total <= maxBatchBytes || i == 0 {
			fit++
		}
	}
	return fit, total
}

// retryIn sets when the backlog is due again.
func (w *worker) retryIn(pause time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.backlog.due = time.Now().Add(pause)
}

// disable disables a webhook whose endpoint responded with 410 Gone.
func (d *Dispatcher) disable(ctx context.Context, h *hook) {
	disabled := false
	_, err := d.registry.Change(ctx, h.ID, func(w *account.Webhook) error {
		disabled = w.Enabled && w.URL == h.URL
		if disabled {
			w.Enabled, w.Reason = false, fmt.Sprintf("the endpoint returned 410 Gone at %s", time.Now().UTC().Format(time.RFC3339))
		}
		return nil
	})
	switch {
	case err != nil:
		d.throttle.Log(d.log, slog.LevelWarn, "disabling webhook after 410 Gone failed; retrying", err, "webhook", h.ID)
	case disabled:
		d.log.Error("webhook disabled after 410 Gone; to resume delivery, PATCH it with a new url or \"enabled\":true",
			"webhook", h.ID, "cliente", h.Cliente)
	}
}

package webhook

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
)

// worker is a goroutine that sends for one lane. It holds Dispatcher.mu, except inside unlocked. After that, anything but the lane's own
// progress may have changed.
type worker struct {
	*Dispatcher
	lane   *lane
	holder fair.Holder
	ctx    context.Context
	abort  context.CancelFunc
	paused bool // the endpoint is paused, so the worker only gives up on expired events
}

// startWorker runs work once there are slots for a call, and then end. If the worker is aborted before that, it runs only end.
func (l *lane) startWorker(pool urlKey, work func(*worker), end func()) {
	d := l.queue.dispatcher
	w := &worker{Dispatcher: d, lane: l, holder: l.hook.holder()}
	w.ctx, w.abort = context.WithCancel(d.ctx)
	l.workers = append(l.workers, w)
	urlSlots := d.joinURLPool(pool)

	d.workers.Go(func() {
		defer w.abort()
		release, ok := w.acquireCall(urlSlots)

		d.mu.Lock()
		defer d.mu.Unlock()
		if ok {
			work(w)
			release()
		}

		d.leaveURLPool(pool)
		l.workers = slices.DeleteFunc(l.workers, func(other *worker) bool { return other == w })
		end()
	})
}

// unlocked runs I/O, or other slow work, without Dispatcher.mu.
func (w *worker) unlocked(f func()) {
	w.mu.Unlock()
	defer w.mu.Lock()
	f()
}

// hook returns the current webhook, or nil if the worker must stop.
func (w *worker) hook() *hook {
	if w.lane.isStopped() || w.ctx.Err() != nil || w.lane.queue.hold.Check(time.Now()) != nil {
		return nil
	}
	return w.lane.hook
}

// call sends an event once, and records the attempt. tries is the number of earlier calls, and sequences has the stored events that e
// stands for.
func (w *worker) call(h *hook, e *account.Event, tries int, sequences ...int64) (res result) {
	q := w.lane.queue
	start := time.Now()
	w.unlocked(func() { res = w.post(w.ctx, h, q.hold, e, tries) })

	if start.Before(q.erasedAt) {
		res.response = account.ErrorResponse{}
	}
	res.attempt = res.describe(e, start, tries)
	res.attempt.Events = sequences
	q.recordAttempt(h.ID, res.attempt)
	return res
}

// readFailed logs an error of the store, and schedules another run of the lane.
func (w *worker) readFailed(err error) {
	if w.ctx.Err() == nil {
		w.report(slog.LevelWarn, "reading pending webhook events failed; retrying", err)
	}
	w.lane.retryIn(storeRetry)
}

// report logs a problem of the worker's lane, at a limited rate.
func (w *worker) report(level slog.Level, message string, err error, attrs ...any) {
	attrs = append([]any{"webhook", w.lane.webhook, "cliente", w.lane.queue.hold.Cliente()}, attrs...)
	w.unlocked(func() { w.throttle.Log(w.log, level, message, err, attrs...) })
}

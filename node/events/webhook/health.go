package webhook

import (
	"cmp"
	"errors"
	"log/slog"
	"time"

	"session-manager/node/account"
)

// This file keeps what callers and operators see of an endpoint's health: the webhook's stored state, the log and the metrics.

// failure is the stored state of a failing webhook.
type failure struct {
	since    time.Time
	response string
}

// recordSuccess records that the endpoint has accepted a stored event.
func (w *worker) recordSuccess(h *hook) {
	w.metrics.delivered.Inc()
	wasDown := false
	if e := w.endpoints[laneKey{h.ID, logKind}]; e != nil {
		wasDown = e.recordSuccess(w.lane.queue)
		e.dispatch()
	}

	if w.held[h.ID].InARow || w.lane.isHeld() {
		w.release(h, w.lane.queue.hold.Cliente())
	}
	w.storeHealth(h, failure{})
	w.resume(h.ID, true) // after the report, which decides the schedule of deliveries that are loaded later
	if wasDown {
		w.unlocked(func() { w.log.Info("webhook endpoint recovered; delivering pending events", "webhook", h.ID) })
	}
}

// resume retries a webhook's deliveries of all accounts ahead of their schedule. The caller must hold mu.
func (d *Dispatcher) resume(webhook string, accepted bool) {
	e := d.endpoints[laneKey{webhook, deliveryKind}]
	if e == nil {
		return
	}

	stalled := e.stalled
	e.stalled = nil
	for l := range stalled {
		l.resume(accepted)
	}
}

// recordUnavailable records a failed call that may pause the endpoint: one that wasn't an attempt, or whose response requests a pause.
func (l *logLane) recordUnavailable(w *worker, h *hook, e *account.Event, res result) {
	w.metrics.logFailures.Inc()
	now := time.Now()
	if res.retryAfter > 0 {
		l.pauseEnd = now.Add(min(res.retryAfter, w.timing.MaxAge))
	}
	if l.firstFailure.IsZero() {
		l.firstFailure = now
	}

	wentDown := l.endpoint.recordFailure(now, l.queue, e.ID, res.retryAfter, w.timing)
	if l.endpoint.isPersistent(now, res.retryAfter) {
		w.storeHealth(h, failure{later(l.endpoint.since, h.since), res.reason()})
	}
	if wentDown {
		w.unlocked(func() {
			w.log.Warn("the endpoint of a webhook is down; keeping its events and probing periodically", "webhook", h.ID,
				"cliente", l.queue.hold.Cliente(), "cause", res.reason(), "every", w.timing.Probe.String(), "dead_after", w.timing.MaxAge.String())
		})
	}
}

// recordFailedAttempt records a failed call in the state of the webhook. Unlike recordUnavailable, it doesn't pause the endpoint, which may
// be acting on the events that it rejects.
func (w *worker) recordFailedAttempt(h *hook, res result) {
	now := time.Now()
	e := w.endpointFor(laneKey{h.ID, logKind})
	if e.failures++; e.failures == 1 {
		e.since = now
		return
	}
	if e.limitsPerAccount && !e.isPersistent(now, 0) {
		return
	}

	isFirstReport := w.failing[h.ID].since.IsZero()
	w.storeHealth(h, failure{later(e.since, h.since), res.reason()})
	if isFirstReport {
		w.report(slog.LevelWarn, "the endpoint of a webhook is down; retrying failed events with backoff", errors.New(res.reason()))
	}
}

func (w *worker) recordDead(d *delivery) {
	w.metrics.dead.Inc()
	w.report(slog.LevelWarn, "webhook delivery failed permanently; saving the event as a dead letter", errors.New(d.Reason),
		"event", d.EventID, "sequence", d.Sequence())
}

// storeHealth stores a webhook's failure if its response has changed. The zero failure means that the endpoint works. One worker at a time
// writes, and also stores what the others report meanwhile, so that an older report can't win.
func (w *worker) storeHealth(h *hook, f failure) {
	_, isWriting := w.latestHealth[h.ID]
	w.latestHealth[h.ID] = f
	if isWriting {
		return
	}
	defer delete(w.latestHealth, h.ID)

	for ; w.hooks.byID[h.ID] != nil && w.failing[h.ID].response != f.response; f = w.latestHealth[h.ID] {
		switch err := w.callStore(func() error { return w.registry.store.ReportWebhook(w.ctx, h.ID, f.since, f.response) }); {
		case err != nil:
			if w.ctx.Err() == nil {
				w.report(slog.LevelWarn, "saving webhook failure status failed", err)
			}
			return
		case f.response == "" || w.hooks.byID[h.ID] == nil:
			delete(w.failing, h.ID)
		default:
			w.failing[h.ID] = failure{cmp.Or(w.failing[h.ID].since, f.since), f.response}
		}
	}
}

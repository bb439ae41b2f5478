package webhook

import (
	"container/heap"
	"errors"
	"log/slog"
	"net/http"
	"time"
)

// stall records that the backlog has events that wait for a sign that the endpoint works. The caller must hold
// Dispatcher.mu.
func (b *backlog) stall() {
	if b.endpoint.stalled == nil {
		b.endpoint.stalled = make(map[*backlog]struct{})
	}
	b.endpoint.stalled[b] = struct{}{}
}

// retryStart returns when the deferred lane may begin to retry events ahead of their schedule. Before that time, they would overtake the
// event that failed last. Events that are due sooner must all get this same time, so that they are sent in sequence order.
func (b *backlog) retryStart(now time.Time) time.Time {
	return later(now, b.lastFailure.Add(deferredRetry))
}

// resume retries the deferred events of a webhook ahead of their schedule. accepted is true if the endpoint has just
// accepted an event, which puts the blame on the events that began to fail shortly before. The caller must hold mu.
func (d *Dispatcher) resume(webhook string, accepted bool) {
	e := d.endpoints[laneKey{webhook, deferred}]
	if e == nil || len(e.stalled) == 0 {
		return
	}
	now, stalled := time.Now(), e.stalled
	e.stalled = nil
	for b := range stalled {
		start := b.retryStart(now)
		for _, ev := range b.deferred {
			if b.calls[ev] != nil {
				continue
			}
			if !ev.blamed.IsZero() {
				ev.due = later(ev.due, start) // the event keeps its schedule, but must not overtake older ones that wait for start
				continue
			}
			ev.retryEarly(start, d.timing)
			hasFailed := ev.Attempts+ev.misses > 0 && ev.Status != http.StatusTooManyRequests
			if accepted && hasFailed && now.Sub(ev.firstFailure()) <= blameWindow {
				ev.blamed = now
			}
		}
		if heap.Init(&b.deferred); len(b.deferred) > 0 {
			b.expedite(b.deferred[0].due)
		}
	}
}

// recordFailedAttempt records a failed call in the state of the webhook. Unlike recordUnavailable, it doesn't pause the
// endpoint, which may be acting on the events that it rejects.
func (w *worker) recordFailedAttempt(h *hook, res callResult) {
	now := time.Now()
	w.mu.Lock()
	orderedLane := w.endpointFor(laneKey{h.ID, ordered})
	if orderedLane.failures++; orderedLane.failures == 1 {
		orderedLane.since = now
	}
	since := later(orderedLane.since, h.since)
	persistent := orderedLane.failures > 1 && (!orderedLane.limitsPerAccount || orderedLane.isPersistent(now, 0))
	firstReport := w.failing[h.ID].since.IsZero()
	w.mu.Unlock()
	if !persistent {
		return
	}
	w.reportStatus(h, since, res.reason())
	if firstReport {
		w.throttle.Log(w.log, slog.LevelWarn, "the endpoint of a webhook is down; retrying failed events with backoff",
			errors.New(res.reason()), "webhook", h.ID, "cliente", w.backlog.owner.hold.Cliente())
	}
}

// pausesAccount reports whether the Retry-After of a failed attempt applies to all events of the account. It applies
// only to the event if that event alone may be at fault. Call it before the failure is recorded.
func (w *worker) pausesAccount(res callResult) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return res.retryAfter > 0 && (res.status == http.StatusTooManyRequests || w.backlog.lane == ordered && w.endpoint.failures > 0)
}

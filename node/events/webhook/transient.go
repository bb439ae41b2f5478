package webhook

import "time"

// sendTransient sends the queued transient events, with one attempt each.
func (w *worker) sendTransient() {
	w.mu.Lock()
	events := w.backlog.transient
	w.backlog.transient = nil
	w.mu.Unlock()
	for i := range events {
		e := &events[i]
		h := w.hook()
		if h == nil {
			return
		}
		if time.Since(e.StoredAt) > transientMaxAge || !h.wants(e) {
			continue
		}
		if res := w.post(w.ctx, h, w.backlog.owner.hold.Cliente(), e, 0); res.outcome() == delivered {
			w.metrics.delivered.Inc()
		} else {
			w.metrics.transientDrops.Inc()
		}
	}
}

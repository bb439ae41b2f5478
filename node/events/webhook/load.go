package webhook

import (
	"time"

	"session-manager/node/account"
)

// A deliveryLane keeps a limited number of deliveries in memory. The others are only in the store, as are those that an earlier owner has
// left or that were redriven.

// canLoadMore reports whether the store may have more deliveries, and there is room for them in memory.
func (l *deliveryLane) canLoadMore() bool { return l.hasMore && len(l.all) <= maxLoaded }

// isLoading reports whether a new event could overtake a stored delivery that holds its chat.
func (l *deliveryLane) isLoading() bool {
	return l != nil && (l.canLoadMore() || l.hasMore && l.isFull())
}

// loadAfter makes the lane read the stored deliveries after a sequence, once there is room.
func (l *deliveryLane) loadAfter(sequence int64) {
	l.hasMore = true
	l.hasNew = true
	l.loaded = min(l.loaded, sequence)
}

// loadMore reads the next pending deliveries from the store.
func (l *deliveryLane) loadMore(w *worker, h *hook) error {
	after := l.loaded
	l.hasNew = false

	// Unsaved changes take precedence over the store's rows.
	changed := make(map[int64]*account.Delivery)
	for key, d := range l.queue.deliveries {
		if key.webhook == l.webhook {
			changed[key.sequence] = d
		}
	}

	var page []account.Delivery
	err := w.callStore(func() (err error) {
		page, err = w.deliveries.Pending(w.ctx, l.queue.hold.Cliente(), l.webhook, after, maxLoaded)
		return err
	})
	if err != nil {
		return err
	}

	now := time.Now()
	for _, d := range changed {
		if d.State.IsPending() {
			l.load(*d, h, now)
		}
	}
	for _, d := range page {
		if changed[d.Sequence()] == nil {
			l.load(d, h, now)
		}
	}

	switch {
	case l.hasNew:
	case len(page) == maxLoaded:
		l.loaded = page[len(page)-1].Sequence()
	default:
		l.hasMore = false
	}

	if log := l.queue.logLane(l.webhook); log != nil && log.head.tries == 0 {
		log.expedite(now) // see isLoading
	}
	return nil
}

// load adds a stored delivery to the lane. The delivery keeps its schedule only while the webhook is known to fail.
func (l *deliveryLane) load(stored account.Delivery, h *hook, now time.Time) {
	start := l.earlyStart(now)
	d := delivery{Delivery: stored, added: now, due: start, index: -1}

	if d.Attempts > 0 {
		p := l.policy(h)
		d.due = later(p.nextTry(&d), start)
		if l.queue.dispatcher.failing[h.ID].since.IsZero() {
			d = p.early(d, start)
		}
	}
	l.add(&d)
}

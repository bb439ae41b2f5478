package webhook

import (
	"time"

	"session-manager/node/account"
)

const (
	// maxLive limits the live events that wait for one webhook. Further ones are dropped.
	maxLive = 16
	// liveMaxAge is how long a live event stays useful: a QR code expires after 20 s.
	liveMaxAge = 20 * time.Second
)

// liveLane sends the events that aren't stored, with one call each.
type liveLane struct {
	*lane
	events []account.Event
}

// addLive queues a live event for a webhook, if there is room.
func (q *AccountQueue) addLive(h *hook, e account.Event) {
	l := findLane[*liveLane](q, h.ID, liveKind)
	if l == nil {
		l = new(liveLane)
		l.lane = q.openLane(h, liveKind, l)
	}

	if len(l.events) < maxLive {
		l.events = append(l.events, e)
	}
	l.schedule()
}

func (l *liveLane) isEmpty() bool { return len(l.events) == 0 }

func (l *liveLane) nextRun() (time.Time, bool) { return time.Time{}, true }

func (l *liveLane) run(w *worker) {
	events := l.events
	l.events = nil

	for _, e := range events {
		switch h := w.hook(); {
		case h == nil:
			return
		case time.Since(e.StoredAt) > liveMaxAge || !h.wants(&e):
		case w.call(h, &e, 0).outcome == done:
			w.metrics.delivered.Inc()
		default:
			w.metrics.liveFailures.Inc()
		}
	}
}

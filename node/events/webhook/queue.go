package webhook

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/events"
	"session-manager/node/ownership"
)

// AccountQueue delivers the events of one account that this node owns. The store reports each event through Publish and
// Advance.
//
// Invariant: an active webhook without a logLane has received every event up to last, unless its cursor still has to be
// read.
type AccountQueue struct {
	dispatcher *Dispatcher
	hold       *ownership.Hold
	log        events.Log

	// The fields below are guarded by dispatcher.mu.
	lastKnown   bool            // last is valid
	last        int64           // highest sequence known to be in the log
	readVersion int             // Dispatcher.version up to which cursors have been read
	early       []account.Event // transient events that arrived before the webhooks and their cursors were read
	lanes       map[laneKey]*lane
	skips       int                               // unwanted events since the cursors of idle webhooks were last stored
	cursors     map[string]int64                  // to be stored, by webhook ID
	deliveries  map[deliveryKey]*account.Delivery // to be stored
	attempts    map[string]recentAttempts         // by webhook ID
	erasedAt    time.Time                         // of the last ForgetAttempts, which also applies to the calls in flight
	producer    Producer                          // nil if the account has no session
	closing     bool
	onDone      []func()
	done        bool
}

// Attach sets the account's log and starts delivery. Call it before the first event is published.
func (q *AccountQueue) Attach(log events.Log) {
	q.log = log
	q.dispatcher.mu.Lock()
	q.dispatcher.addQueue(q)
	q.dispatcher.mu.Unlock()
	context.AfterFunc(q.hold.Context(), q.Finish)
}

// Publish accepts a stored event, in sequence order, or a transient one. It doesn't block.
func (q *AccountQueue) Publish(e account.Event) {
	d := q.dispatcher
	d.mu.Lock()
	defer d.mu.Unlock()
	switch {
	case q.closing || q.done:
	case e.IsTransient():
		q.publishTransient(e)
	default:
		q.advance(e.Sequence, &e)
	}
}

// Advance records that the log has reached sequence last. Events up to there may not have been published.
func (q *AccountQueue) Advance(last int64) {
	d := q.dispatcher
	d.mu.Lock()
	defer d.mu.Unlock()
	if !q.closing && !q.done {
		q.advance(last, nil)
	}
}

// advance records that the log has reached sequence last. e is the last event, or nil if it must be read from the log.
// The caller must hold dispatcher.mu.
func (q *AccountQueue) advance(last int64, e *account.Event) {
	if !q.lastKnown {
		q.lastKnown = true
		notify(q.dispatcher.staleCursors) // cursors can be compared with the end of the log now
	}
	if last > q.last {
		before := q.last
		q.last = last
		q.offer(before, e)
	}
}

// offer passes an event to the webhooks that want it. before is the sequence of the previous event. If e is nil, the webhooks read
// the log.
func (q *AccountQueue) offer(before int64, e *account.Event) {
	skipped := false
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		l := q.logLane(h.ID)
		if l == nil {
			if !h.active() || h.activeVersion > q.readVersion {
				continue
			}
			if e != nil && !h.Reads(e.Name) {
				skipped = true
				continue
			}
			l = q.openLogLane(h, before)
		}
		if e != nil {
			l.enqueue(*e, before)
		}
		if l.schedule(); l.head.needsProbe && (e == nil || h.Reads(e.Name)) {
			l.head.needsProbe = false
			l.expedite(time.Now())
		}
	}
	if skipped {
		if q.skips++; q.skips >= maxSkips {
			q.saveIdleCursors()
		}
	}
}

// publishTransient passes a transient event to the webhooks that subscribe to it by name, or keeps it until the webhooks and
// their cursors are known.
func (q *AccountQueue) publishTransient(e account.Event) {
	if !q.dispatcher.hooks.isLoaded(q.hold.Cliente()) {
		q.keepEarly(e)
		return
	}
	var named []*hook
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		switch {
		case !h.active() || !h.Reads(e.Name):
		case h.activeVersion > q.readVersion:
			q.keepEarly(e)
			return
		default:
			named = append(named, h)
		}
	}
	for _, h := range named {
		q.addLive(h, e)
	}
}

// keepEarly keeps a transient event for publishEarly, if there is room.
func (q *AccountQueue) keepEarly(e account.Event) {
	if len(q.early) < maxLive {
		q.early = append(q.early, e)
	}
}

// publishEarly publishes the transient events that were kept. Those that still can't be delivered are kept again.
func (q *AccountQueue) publishEarly() {
	early := q.early
	if q.early = nil; q.closing {
		return
	}
	for _, e := range early {
		q.publishTransient(e)
	}
}

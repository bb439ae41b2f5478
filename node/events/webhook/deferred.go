package webhook

import (
	"container/heap"
	"errors"
	"log/slog"
	"time"

	"session-manager/node/account"
)

// deferredEvent is an event that is retried while later ones are delivered. It is stored as a dead letter that is marked for
// redelivery, so the account's next owner goes on with it.
type deferredEvent struct {
	account.DeadLetter
	since time.Time // when this node first failed to deliver it, or last saw the endpoint failing
	tries int       // by this node
	due   time.Time
	index int // position in backlog.deferred
}

// putAside defers the next event, which failed with answer a although the endpoint accepts others.
func (t *worker) putAside(h *hook, e *account.Event, a answer) {
	letter := t.letter(h, e, a, a.reason())
	letter.Marked = true
	t.throttle.Log(t.log, slog.LevelInfo, "an event fails and the next one does not: it is retried beside the queue",
		errors.New(letter.Reason), "webhook", h.ID, "cliente", letter.Cliente, "event", e.ID)
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.backlog.post
	p.saveDeadLetter(deadLetter{DeadLetter: letter})
	if now := t.backlog.hook; now != nil && !p.closing && !p.done { // otherwise it is read from the store later
		p.backlogOf(now, deferred, 0).retry(letter, max(min(a.wait, t.timing.MaxAge), deferredRetry))
	}
}

// retry has the deferred lane send an event after a pause, if not before.
func (l *backlog) retry(letter account.DeadLetter, pause time.Duration) {
	due := time.Now().Add(pause)
	m := l.retries[letter.Sequence]
	switch {
	case m == nil:
		if l.retries == nil {
			l.retries = make(map[int64]*deferredEvent)
		}
		m = &deferredEvent{DeadLetter: letter, due: due}
		l.retries[letter.Sequence] = m
		heap.Push(&l.deferred, m)
	case due.Before(m.due):
		m.due = due
		heap.Fix(&l.deferred, m.index)
	}
	l.hasten(due)
}

// readsMarked reports whether the store may have more deferred events, and there is room for them in memory.
func (l *backlog) readsMarked() bool { return l.hasMore && len(l.deferred) <= maxDeferred }

// retryDeferred sends the deferred events that are due. If none is, it reads more of them.
func (t *worker) retryDeferred() {
	for {
		h := t.hook()
		t.mu.Lock()
		var m *deferredEvent
		if l := t.backlog; len(l.deferred) > 0 && !l.deferred[0].due.After(time.Now()) {
			m = l.deferred[0]
		}
		mayRead := m == nil && t.backlog.readsMarked()
		t.mu.Unlock()
		switch {
		case h == nil:
			return
		case mayRead:
			if err := t.readMarked(); err != nil {
				t.readFailed(err)
				return
			}
		case m == nil || !t.retryOne(h, m):
			return
		}
	}
}

// readMarked reads the next deferred events from the store: those that an earlier owner had, and dead letters that were redriven.
func (t *worker) readMarked() error {
	l, settled := t.backlog, make(map[int64]bool)
	t.mu.Lock()
	after := l.marked
	l.hasMore = false // until more are marked
	for k, letter := range l.post.deadLetters {
		switch { // the store doesn't have its new state yet
		case k.webhook != l.webhook:
		case !letter.Marked:
			settled[k.sequence] = true
		case l.retries[k.sequence] == nil:
			l.retry(letter.DeadLetter, 0)
		}
	}
	t.mu.Unlock()
	var letters []account.DeadLetter
	err := t.inTurn(func() (err error) {
		letters, err = t.ledger.NextMarked(t.ctx, l.post.hold.Cliente(), l.webhook, after, maxDeferred)
		return err
	})
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil {
		l.hasMore = true
		return err
	}
	for _, letter := range letters {
		if !settled[letter.Sequence] {
			l.retry(letter, 0)
		}
	}
	if !l.hasMore && len(letters) == maxDeferred {
		l.hasMore, l.marked = true, letters[len(letters)-1].Sequence
	}
	return nil
}

// retryOne sends a deferred event once. It reports whether the worker may go on without a pause.
func (t *worker) retryOne(h *hook, m *deferredEvent) bool {
	found, err := t.backlog.post.log.Events(t.ctx, m.Sequence-1, 1)
	if err != nil {
		t.postpone(m, storeRetry)
		return false
	}
	if len(found) == 0 || found[0].Sequence != m.Sequence {
		m.Reason = "it is not stored any more"
		t.drop(m, false)
		return true
	}
	a := t.post(t.ctx, h, t.backlog.post.hold.Cliente(), &found[0], m.Tries)
	switch a.verdict() {
	case delivered:
		t.accepted(h)
		t.drop(m, true)
		return true
	case aborted:
		return false
	case gone:
		t.disable(t.ctx, h)
		t.postpone(m, storeRetry)
		return false
	}
	t.metrics.refused.Inc()
	m.Status, m.Reason = a.status, a.reason()
	m.Tries, m.tries = m.Tries+1, m.tries+1
	t.mu.Lock()
	t.backlog.tries, t.backlog.tried = t.backlog.tries+1, time.Now()
	if m.since.IsZero() || t.endpoint.isFailing() {
		m.since = t.backlog.tried
	}
	t.mu.Unlock()
	if time.Since(m.since) >= t.timing.Defer {
		t.drop(m, false)
	} else {
		t.postpone(m, max(min(a.wait, t.timing.MaxAge), t.timing.doubled(deferredRetry, m.tries)))
	}
	return false
}

// postpone sets when a deferred event is tried again.
func (t *worker) postpone(m *deferredEvent, pause time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	m.due = time.Now().Add(pause)
	heap.Fix(&t.backlog.deferred, m.index)
}

// drop removes an event from the deferred lane: it was delivered, or is a dead letter now.
func (t *worker) drop(m *deferredEvent, isDelivered bool) {
	letter := m.DeadLetter
	letter.Marked, letter.At = false, time.Now()
	if !isDelivered {
		t.saveDead(letter)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	l := t.backlog
	heap.Remove(&l.deferred, m.index)
	delete(l.retries, m.Sequence)
	if isDelivered {
		l.tries = 0
		l.post.saveDeadLetter(deadLetter{DeadLetter: letter, delivered: true})
	}
}

// sendTransient sends the queued transient events, with one attempt each.
func (t *worker) sendTransient() {
	t.mu.Lock()
	events := t.backlog.transient
	t.backlog.transient = nil
	t.mu.Unlock()
	for i := range events {
		e := &events[i]
		h := t.hook()
		if h == nil {
			return
		}
		if time.Since(e.StoredAt) > transientMaxAge || !h.wants(e) {
			continue
		}
		if a := t.post(t.ctx, h, t.backlog.post.hold.Cliente(), e, 0); a.verdict() == delivered {
			t.metrics.delivered.Inc()
		} else {
			t.metrics.lost.Inc()
		}
	}
}

// before implements timed: by due time, then by sequence.
func (m *deferredEvent) before(o *deferredEvent) bool {
	return m.due.Before(o.due) || m.due.Equal(o.due) && m.Sequence < o.Sequence
}

func (m *deferredEvent) moved(to int) { m.index = to }

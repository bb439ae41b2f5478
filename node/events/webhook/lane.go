package webhook

import (
	"cmp"
	"container/heap"
	"math/rand/v2"
	"time"
)

// laneKind names one of the three lanes, which run independently of each other.
type laneKind uint8

const (
	logKind laneKind = iota
	deliveryKind
	liveKind
)

var laneKinds = []laneKind{logKind, deliveryKind, liveKind}

// laneKey identifies a lane among those of an account, and its endpoint among those of the node.
type laneKey struct {
	webhook string
	kind    laneKind
}

// laneContent is the part of a lane that depends on its kind.
type laneContent interface {
	// run sends what is due.
	run(w *worker)
	// nextRun returns when there is more to send. ok is false if that depends on a call in flight.
	nextRun() (due time.Time, ok bool)
	isEmpty() bool
}

// lane is what an endpoint schedules: one account's unsent events of one kind. It is embedded in its content.
type lane struct {
	laneKey
	content  laneContent
	queue    *AccountQueue
	hook     *hook // nil: delivery has stopped
	endpoint *endpoint
	opened   time.Time

	due         time.Time
	index       int       // position in endpoint.waiting; -1: not waiting
	busy        bool      // the endpoint has started a worker for run
	workers     []*worker // that worker, and those that send a chat's delivery
	lastFailure time.Time
	pauseEnd    time.Time // from a response that pauses all of the account's lanes
}

// openLane adds a lane to the queue.
func (q *AccountQueue) openLane(h *hook, kind laneKind, content laneContent) *lane {
	k := laneKey{h.ID, kind}
	l := &lane{laneKey: k, content: content, queue: q, hook: h, endpoint: q.dispatcher.endpointFor(k), opened: time.Now(), index: -1}
	l.endpoint.lanes++

	if q.lanes == nil {
		q.lanes = make(map[laneKey]*lane)
	}
	q.lanes[k] = l
	return l
}

// findLane returns the content of one of a queue's lanes, or nil.
func findLane[T laneContent](q *AccountQueue, webhook string, kind laneKind) (content T) {
	if l := q.lanes[laneKey{webhook, kind}]; l != nil {
		return l.content.(T)
	}
	return content
}

// closeIfIdle removes the lane, unless a worker has it. That worker calls requeue when it ends.
func (l *lane) closeIfIdle() {
	if len(l.workers) > 0 {
		return
	}

	switch content := l.content.(type) {
	case *logLane:
		content.dropBuffer()
	case *deliveryLane:
		delete(l.endpoint.stalled, content)
	}
	l.endpoint.remove(l)
	l.endpoint.lanes--
	delete(l.queue.lanes, l.laneKey)
}

// isStopped reports whether the lane must start no more calls.
func (l *lane) isStopped() bool { return l.hook == nil || l.queue.closing || l.queue.done }

// requeue schedules the lane's next run after a worker has ended, or closes the lane.
func (l *lane) requeue() {
	l.endpoint.remove(l)
	if l.isStopped() || l.content.isEmpty() {
		l.closeIfIdle()
		l.queue.finishIfIdle()
	} else if due, ok := l.content.nextRun(); ok {
		l.endpoint.add(l, later(later(l.due, due), time.Now()))
	}
	l.endpoint.dispatch()
}

// cancel aborts the calls in flight.
func (l *lane) cancel() {
	for _, w := range l.workers {
		w.abort()
	}
}

// schedule queues the lane at its endpoint, unless it is queued or running.
func (l *lane) schedule() {
	if !l.busy && l.index < 0 {
		l.expedite(time.Now())
	}
}

// expedite makes the lane due at the given time, unless it is due earlier already.
func (l *lane) expedite(due time.Time) {
	switch {
	case l.busy:
		l.due = earlier(l.due, due)
	case l.index < 0:
		l.endpoint.add(l, due)
	case due.Before(l.due):
		l.due = due
		heap.Fix(&l.endpoint.waiting, l.index)
		l.endpoint.dispatch()
	}
}

// retryIn sets when a running lane is due again.
func (l *lane) retryIn(pause time.Duration) { l.due = time.Now().Add(pause) }

// pausedUntil returns the end of the account's own pause, which applies to all lanes. The log may also wait for a retry.
func (l *lane) pausedUntil() (end time.Time) {
	if log := l.queue.logLane(l.webhook); log != nil {
		end = log.pauseEnd
	}
	if deliveries := l.queue.deliveryLane(l.webhook); deliveries != nil {
		end = later(end, deliveries.pauseEnd)
		if l.kind == logKind {
			end = later(end, deliveries.holdEnd)
		}
	}
	return end
}

// policy returns the retry policy for the lane's next decision.
func (l *lane) policy(h *hook) policy {
	d := l.queue.dispatcher
	p := policy{
		Timing: d.timing, maxAttempts: cmp.Or(h.MaxAttempts, defaultMaxAttempts), keepsOrder: h.target().keepsOrder(),
		isOutage: l.endpoint.isFailing(), resumed: l.opened, jitter: rand.Float64(),
	}
	p.Call = h.timeout(d.timing)
	return p
}

// before implements heapItem. Lanes are ordered by due time, and ties go to the one that failed least recently.
func (l *lane) before(o *lane) bool {
	return l.due.Before(o.due) || l.due.Equal(o.due) && l.lastFailure.Before(o.lastFailure)
}

func (l *lane) setIndex(i int) { l.index = i }

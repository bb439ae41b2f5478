package webhook

import (
	"container/heap"
	"context"
	"time"

	"session-manager/node/account"
)

const (
	// maxQueue limits the events of a backlog in memory, and the events per read of the log.
	maxQueue = 64
	// maxBatchBytes limits the size of these events, unless there is only one. A worker keeps its batch while a call hangs.
	maxBatchBytes = 256 << 10
	// firstReadLimit is how many events a backlog reads before it knows their size.
	firstReadLimit = 4
	// maxTransient limits the transient events that wait for one webhook. Further ones are dropped.
	maxTransient = 16
	// transientMaxAge is how long a transient event stays useful: a QR code expires after 20 s.
	transientMaxAge = 20 * time.Second
)

// lane is one of a webhook's delivery paths. Lanes run independently of each other.
type lane uint8

const (
	ordered    lane = iota // stored events, in the order of the log
	deferred               // events that are retried while later ones are delivered, redriven dead letters, and bursts
	transient              // events that aren't stored
	burstCalls             // has no backlogs; it names the pool of a URL that limits the calls for bursts
)

// laneKey identifies a lane of a webhook.
type laneKey struct {
	webhook string
	lane    lane
}

// backlog holds the events of one account that one lane of a webhook hasn't delivered yet. It exists only while it is
// non-empty. Dispatcher.mu guards it.
//
// Invariant of the ordered lane: after ≤ read ≤ owner.last. Events in (after, read] are in the queue or with the
// worker; later ones are only in the log.
type backlog struct {
	laneKey
	owner     *AccountQueue
	hook      *hook // nil: delivery has stopped
	endpoint  *endpoint
	after     int64 // sequence of the last event that was delivered, skipped, deferred or dead-lettered
	read      int64
	queue     []account.Event
	queueSize int64 // bytes that queue has reserved
	transient []account.Event
	deferred  dueHeap[*deferredEvent]
	retries   map[int64]*deferredEvent // the events in deferred and chats, by sequence
	hasMore   bool                     // the store may have more deferred events after sequence marked
	marked    int64

	tries        int           // failed calls for the next event; in the deferred lane, consecutive failed calls
	elapsed      time.Duration // total duration of these calls
	needsProbe   bool          // the next event keeps failing, and there is no later event to probe with
	oldest       time.Time     // when the next event began to wait; zero: unknown until the log is read
	opened       time.Time     // when this node created the backlog
	firstFailure time.Time     // first failure since the endpoint last accepted an event of this account; zero: none
	pauseEnd     time.Time     // end of the pause from the last Retry-After for an event of this account

	// The fields below are used only in the ordered lane.
	open   []*openBurst // in the order of their first messages
	isIdle bool         // the backlog is queued only to close a burst

	// The fields below are used only in the deferred lane.
	chats      map[int64][]*deferredEvent            // by ChatHash, the bursts that keep their order; only the first one is in deferred
	calls      map[*deferredEvent]context.CancelFunc // the bursts in flight
	holdUntil  time.Time                             // the ordered lane waits for a retry until then
	backoffEnd time.Time                             // end of the lane's pause after a failed call

	// The fields below are used only by the worker.
	readLimit  int   // how many events the next read of the log asks for; 0: firstReadLimit
	probes     int   // number of later events sent as probes because the next one keeps failing
	searched   int64 // searchHook wants none of the later events up to this sequence
	searchHook *hook

	due         time.Time
	lastFailure time.Time // time of the last failed call
	index       int       // position in endpoint.waiting; -1: not waiting
	busy        bool
	abort       context.CancelFunc // stops the worker; nil: none is running
}

// cancel aborts the calls in flight.
func (b *backlog) cancel() {
	if b.abort != nil {
		b.abort()
	}
	for _, abort := range b.calls {
		abort()
	}
}

// isInUse reports whether a goroutine works on the backlog, and will call Dispatcher.requeue when it ends.
func (b *backlog) isInUse() bool { return b.busy || len(b.calls) > 0 }

// schedule queues the backlog at its endpoint unless it is queued or being delivered.
func (b *backlog) schedule() {
	if !b.busy && b.index < 0 || b.isIdle {
		b.isIdle = false
		b.expedite(time.Now())
	}
}

// expedite makes the backlog due at the given time, unless it is due earlier already.
func (b *backlog) expedite(due time.Time) {
	switch {
	case b.busy:
		b.due = earlier(b.due, due)
	case b.index < 0:
		b.endpoint.add(b, due)
	case due.Before(b.due):
		b.due = due
		heap.Fix(&b.endpoint.waiting, b.index)
		b.endpoint.dispatch()
	}
}

// enqueue adds an event that was just stored. before is the sequence of the previous event.
func (b *backlog) enqueue(e account.Event, before int64) {
	if b.read < before || b.read >= e.Sequence || b.tries > 0 {
		return // it will be read from the log, or already was
	}
	size := int64(eventSize(&e))
	isFull := len(b.queue) == maxQueue || len(b.queue) > 0 && b.queueSize+size > maxBatchBytes
	if isFull || !b.owner.dispatcher.pools.queuedBytes.TryAcquire(b.owner.holder(), size) {
		return
	}
	if b.after == before {
		b.oldest = e.StoredAt
	}
	b.queue, b.read = append(b.queue, e), e.Sequence
	b.queueSize += size
}

// takeQueue empties the queue and returns its events.
func (b *backlog) takeQueue() []account.Event {
	queue := b.queue
	if b.queueSize > 0 {
		b.owner.dispatcher.pools.queuedBytes.Release(b.owner.holder(), b.queueSize)
	}
	b.queue, b.queueSize = nil, 0
	return queue
}

// dropQueue discards the events in memory. They are still in the log.
func (b *backlog) dropQueue() {
	b.takeQueue()
	b.read = b.after
}

// isEmpty reports whether nothing is left to deliver.
func (b *backlog) isEmpty() bool {
	return (b.lane != ordered || b.isCaughtUp()) && len(b.open)+len(b.transient)+len(b.deferred) == 0 && !b.hasMore
}

// isCaughtUp reports whether the ordered lane has passed the end of the log.
func (b *backlog) isCaughtUp() bool { return b.after >= b.owner.last && len(b.queue) == 0 }

// expires returns when the next event becomes a dead letter if the endpoint accepts nothing until then. The event's age
// isn't enough, because it may have waited through a pause or while the account had no owner. An outage reported by
// earlier owners counts too, but this node must have observed its last part, since the endpoint may not have been tried
// for a long time.
func (b *backlog) expires() time.Time {
	if b.oldest.IsZero() {
		return b.oldest
	}
	t := b.owner.dispatcher.timing
	since := b.failingSince()
	end := since.Add(t.MaxAge / 2)
	if stored := b.owner.dispatcher.failing[b.webhook].since; !stored.IsZero() {
		end = earlier(end, later(stored.Add(t.MaxAge/2), since.Add(t.MaxAge/8)))
	}
	return later(b.oldest.Add(t.MaxAge), end)
}

// failingSince returns the start of the period in which this node has seen the endpoint accept nothing while the
// account had pending events. If nothing has failed, it returns the current time.
func (b *backlog) failingSince() time.Time {
	since := time.Now()
	if b.endpoint.failures > 0 {
		since = b.endpoint.since
	}
	if !b.firstFailure.IsZero() {
		since = earlier(since, b.firstFailure)
	}
	if b.hook != nil {
		since = later(since, b.hook.since)
	}
	return later(since, b.opened)
}

// pausedUntil returns the end of the account's own pause, which applies to all lanes. The ordered lane may also wait for a retry.
func (b *backlog) pausedUntil() (pauseEnd time.Time) {
	if orderedLane := b.owner.backlogs[laneKey{b.webhook, ordered}]; orderedLane != nil {
		pauseEnd = orderedLane.pauseEnd
	}
	if deferredLane := b.owner.backlogs[laneKey{b.webhook, deferred}]; deferredLane != nil {
		if pauseEnd = later(pauseEnd, deferredLane.pauseEnd); b.lane == ordered {
			pauseEnd = later(pauseEnd, deferredLane.holdUntil)
		}
	}
	return pauseEnd
}

// eventSize estimates the memory that an event takes, in bytes.
func eventSize(e *account.Event) int { return len(e.Payload) + 256 }

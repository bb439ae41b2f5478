package events

import (
	"context"

	"session-manager/node/account"
)

const (
	// maxQueue is how many events wait in memory for one reader. A slower reader falls back to the log.
	maxQueue = 64
	// maxTransient is how many transient events wait for one reader. A further one replaces the oldest, which is stale.
	maxTransient = 16
	// batchSize is how many events one read of the log returns at most.
	batchSize = 100
)

// Reader returns an account's events in order, each once, from memory or from the log. It is not safe for concurrent use.
type Reader struct {
	feed  *Feed
	ready chan struct{} // capacity 1: signals that there is something to return

	// The fields below are guarded by feed.mu.
	after     int64           // sequence number of the last event that Next returned
	queue     []account.Event // the events after it, without a gap unless behind is set
	transient []account.Event
	behind    bool // the log has events above after that are not in the queue
}

// enqueue queues an event. The caller must hold feed.mu.
func (r *Reader) enqueue(e account.Event) {
	switch {
	case e.IsTransient():
		if len(r.transient) == maxTransient {
			r.transient = append(r.transient[:0], r.transient[1:]...)
		}
		r.transient = append(r.transient, e)
	case r.behind, e.Sequence <= r.after: // the reader will find it in the log, or already has
		return
	case len(r.queue) == maxQueue:
		r.queue, r.behind = nil, true
	default:
		r.queue = append(r.queue, e)
	}
	r.wake()
}

// advance makes the reader fall back to the log, unless it has already reached last. The caller must hold feed.mu.
func (r *Reader) advance(last int64) {
	if r.after < last {
		r.queue, r.behind = nil, true
		r.wake()
	}
}

func (r *Reader) wake() {
	select {
	case r.ready <- struct{}{}:
	default:
	}
}

// Next returns the next events, at least one. The caller must not modify them. Next waits until there are some, until
// ctx ends, or until this node no longer owns the account. From then on it returns ErrMoved, even if events are queued:
// the next owner's readers deliver them. After an error of the log, the next call resumes where the last one ended.
func (r *Reader) Next(ctx context.Context) ([]account.Event, error) {
	owned := r.feed.hold.Context()
	for {
		if owned.Err() != nil {
			return nil, ErrMoved
		}
		events, behind, after, last := r.take()
		if len(events) > 0 {
			return events, nil
		}
		if behind {
			events, err := r.feed.log.Events(ctx, after, batchSize)
			if owned.Err() != nil {
				return nil, ErrMoved
			}
			if err != nil {
				return nil, err
			}
			r.afterRead(events, last)
			if len(events) > 0 {
				return events, nil
			}
			continue
		}
		select {
		case <-r.ready:
		case <-owned.Done():
			return nil, ErrMoved
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
}

// take empties the queues. last is the highest sequence number known to be in the log at that moment.
func (r *Reader) take() (events []account.Event, behind bool, after, last int64) {
	r.feed.mu.Lock()
	defer r.feed.mu.Unlock()
	if n := len(r.queue); n > 0 {
		r.after = r.queue[n-1].Sequence
	}
	events = append(r.queue, r.transient...)
	r.queue, r.transient = nil, nil
	return events, r.behind, r.after, r.feed.last
}

// afterRead records the result of a read of the log that began when last was known. If the read reached the end of the
// log, the next events come from memory.
func (r *Reader) afterRead(events []account.Event, last int64) {
	r.feed.mu.Lock()
	defer r.feed.mu.Unlock()
	if n := len(events); n > 0 {
		r.after = events[n-1].Sequence
	}
	if len(events) == 0 { // no events are left up to last: numbers have gaps, and old events are deleted
		r.after = max(r.after, last)
	}
	r.behind = r.after < r.feed.last
	r.feed.lastRead = max(r.feed.lastRead, r.after)
}

// Behind reports whether the reader must catch up from the log before it returns live events.
func (r *Reader) Behind() bool {
	r.feed.mu.Lock()
	defer r.feed.mu.Unlock()
	return r.behind
}

// Close detaches the reader from its feed.
func (r *Reader) Close() {
	r.feed.mu.Lock()
	defer r.feed.mu.Unlock()
	delete(r.feed.readers, r)
}

package etcd

import (
	"sync"
	"sync/atomic"

	"session-manager/node/ownership"
)

// Kind is the type of an Event.
type Kind uint8

const (
	OwnerSet   Kind = iota // Owner has acquired the account
	OwnerGone              // Owner no longer owns the account
	MemberSet              // Member is new or has changed
	MemberGone             // Member's key was deleted
)

// Event is one change of the view.
type Event struct {
	Kind       Kind
	Cliente    ownership.Cliente
	Owner      Owner
	Member     Member
	WithMember bool // for OwnerGone: nodes/<owner> was deleted in the same revision, so its lease ended
}

// eventQueue is an unbounded FIFO queue of events, so that a slow reader never blocks the watch.
type eventQueue struct {
	out  chan Event
	wake chan struct{} // capacity 1
	stop chan struct{}
	done chan struct{}

	observer atomic.Pointer[func([]Event)] // see View.Observe

	mu      sync.Mutex // guards pending
	pending []Event
}

func newEventQueue() *eventQueue {
	q := &eventQueue{out: make(chan Event), wake: make(chan struct{}, 1), stop: make(chan struct{}), done: make(chan struct{})}
	go q.run()
	return q
}

func (q *eventQueue) add(events []Event) {
	if len(events) == 0 {
		return
	}
	if observe := q.observer.Load(); observe != nil {
		(*observe)(events)
	}

	q.mu.Lock()
	q.pending = append(q.pending, events...)
	q.mu.Unlock()
	select {
	case q.wake <- struct{}{}:
	default:
	}
}

func (q *eventQueue) run() {
	defer close(q.done)
	for {
		q.mu.Lock()
		events := q.pending
		q.pending = nil
		q.mu.Unlock()
		for _, e := range events {
			select {
			case q.out <- e:
			case <-q.stop:
				return
			}
		}
		if events != nil {
			continue
		}
		select {
		case <-q.wake:
		case <-q.stop:
			return
		}
	}
}

// close stops the queue and drops unread events.
func (q *eventQueue) close() {
	close(q.stop)
	<-q.done
}

package ownership

import (
	"container/heap"
	"time"
)

// Priority orders a Queue. Lower values start first.
type Priority uint8

const (
	Urgent   Priority = iota // a request is waiting to use the account, usually for a send
	Polled                   // a request is waiting only to read the account's state or events
	Restored                 // the account ran before, and must reconnect to receive messages
)

// These constants limit the accounts that are being acquired at the same time. An acquisition is a few requests to etcd and the store,
// so it takes longer when they or this node are busy, and the limit then slows the starts down. Limiting logins instead would also slow
// them down on an idle node that is far from WhatsApp.
const (
	// maxAcquiring keeps thousands of starts from delaying the node's lease renewals.
	maxAcquiring = 32
	// maxAcquiringBackedOff applies to accounts that aren't Urgent, while other work needs the node more. They then start only when
	// nothing else is being acquired, which is up to 100 times per second if an acquisition takes 10 ms.
	maxAcquiringBackedOff = 1
)

// Queue decides which account starts next, and when. Requested accounts start by Priority and then in order of arrival, and Restored
// ones follow in random order. Queue limits the start rate, because WhatsApp bans bursts of logins, and the number of concurrent
// acquisitions. It is not safe for concurrent use.
type Queue struct {
	interval  time.Duration // between two starts; 0: no limit
	burst     int           // starts that an idle queue allows without delay
	credit    int
	refilled  time.Time // time up to which credit has been added
	arrivals  uint64    // number of requested accounts so far
	items     items
	index     map[Cliente]*item
	acquiring map[Cliente]bool // returned by Pop, and not yet passed to Done
}

type item struct {
	cliente  Cliente
	priority Priority
	order    uint64 // position within the priority
	index    int    // index in the heap
}

// NewQueue returns a queue that allows rate starts per second, in bursts of up to rate. A rate of 0 means no limit.
func NewQueue(rate int, now time.Time) *Queue {
	q := &Queue{refilled: now, index: make(map[Cliente]*item), acquiring: make(map[Cliente]bool)}
	if rate > 0 {
		q.interval, q.burst, q.credit = time.Second/time.Duration(rate), rate, rate
	}
	return q
}

// Push adds an account, or raises its priority if it is already queued. Among Restored accounts, lower jitter comes first; callers pass
// a random number.
func (q *Queue) Push(c Cliente, p Priority, jitter uint64) {
	if it, queued := q.index[c]; queued && it.priority <= p {
		return
	}
	q.Remove(c)
	it := &item{cliente: c, priority: p, order: jitter}
	if p != Restored {
		q.arrivals++
		it.order = q.arrivals
	}
	q.index[c] = it
	heap.Push(&q.items, it)
}

// Remove removes the account if it is queued.
func (q *Queue) Remove(c Cliente) {
	if it, queued := q.index[c]; queued {
		heap.Remove(&q.items, it.index)
		delete(q.index, c)
	}
}

// Len returns the number of queued accounts.
func (q *Queue) Len() int { return len(q.items) }

// Pop removes and returns the account to acquire at now. The caller must call Done for it later. If backOff is true, accounts that
// aren't Urgent start more slowly.
//
// If no account may start yet, ok is false, and wait is the time until the rate allows the next one. wait is 0 if the next start depends
// on a call of Push or Done.
func (q *Queue) Pop(now time.Time, backOff bool) (c Cliente, ok bool, wait time.Duration) {
	if len(q.items) == 0 {
		return 0, false, 0
	}
	limit := maxAcquiring
	if backOff && q.items[0].priority != Urgent {
		limit = maxAcquiringBackedOff
	}
	if len(q.acquiring) >= limit {
		return 0, false, 0
	}
	if q.interval > 0 {
		if earned := int(now.Sub(q.refilled) / q.interval); earned > 0 {
			q.refilled = q.refilled.Add(time.Duration(earned) * q.interval)
			q.credit = min(q.burst, q.credit+earned)
		}
		if q.credit == 0 {
			return 0, false, q.refilled.Add(q.interval).Sub(now)
		}
		q.credit--
	}
	c = q.items[0].cliente
	q.Remove(c)
	q.acquiring[c] = true
	return c, true, 0
}

// Done records that the acquisition of an account has ended, or is only waiting for the former owner. Calling it again has no effect.
func (q *Queue) Done(c Cliente) { delete(q.acquiring, c) }

// items is a heap by priority, then order.
type items []*item

func (s items) Len() int { return len(s) }
func (s items) Less(i, j int) bool {
	if s[i].priority != s[j].priority {
		return s[i].priority < s[j].priority
	}
	return s[i].order < s[j].order
}
func (s items) Swap(i, j int) {
	s[i], s[j] = s[j], s[i]
	s[i].index, s[j].index = i, j
}
func (s *items) Push(x any) {
	it := x.(*item)
	it.index = len(*s)
	*s = append(*s, it)
}
func (s *items) Pop() any {
	old := *s
	it := old[len(old)-1]
	*s = old[:len(old)-1]
	return it
}

package ownership

import (
	"container/heap"
	"time"
)

// Priority orders a Queue. Lower values start first.
type Priority uint8

const (
	Requested Priority = iota // a request is waiting for the account
	Restored                  // the account ran before, and must reconnect to receive messages
)

// Queue decides which account starts next, and when. It orders accounts by Priority and then by jitter, and limits the
// start rate because WhatsApp bans bursts of logins. It is not safe for concurrent use.
type Queue struct {
	interval time.Duration // between two starts; 0: no limit
	burst    int           // starts that an idle queue allows without delay
	credit   int
	refilled time.Time // time up to which credit has been added
	items    items
	index    map[Cliente]*item
}

type item struct {
	cliente  Cliente
	priority Priority
	jitter   uint64
	index    int // index in the heap
}

// NewQueue returns a queue that allows rate starts per second, in bursts of up to rate. A rate of 0 means no limit.
func NewQueue(rate int, now time.Time) *Queue {
	q := &Queue{refilled: now, index: make(map[Cliente]*item)}
	if rate > 0 {
		q.interval, q.burst, q.credit = time.Second/time.Duration(rate), rate, rate
	}
	return q
}

// Push adds an account, or raises its priority if it is already queued. Within a priority, lower jitter comes first;
// callers pass a random number.
func (q *Queue) Push(c Cliente, p Priority, jitter uint64) {
	it, queued := q.index[c]
	switch {
	case !queued:
		it = &item{cliente: c, priority: p, jitter: jitter}
		q.index[c] = it
		heap.Push(&q.items, it)
	case p < it.priority:
		it.priority = p
		heap.Fix(&q.items, it.index)
	}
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

// Pop removes and returns the account to start at now. If none may start yet, ok is false and wait is the time until
// the next one may, or 0 if the queue is empty.
func (q *Queue) Pop(now time.Time) (c Cliente, ok bool, wait time.Duration) {
	if len(q.items) == 0 {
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
	it := heap.Pop(&q.items).(*item)
	delete(q.index, it.cliente)
	return it.cliente, true, 0
}

// items is a heap by priority, then jitter.
type items []*item

func (s items) Len() int { return len(s) }
func (s items) Less(i, j int) bool {
	if s[i].priority != s[j].priority {
		return s[i].priority < s[j].priority
	}
	return s[i].jitter < s[j].jitter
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

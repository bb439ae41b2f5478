package search

import (
	"container/list"
	"context"
	"sync"
	"sync/atomic"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// queue holds the accounts that may have blocks to index, each at most once.
type queue struct {
	added chan struct{} // wakes take

	mu       sync.Mutex // guards order and elements
	order    list.List
	elements map[ownership.Cliente]*list.Element
}

func newQueue() *queue {
	return &queue{added: make(chan struct{}, 1), elements: make(map[ownership.Cliente]*list.Element)}
}

// add queues an account. An urgent one goes first, so that a search after an upgrade doesn't wait for all other accounts.
func (q *queue) add(c ownership.Cliente, urgent bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.elements[c] == nil {
		q.elements[c] = q.order.PushBack(c)
	}
	if urgent {
		q.order.MoveToFront(q.elements[c])
	}
	select {
	case q.added <- struct{}{}:
	default:
	}
}

// take waits for an account and removes it. It returns false if ctx ends first.
func (q *queue) take(ctx context.Context) (ownership.Cliente, bool) {
	for {
		if c, ok := q.pop(); ok {
			return c, true
		}
		select {
		case <-q.added:
		case <-ctx.Done():
			return 0, false
		}
	}
}

func (q *queue) pop() (ownership.Cliente, bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.order.Len() == 0 {
		return 0, false
	}
	c := q.order.Remove(q.order.Front()).(ownership.Cliente)
	delete(q.elements, c)
	return c, true
}

// Watcher listens to the log of an account that this node owns, and queues the account when a message starts a new block. The first message
// after a takeover counts as such, which makes up for whatever the former owner left undone.
type Watcher struct {
	index   *Index
	cliente ownership.Cliente
	block   atomic.Int64 // of the latest message
}

// Watch returns the listener for the log of an account.
func (x *Index) Watch(c ownership.Cliente) *Watcher { return &Watcher{index: x, cliente: c} }

// Publish implements events.Listener.
func (w *Watcher) Publish(e account.Event) {
	if e.Name != account.EventMessage && e.Name != account.EventSent {
		return
	}
	if block := e.Sequence / account.SearchBlockSize; w.block.Swap(block) != block {
		w.index.Notify(w.cliente)
	}
}

// Advance implements events.Listener.
func (*Watcher) Advance(int64) {}

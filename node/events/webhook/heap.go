package webhook

// heapItem is an element of a dueHeap.
type heapItem[T any] interface {
	before(T) bool
	setIndex(i int) // called with the item's new position, or -1 once it is removed
}

// dueHeap is a heap whose top element is due first. It implements heap.Interface.
type dueHeap[T heapItem[T]] []T

func (h dueHeap[T]) Len() int           { return len(h) }
func (h dueHeap[T]) Less(i, j int) bool { return h[i].before(h[j]) }
func (h dueHeap[T]) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].setIndex(i)
	h[j].setIndex(j)
}

// Push implements heap.Interface.
func (h *dueHeap[T]) Push(x any) {
	e := x.(T)
	e.setIndex(len(*h))
	*h = append(*h, e)
}

// Pop implements heap.Interface.
func (h *dueHeap[T]) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	clear((*h)[last:])
	*h = (*h)[:last]
	e.setIndex(-1)
	return e
}

package history

import (
	"cmp"
	"container/heap"
	"iter"
	"slices"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/session/internal/receive"
)

// limit limits the messages of one chunk that become events, which are in memory together.
type limit struct{ messages, bytes int }

// maxImported limits the messages of a full import.
const maxImported = 250_000

var (
	recentLimit = limit{maxOldMessages, 16 << 20}
	fullLimit   = limit{50_000, 64 << 20} // phones put about 5,000 messages into a chunk
)

// oldMessage is an entry of a messageHeap.
type oldMessage struct {
	receive.Packed
	order int
}

// compare orders messages oldest first. Phones list the latest first, which orders those of the same second.
func (m oldMessage) compare(other oldMessage) int {
	return cmp.Or(m.Info.Timestamp.Compare(other.Info.Timestamp), cmp.Compare(other.order, m.order))
}

// messageHeap keeps the latest messages, with the oldest of them on top.
type messageHeap struct {
	all     []oldMessage
	limit   limit
	added   int // including those that were left out
	bytes   int
	cutoffs cutoffs
}

func (h *messageHeap) add(m *events.Message) {
	h.added++
	if h.cutoffs.excludes(&m.Info) {
		return
	}

	packed := receive.Pack(m)
	h.bytes += len(packed.Encoded)
	heap.Push(h, oldMessage{packed, h.added})

	for len(h.all) > h.limit.messages || h.bytes > h.limit.bytes {
		dropped := heap.Pop(h).(oldMessage)
		h.bytes -= len(dropped.Encoded)
		h.cutoffs.add(dropped.Info)
	}
}

// oldestFirst decodes the messages one at a time. The caller must not collect them, and its changes to them aren't kept.
func (h *messageHeap) oldestFirst() iter.Seq[*events.Message] {
	return func(yield func(*events.Message) bool) {
		for _, m := range h.sorted() {
			if !yield(m.Unpack()) {
				return
			}
		}
	}
}

// sorted sorts the entries in place, oldest first, and returns them.
func (h *messageHeap) sorted() []oldMessage {
	slices.SortFunc(h.all, oldMessage.compare)
	return h.all
}

func (h *messageHeap) Len() int { return len(h.all) }

func (h *messageHeap) Less(i, j int) bool { return h.all[i].compare(h.all[j]) < 0 }

func (h *messageHeap) Swap(i, j int) { h.all[i], h.all[j] = h.all[j], h.all[i] }

func (h *messageHeap) Push(m any) { h.all = append(h.all, m.(oldMessage)) }

func (h *messageHeap) Pop() any {
	last := h.all[len(h.all)-1]
	h.all = slices.Delete(h.all, len(h.all)-1, len(h.all)) // also clears the entry
	return last
}

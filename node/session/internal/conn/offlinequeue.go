package conn

import (
	"sync"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
)

// maxQueuePause is how long the offline queue may stand still before its end counts as lost. One stanza can stall it for the 75 s that
// whatsmeow waits for the response to a query.
const maxQueuePause = 90 * time.Second

// OfflineQueue follows the delivery of what WhatsApp has queued while the account was offline. The stanzas arrive at once, and a busy
// node may need minutes for them, so their acknowledgments count as progress too. Live stanzas never do.
//
// It outlasts a lost connection, because the next one delivers the rest. The zero value is ready for concurrent use.
type OfflineQueue struct {
	mu      sync.Mutex     // guards the fields below
	pending map[string]int // the unacknowledged stanzas, counted by ID; nil unless a queue has begun
	movedAt time.Time
}

// IsCatchingUp reports whether the queue has begun, and has neither ended nor stalled.
func (q *OfflineQueue) IsCatchingUp() bool {
	q.mu.Lock()
	defer q.mu.Unlock()

	return q.pending != nil && time.Since(q.movedAt) < maxQueuePause
}

// Received takes note of a stanza that has arrived, and waits for its handler.
func (q *OfflineQueue) Received(n *waBinary.Node) {
	q.mu.Lock()
	defer q.mu.Unlock()

	if _, isPreview := n.GetOptionalChildByTag("offline_preview"); isPreview && n.Tag == "ib" {
		q.pending = make(map[string]int)
		q.movedAt = time.Now()
	}
	if id, _ := n.Attrs["id"].(string); q.pending != nil && n.Attrs["offline"] != nil {
		q.pending[id]++
		q.movedAt = time.Now()
	}
}

// Sent takes note of an outgoing stanza. One with the ID of a queued stanza acknowledges that.
func (q *OfflineQueue) Sent(n *waBinary.Node) {
	q.mu.Lock()
	defer q.mu.Unlock()

	id, _ := n.Attrs["id"].(string)
	if q.pending[id] == 0 || n.Tag != "ack" && n.Tag != "receipt" {
		return
	}

	q.movedAt = time.Now()
	if q.pending[id]--; q.pending[id] == 0 {
		delete(q.pending, id)
	}
}

// End records that the queue's end marker, and thus everything before it, has been handled.
func (q *OfflineQueue) End() {
	q.mu.Lock()
	defer q.mu.Unlock()

	q.pending = nil
}

package keys

import (
	"bytes"
	"context"
	"sync"
	"time"
)

const (
	// lookupInterval is the minimum time between two reads of the store, however many requests ask for one.
	lookupInterval = 50 * time.Millisecond
	// lookupTimeout is how long a request waits for a read.
	lookupTimeout = time.Second
)

// lookups lets requests wait for the next read of the store before they are rejected: their key may have just been created, rotated or
// widened at another node.
type lookups struct {
	requested chan struct{} // capacity 1: a read is requested

	mu   sync.Mutex    // guards next
	next chan struct{} // closed when the next read has ended; nil: no read will follow
}

// begin marks the start of a read. The caller calls done when the read is complete.
func (l *lookups) begin() (done func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	current := l.next
	l.next = make(chan struct{})
	return func() {
		if current != nil {
			close(current)
		}
	}
}

// end marks that no further read will follow.
func (l *lookups) end() {
	l.mu.Lock()
	defer l.mu.Unlock()
	close(l.next)
	l.next = nil
}

// Lookup waits for the next read of the store and checks the key again. It returns nil if the key is still unknown.
func (f *File) Lookup(ctx context.Context, key []byte) *Grant {
	if !bytes.HasPrefix(key, []byte(prefix)) {
		return nil
	}
	f.lookups.await(ctx)
	return f.Check(key)
}

// await requests a read, and waits up to lookupTimeout for its end.
func (l *lookups) await(ctx context.Context) {
	l.mu.Lock()
	next := l.next
	l.mu.Unlock()
	if next == nil {
		return
	}

	select {
	case l.requested <- struct{}{}:
	default: // a read is already requested
	}
	limit := time.NewTimer(lookupTimeout)
	defer limit.Stop()
	select {
	case <-next:
	case <-limit.C:
	case <-ctx.Done():
	}
}

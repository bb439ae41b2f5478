package media

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	maxCachedPreviews = 1000             // per node; a page and its picture take about 10 KB at most
	previewTTL        = 10 * time.Minute // covers a mailing, and lets an edited page show soon
	previewFailureTTL = 2 * time.Minute
	// minPreviewAttempt is how long an attempt must have run before its interruption counts as the server's failure.
	minPreviewAttempt = 2 * time.Second
)

// previewKey identifies an account's page or picture by the hash of its URL or content.
type previewKey struct {
	cliente ownership.Cliente
	sum     [32]byte
}

// previewCache remembers pages or pictures, so that a link that is sent to many people is fetched once. Unlike uploadCache, it also
// remembers failures, so that a dead link doesn't delay every message.
type previewCache[V any] struct {
	mu      sync.Mutex // guards entries and their expires
	entries *simplelru.LRU[previewKey, *previewEntry[V]]
}

type previewEntry[V any] struct {
	finished chan struct{} // closed once the fields below are set
	value    V
	err      error
	expires  time.Time // zero while the entry is being loaded
}

func newPreviewCache[V any]() *previewCache[V] {
	entries, err := simplelru.NewLRU[previewKey, *previewEntry[V]](maxCachedPreviews, nil)
	if err != nil { // only for a size that isn't positive
		panic(err)
	}
	return &previewCache[V]{entries: entries}
}

// do returns a cached result, waits for one in flight, or else calls load, which must return when ctx ends.
func (c *previewCache[V]) do(ctx context.Context, key previewKey, load func() (V, error)) (none V, err error) {
	for {
		entry, isNew := c.claim(key)
		if isNew {
			c.fill(ctx, entry, load)
			return entry.value, entry.err
		}
		if !entry.wait(ctx) {
			return none, ctx.Err()
		}
		if time.Now().Before(entry.expires) {
			return entry.value, entry.err
		}
	}
}

func (c *previewCache[V]) claim(key previewKey) (entry *previewEntry[V], isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if entry, ok := c.entries.Get(key); ok && (entry.expires.IsZero() || time.Now().Before(entry.expires)) {
		return entry, false
	}
	entry = &previewEntry[V]{finished: make(chan struct{})}
	c.entries.Add(key, entry)
	return entry, true
}

func (c *previewCache[V]) fill(ctx context.Context, entry *previewEntry[V], load func() (V, error)) {
	start, ttl := time.Now(), time.Duration(0)
	defer func() { // also if load panics
		c.mu.Lock()
		defer c.mu.Unlock()
		entry.expires = time.Now().Add(ttl)
		close(entry.finished)
	}()
	switch entry.value, entry.err = load(); {
	case entry.err == nil:
		ttl = previewTTL
	case errors.Is(entry.err, account.ErrMediaBusy), ctx.Err() != nil && time.Since(start) < minPreviewAttempt:
		// The link is not at fault, so the next message tries again.
	default:
		ttl = previewFailureTTL
	}
}

// wait waits until the entry is finished, and reports whether it is. A finished entry is available even after ctx has ended.
func (e *previewEntry[V]) wait(ctx context.Context) bool {
	select {
	case <-e.finished:
		return true
	default:
	}
	select {
	case <-e.finished:
		return true
	case <-ctx.Done():
		return false
	}
}

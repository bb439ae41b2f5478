package database

import (
	"maps"
	"sync"
)

// Cache holds values that are known to be stored, which saves writing or reading them again. That is safe because only
// the owner writes an account's data. A Cache must be cleared after a rollback. When it is full, a new entry replaces a random one.
// Entries expire when they are no longer used: see cache_expiry.go.
type Cache[K, V comparable] struct {
	// KeepUnused turns expiry off. It must be set before the first use.
	KeepUnused bool

	mu             sync.Mutex // guards the fields below; never held during a statement
	values         map[K]cacheEntry[V]
	generation     int // incremented by every deletion
	sweepScheduled bool
}

type cacheEntry[V any] struct {
	value V
	used  bool // read or written since the last sweep
}

// cacheSize is the maximum number of entries in one cache of one account. A group has up to 1,024 members with several
// devices each, and a message to it needs the identity of every device.
const cacheSize = 4096

// Get returns the value under key, if there is one.
func (c *Cache[K, V]) Get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	entry, ok := c.values[key]
	if ok && !entry.used {
		entry.used = true
		c.values[key] = entry
	}
	return entry.value, ok
}

// Contains reports whether the cache has this value under key.
func (c *Cache[K, V]) Contains(key K, value V) bool {
	v, ok := c.Get(key)
	return ok && v == value
}

// Put caches a value that was just stored.
func (c *Cache[K, V]) Put(key K, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.set(key, value)
}

// PutIfCurrent caches the result of a query that started in the given generation. If the key has got a value since, or any was deleted,
// the result may be outdated, and PutIfCurrent drops it.
func (c *Cache[K, V]) PutIfCurrent(generation int, key K, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, exists := c.values[key]; !exists && c.generation == generation {
		c.set(key, value)
	}
}

// set stores a value. The caller holds mu.
func (c *Cache[K, V]) set(key K, value V) {
	if c.values == nil {
		c.values = make(map[K]cacheEntry[V])
	}

	if _, exists := c.values[key]; !exists && len(c.values) >= cacheSize {
		for evicted := range c.values {
			delete(c.values, evicted)
			break
		}
	}
	c.values[key] = cacheEntry[V]{value: value, used: true}
	c.scheduleSweep()
}

// Generation returns the current generation.
func (c *Cache[K, V]) Generation() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.generation
}

// Delete removes the values under some keys, and starts a new generation.
func (c *Cache[K, V]) Delete(keys ...K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, key := range keys {
		delete(c.values, key)
	}
	c.generation++
}

// DeleteFunc is like Delete, for the entries that match.
func (c *Cache[K, V]) DeleteFunc(match func(K, V) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.values, func(key K, entry cacheEntry[V]) bool { return match(key, entry.value) })
	c.generation++
}

// Clear empties the cache and starts a new generation.
func (c *Cache[K, V]) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.values = nil
	c.generation++
}

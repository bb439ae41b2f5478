package database

import "sync"

// Cache holds values that are known to be stored, which saves writing or reading them again. That is safe because only
// the owner writes an account's data. A Cache must be cleared after a rollback. When full, it starts over empty.
type Cache[K, V comparable] struct {
	mu         sync.Mutex // guards the fields below; never held during a statement
	values     map[K]V
	generation int // incremented by Clear
}

// cacheSize is the maximum number of entries in one cache of one account. A group has up to 1,024 members with several
// devices each, and a message to it needs the identity of every device.
const cacheSize = 4096

// Get returns the value under key, if there is one.
func (c *Cache[K, V]) Get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	v, ok := c.values[key]
	return v, ok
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

// PutIfCurrent caches the result of a query that started in the given generation. If the cache was cleared since, the result
// may be outdated, and PutIfCurrent drops it.
func (c *Cache[K, V]) PutIfCurrent(generation int, key K, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.generation == generation {
		c.set(key, value)
	}
}

// set stores a value. The caller holds mu.
func (c *Cache[K, V]) set(key K, value V) {
	if c.values == nil || len(c.values) >= cacheSize {
		c.values = make(map[K]V)
	}
	c.values[key] = value
}

// Generation returns the current generation.
func (c *Cache[K, V]) Generation() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.generation
}

// Clear empties the cache and starts a new generation.
func (c *Cache[K, V]) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.values)
	c.generation++
}

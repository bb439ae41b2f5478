package database

import (
	"time"
	"weak"
)

// Few accounts are ever silent: statuses, receipts and an occasional message keep arriving. So each entry expires on its own. An
// account that hears from ten people keeps their entries, and releases those of the thousands in its address book and its groups.

// sweepInterval is the time between two sweeps of a cache. An entry expires one to two intervals after its last use. That outlasts the
// pauses of a conversation. It also outlasts any query, so a sweep needn't start a new generation.
const sweepInterval = 30 * time.Minute

// scheduleSweep schedules the next sweep, unless there is one or nothing can expire. The caller holds mu.
func (c *Cache[K, V]) scheduleSweep() {
	if c.sweepScheduled || c.KeepUnused || len(c.values) == 0 {
		return
	}
	c.sweepScheduled = true

	ref := weak.Make(c) // the timer must not keep an account in memory after its session has ended
	time.AfterFunc(sweepInterval, func() {
		if cache := ref.Value(); cache != nil {
			cache.sweep()
		}
	})
}

// sweep drops the entries that weren't used since the last sweep. It copies the others, because a map never shrinks.
func (c *Cache[K, V]) sweep() {
	c.mu.Lock()
	defer c.mu.Unlock()

	kept := make(map[K]cacheEntry[V])
	for key, entry := range c.values {
		if entry.used {
			kept[key] = cacheEntry[V]{value: entry.value}
		}
	}
	c.values = kept

	c.sweepScheduled = false
	c.scheduleSweep()
}

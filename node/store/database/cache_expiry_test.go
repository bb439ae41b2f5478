package database

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	"session-manager/node/lib/bubble"
)

// passSweeps advances the fake clock by n sweep intervals.
func passSweeps(n time.Duration) {
	time.Sleep(n * sweepInterval)
	synctest.Wait()
}

func TestCacheKeepsOnlyEntriesInUse(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var c Cache[string, int]
		c.Put("used", 1)
		c.Put("unused", 2)

		for range 2 {
			passSweeps(1)
			if !c.Contains("used", 1) {
				t.Fatal("an entry in use has expired")
			}
		}
		if c.Contains("unused", 2) {
			t.Error("an unused entry is still cached")
		}
	})
}

func TestCacheSweepsOnlyWhileItHasEntries(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var c Cache[int, bool]
		for key := range 2 {
			c.Put(key, true)
			passSweeps(2)
			if c.Contains(key, true) || c.sweepScheduled {
				t.Fatalf("round %d: got %d entries, sweep scheduled: %t", key, len(c.values), c.sweepScheduled)
			}
		}
	})
}

func TestSweepTimerDoesNotKeepACacheInMemory(t *testing.T) {
	c := new(Cache[int, bool])
	c.Put(1, true)
	ref := weak.Make(c)

	runtime.GC()
	if ref.Value() != nil {
		t.Error("the cache is still in memory")
	}
}

package database

import "testing"

func TestFullCacheDropsOneEntry(t *testing.T) {
	var c Cache[int, bool]
	for key := range cacheSize + 1 {
		c.Put(key, true)
	}

	if len(c.values) != cacheSize || !c.Contains(cacheSize, true) {
		t.Errorf("got %d entries, want %d with the newest", len(c.values), cacheSize)
	}
}

func TestCacheDropsAReadThatAWriteHasOvertaken(t *testing.T) {
	for name, write := range map[string]func(*Cache[string, string]){
		"Put":        func(c *Cache[string, string]) { c.Put("key", "new") },
		"Delete":     func(c *Cache[string, string]) { c.Delete("key") },
		"DeleteFunc": func(c *Cache[string, string]) { c.DeleteFunc(func(key, _ string) bool { return key == "key" }) },
		"Clear":      (*Cache[string, string]).Clear,
	} {
		var c Cache[string, string]
		generation := c.Generation()
		write(&c)

		c.PutIfCurrent(generation, "key", "old")
		if c.Contains("key", "old") {
			t.Errorf("after %s, the cache has the outdated value", name)
		}
	}
}

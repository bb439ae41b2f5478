package store_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// TestKeysVersionChangesWithTheKeys checks that adding one key and deleting another changes the version, even if the
// nodes' clocks disagree.
func TestKeysVersionChangesWithTheKeys(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		now := time.Now()
		for name, created := range map[string]time.Time{"ahead": now.Add(time.Hour), "old": now.Add(-time.Hour)} {
			if err := s.Keys.PutKey(ctx, account.Key{Name: name, Grants: name, Created: created}); err != nil {
				t.Fatal(err)
			}
		}
		before, err := s.Keys.KeysVersion(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Keys.PutKey(ctx, account.Key{Name: "new", Grants: "new", Created: now}); err != nil {
			t.Fatal(err)
		}
		if deleted, err := s.Keys.DeleteKey(ctx, "old"); deleted.Name == "" || err != nil {
			t.Fatal(deleted, err)
		}
		if after, err := s.Keys.KeysVersion(ctx); err != nil || after == before {
			t.Errorf("after adding and deleting a key, the version is still %v, %v", after, err)
		}
	})
}

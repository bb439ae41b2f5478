package store

import (
	"testing"
	"time"

	"session-manager/node/account"
)

// TestKeysMark checks that every change of the keys changes the mark, even if the clocks of the nodes disagree.
func TestKeysMark(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		now := time.Now()
		for name, made := range map[string]time.Time{"ahead": now.Add(time.Hour), "old": now.Add(-time.Hour)} {
			if err := s.Keys.PutKey(ctx, account.Key{Name: name, Grants: name, Created: made}); err != nil {
				t.Fatal(err)
			}
		}
		before, err := s.Keys.KeysMark(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Keys.PutKey(ctx, account.Key{Name: "new", Grants: "new", Created: now}); err != nil {
			t.Fatal(err)
		}
		if known, err := s.Keys.DeleteKey(ctx, "old"); !known || err != nil {
			t.Fatal(known, err)
		}
		if after, err := s.Keys.KeysMark(ctx); err != nil || after == before {
			t.Errorf("one key more and one less: %v, %v", after, err)
		}
	})
}

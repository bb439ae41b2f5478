package webhook

import (
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
)

// A change takes effect without delay, at the node that made it and at others. A flood of changes costs few reads.
func TestRegistryFollowsChanges(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		store := newFakeStore()
		var registries [2]*Registry
		var known, reads [2]atomic.Int64
		for i := range registries {
			registries[i] = NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler))
			go registries[i].follow(t.Context(), func(all []account.Webhook) {
				known[i].Store(int64(len(all)))
				reads[i].Add(1)
			})
		}
		made := int64(0)
		put := func() {
			made++
			if err := registries[0].Put(t.Context(), account.Webhook{ID: fmt.Sprint(made)}, account.From{}); err != nil {
				t.Fatal(err)
			}
		}
		expectAll := func() {
			t.Helper()
			synctest.Wait()
			if here, there := known[0].Load(), known[1].Load(); here != made || there != made {
				t.Fatalf("the nodes know %d and %d webhooks of %d", here, there, made)
			}
		}
		for range 3 {
			put()
			expectAll()
		}

		for range 1000 {
			time.Sleep(time.Millisecond)
			put()
		}
		time.Sleep(3 * readInterval)
		expectAll()
		if here, there := reads[0].Load(), reads[1].Load(); max(here, there) > 20 {
			t.Errorf("the nodes have read the store %d and %d times", here, there)
		}
	})
}

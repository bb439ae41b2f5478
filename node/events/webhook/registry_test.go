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
			go registries[i].watch(t.Context(), func(all []account.Webhook) {
				known[i].Store(int64(len(all)))
				reads[i].Add(1)
			})
		}
		created := int64(0)
		put := func() {
			created++
			if err := registries[0].Put(t.Context(), account.Webhook{ID: fmt.Sprint(created)}, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		expectAll := func() {
			t.Helper()
			synctest.Wait()
			if local, remote := known[0].Load(), known[1].Load(); local != created || remote != created {
				t.Fatalf("the nodes have %d and %d webhooks, want %d", local, remote, created)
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
		if local, remote := reads[0].Load(), reads[1].Load(); max(local, remote) > 20 {
			t.Errorf("the nodes read the store %d and %d times, want at most 20", local, remote)
		}
	})
}

package media

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
)

func TestPreviewResultsAreRememberedUnlessTheLinkIsNotAtFault(t *testing.T) {
	hang := func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
	for name, row := range map[string]struct {
		load    func(context.Context) error
		timeout time.Duration
		ttl     time.Duration
	}{
		"success":          {func(context.Context) error { return nil }, previewTimeout, previewTTL},
		"failure":          {func(context.Context) error { return errors.New("404") }, previewTimeout, previewFailureTTL},
		"silent server":    {hang, previewTimeout, previewFailureTTL},
		"caller in a rush": {hang, time.Second, 0},
		"busy node":        {func(context.Context) error { return account.ErrMediaBusy }, previewTimeout, 0},
	} {
		bubble.Test(t, func(t *testing.T) {
			cache := newPreviewCache[int]()
			loads := func() (loaded bool) {
				ctx, cancel := context.WithTimeout(t.Context(), row.timeout)
				defer cancel()
				_, _ = cache.do(ctx, previewKey{}, func() (int, error) { loaded = true; return 0, row.load(ctx) })
				return loaded
			}
			loads()
			if row.ttl > 0 {
				if time.Sleep(row.ttl - time.Second); loads() {
					t.Errorf("%s: loaded again within %v", name, row.ttl)
				}
				time.Sleep(time.Second)
			}
			if !loads() {
				t.Errorf("%s: still remembered after %v", name, row.ttl)
			}
		})
	}
}

func TestWaitersShareOneLoadWhenTheFirstCallerLeaves(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		cache, loads := newPreviewCache[int](), 0
		first, leave := context.WithCancel(t.Context())
		var callers sync.WaitGroup
		callers.Go(func() {
			_, _ = cache.do(first, previewKey{}, func() (int, error) { <-first.Done(); return 0, first.Err() })
		})
		synctest.Wait()
		for range 3 {
			callers.Go(func() {
				got, err := cache.do(t.Context(), previewKey{}, func() (int, error) { loads++; time.Sleep(time.Second); return loads, nil })
				if got != 1 || err != nil {
					t.Errorf("got the result of load %d, %v", got, err)
				}
			})
		}
		synctest.Wait()
		leave()
		callers.Wait()
	})
}

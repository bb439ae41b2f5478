package etcd

import (
	"context"
	"errors"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// A view that has fallen behind by more than 1,000 revisions misses none of them. etcd sends them in batches of 1,000,
// each with its current revision in the header.
func TestViewCatchesUp(t *testing.T) {
	onEachBackend(t, func(t *testing.T, connect func() *Client) {
		c := connect()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
		defer cancel()
		v, err := newView(ctx, c)
		if err != nil {
			t.Fatal(err)
		}
		defer v.events.close()
		lease := grant(t, c)
		const n = 1500
		var all errgroup.Group
		all.SetLimit(20)
		for i := range n { // one revision each
			all.Go(func() error {
				_, err := c.CreateOwner(ctx, ownership.Cliente(i+1), lease, me)
				for errors.Is(err, ownership.ErrUnknownOutcome) && ctx.Err() == nil { // timed out on a busy machine
					_, err = c.CreateOwner(ctx, ownership.Cliente(i+1), lease, me)
				}
				return err
			})
		}
		if err := all.Wait(); err != nil {
			t.Fatal(err)
		}
		if _, err := c.kv.Delete(ctx, c.ownerKey(1)); err != nil {
			t.Fatal(err)
		}
		if _, err := c.kv.Delete(ctx, c.ownerKey(ownership.Cliente(n))); err != nil {
			t.Fatal(err)
		}
		last, err := c.kv.Get(ctx, c.ownerKey(2), clientv3.WithLimit(1))
		if err != nil {
			t.Fatal(err)
		}
		v.mu.Lock()
		v.confirmed = time.Now() // otherwise the watch has less time to start
		v.mu.Unlock()
		watching, stop := context.WithCancel(ctx)
		ended := make(chan error, 1)
		go func() { ended <- v.watch(watching) }()
		testwait.Eventually(t, "the view to catch up", func() bool { return v.Revision() >= last.Header.Revision })
		if got := ownerCount(v); got != n-2 {
			t.Errorf("%d owners, want %d", got, n-2)
		}
		stop()
		<-ended
	})
}

package fence_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/fence"
	"session-manager/node/store/storetest"
)

func TestRule3bFenceOnlyGrows(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		a, b, ctx := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2"), storetest.Context(t)
		token := func(g, r int64) ownership.Token { return ownership.Token{Generation: g, Revision: r} }
		for _, step := range []struct {
			store *store.Store
			token ownership.Token
			err   error
		}{
			{a, token(1, 10), nil},
			{a, token(1, 10), nil},                 // repeated, as after a lost reply
			{b, token(1, 10), ownership.ErrFenced}, // another process cannot have the same token
			{b, token(1, 9), ownership.ErrFenced},
			{b, token(1, 11), nil},
			{a, token(1, 10), ownership.ErrFenced},
			{a, token(2, 1), nil}, // revisions start over in a new generation
			{b, token(1, 99), ownership.ErrFenced},
		} {
			if _, _, err := step.store.Fences.Raise(ctx, 5, step.token, nil); !errors.Is(err, step.err) {
				t.Errorf("%s raises to %s: %v, want %v", step.store.DB.Process.Node, step.token, err, step.err)
			}
		}
		if ok, err := a.Fences.Settle(ctx, 5, token(2, 1), false, time.Hour); !ok || err != nil {
			t.Errorf("settle: %v, %v", ok, err)
		}
		if _, _, err := b.Fences.Raise(ctx, 5, token(2, 2), nil); err != nil { // this owner never runs
			t.Error(err)
		}
		former, _, err := a.Fences.Raise(ctx, 5, token(2, 3), nil)
		if want := (fence.Fence{Token: token(2, 1), Process: a.DB.Process}); err != nil || former != want {
			t.Errorf("the former fence is %+v (%v), want %+v", former, err, want)
		}
		if known, err := a.Accounts.Exists(ctx, 5); err != nil || !known {
			t.Errorf("known: %v, %v", known, err)
		}
		if known, _ := a.Accounts.Exists(ctx, 6); known {
			t.Error("account 6 is known, but never existed")
		}
	})
}

// TestRaiseSettlesOnlyEndedOwners checks that a raise settles only owners that are known to have ended.
func TestRaiseSettlesOnlyEndedOwners(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		a, b, ctx := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2"), storetest.Context(t)
		for _, step := range []struct {
			store    *store.Store
			revision int64
			ended    []string
			former   fence.Fence
			settled  bool
		}{
			{a, 10, []string{"x"}, fence.Fence{}, false}, // "" stands for "no former owner", and must be listed too
			{a, 11, []string{"x", ""}, fence.Fence{}, true},
			{a, 11, nil, fence.Fence{}, true}, // repeated
			{b, 12, []string{"", b.DB.Process.Incarnation}, fence.Fence{Token: token(11), Process: a.DB.Process}, false},
			{b, 13, []string{"", b.DB.Process.Incarnation}, fence.Fence{Token: token(11), Process: a.DB.Process}, false}, // b's 12 never ran
			{b, 14, []string{a.DB.Process.Incarnation}, fence.Fence{Token: token(11), Process: a.DB.Process}, true},
			{a, 15, nil, fence.Fence{Token: token(14), Process: b.DB.Process}, false},
		} {
			former, settled, err := step.store.Fences.Raise(ctx, 5, ownership.Token{Generation: 1, Revision: step.revision}, step.ended)
			if err != nil || former != step.former || settled != step.settled {
				t.Errorf("raise to %d: former %+v, settled %v, %v", step.revision, former, settled, err)
			}
		}
	})
}

// TestRaiseFencesConcurrentWriters checks that concurrent writers cannot commit under an older token once a raise has returned.
func TestRaiseFencesConcurrentWriters(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		old, next := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2")
		for round := range storetest.Volume(4, 10) {
			c := ownership.Cliente(100 + round)
			_, device, hold := storetest.PairedAccount(t, old, c, 10, "54911"+c.String())
			late, stop := storetest.Stores(device), make(chan struct{})
			var writers sync.WaitGroup
			for range 4 {
				writers.Go(func() {
					for {
						select {
						case <-stop:
							return
						default:
						}
						if err := late.PutSession(context.Background(), "them:1", []byte("old")); err != nil {
							return
						}
					}
				})
			}
			if _, _, err := next.Fences.Raise(storetest.Context(t), c, ownership.Token{Generation: 1, Revision: 20}, nil); err != nil {
				t.Fatal(err)
			}
			b, _ := storetest.AcquireWithoutRaise(next, c, 20)
			device, err := b.Container.Device(storetest.Context(t))
			if err != nil {
				t.Fatal(err)
			}
			if err := device.Sessions.PutSession(storetest.Context(t), "them:1", []byte("new")); err != nil {
				t.Fatal(err)
			}
			writers.Wait() // each stops at its first fenced write
			close(stop)
			if got, err := device.Sessions.GetSession(storetest.Context(t), "them:1"); err != nil || string(got) != "new" {
				t.Fatalf("round %d: the stored ratchet is %q (%v)", round, got, err)
			}
			if !errors.Is(context.Cause(hold.Context()), ownership.ErrFenced) {
				t.Error("the old owner's hold did not end with ErrFenced")
			}
		}
	})
}

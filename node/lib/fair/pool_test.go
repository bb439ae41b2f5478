package fair

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"session-manager/node/lib/bubble"
)

// fill takes single units for h until the pool refuses, and returns their number.
func fill(p *Pool, h Holder) (n int64) {
	for p.TryAcquire(h, 1) {
		n++
	}
	return n
}

func TestOneHolderGetsThreeQuarters(t *testing.T) {
	for h, want := range map[Holder]int64{{Account: 1}: 24, {Key: "a"}: 24, {Key: "a", Account: 1}: 24, {}: 32} {
		if got := fill(NewPool(32), h); got != want {
			t.Errorf("%+v got %d of 32 units, want %d", h, got, want)
		}
	}
}

func TestAccountsOfOneKeyHaveOneShare(t *testing.T) {
	p := NewPool(32)
	for account := range int64(100) {
		fill(p, Holder{Key: "a", Account: account + 1})
	}
	if p.InUse() != 24 {
		t.Errorf("one key holds %d of 32 units, want 24", p.InUse())
	}
}

func TestKeysOfOneAccountHaveOneShare(t *testing.T) {
	p := NewPool(32)
	if got := fill(p, Holder{Key: "a", Account: 1}) + fill(p, Holder{Key: "b", Account: 1}); got != 24 {
		t.Errorf("one account holds %d of 32 units, want 24", got)
	}
}

func TestLastEighthIsForThoseWhoHoldNothing(t *testing.T) {
	p := NewPool(32)
	var got []int64
	for account := range int64(7) {
		got = append(got, fill(p, Holder{Account: account + 1}))
	}
	if want := []int64{24, 4, 1, 1, 1, 1, 0}; !slices.Equal(got, want) {
		t.Errorf("the accounts got %v units, want %v", got, want)
	}
}

func TestFirstReservationMayTakeTheWholePool(t *testing.T) {
	p, h := NewPool(32), Holder{Account: 1}
	if err := p.Acquire(t.Context(), h, 33); !errors.Is(err, ErrTooLarge) {
		t.Errorf("got %v for more than the pool has", err)
	}
	if err := p.Acquire(t.Context(), h, 32); err != nil {
		t.Error(err)
	}
}

func TestWaiterThatHoldsLeastGoesFirst(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p := NewPool(32)
		p.TryAcquire(Holder{Account: 1}, 2)
		p.TryAcquire(Holder{Account: 2}, 1)
		p.TryAcquire(Holder{}, 29)
		served := make(chan int64, 4)
		for account := range int64(4) {
			go func() {
				if err := p.Acquire(t.Context(), Holder{Account: account + 1}, 1); err == nil {
					served <- account + 1
				}
			}()
			synctest.Wait()
		}
		var order []int64
		for range 29 {
			p.Release(Holder{}, 1)
			synctest.Wait()
			if len(served) > 0 {
				order = append(order, <-served)
			}
		}
		if want := []int64{3, 4, 2, 1}; !slices.Equal(order, want) {
			t.Errorf("the accounts were served in the order %v, want %v", order, want)
		}
	})
}

func TestCanceledWaiterMakesWayForTheNext(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, h := NewPool(32), Holder{Account: 1}
		p.TryAcquire(h, 20)
		ctx, cancel := context.WithCancel(t.Context())
		var large, small error
		var calls sync.WaitGroup
		calls.Go(func() { large = p.Acquire(ctx, h, 10) })
		synctest.Wait()
		calls.Go(func() { small = p.Acquire(t.Context(), h, 1) })
		synctest.Wait()
		if p.InUse() != 20 {
			t.Error("a small reservation overtook an earlier one of the same holder")
		}
		cancel()
		calls.Wait()
		if !errors.Is(large, context.Canceled) || small != nil || p.InUse() != 21 {
			t.Errorf("got %v and %v with %d units in use, want a cancellation, a success and 21", large, small, p.InUse())
		}
	})
}

func TestNothingLeaksWhenCancellationsRaceWithReleases(t *testing.T) {
	p := NewPool(4)
	var workers sync.WaitGroup
	for i := range int64(16) {
		workers.Go(func() {
			h := Holder{Key: "key", Account: i%4 + 1}
			for range 200 {
				ctx, cancel := context.WithCancel(t.Context())
				go cancel()
				if p.Acquire(ctx, h, 1) == nil {
					<-ctx.Done()
					p.Release(h, 1)
				}
			}
		})
	}
	workers.Wait()
	if p.InUse() != 0 || len(p.byKey)+len(p.byAccount)+len(p.waiting)+len(p.line)+len(p.members) != 0 {
		t.Errorf("the idle pool has %d units in use, holders %v %v and waiters %v", p.InUse(), p.byKey, p.byAccount, p.waiting)
	}
}

// BenchmarkTenThousandWaitingAccounts measures how long a pool takes to serve each of them once.
func BenchmarkTenThousandWaitingAccounts(b *testing.B) {
	for name, key := range map[string]string{"without a key": "", "of one key": "a"} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				p := NewPool(64)
				p.TryAcquire(Holder{}, 64)
				waiters := make([]*waiter, 10_000)
				for i := range waiters {
					waiters[i] = &waiter{n: 1, granted: make(chan struct{})}
					p.enqueue(Holder{key, int64(i + 1)}, waiters[i])
				}
				p.Release(Holder{}, 64)
				for i, w := range waiters {
					<-w.granted
					p.Release(Holder{key, int64(i + 1)}, 1)
				}
			}
		})
	}
}

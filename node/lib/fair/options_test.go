package fair

import (
	"slices"
	"testing"
	"testing/synctest"

	"session-manager/node/lib/bubble"
)

func TestLimitsApplyBelowTheShare(t *testing.T) {
	p := NewPool(100).WithAccountLimit(8).WithKeyLimit(10)
	got := []int64{fill(p, Holder{"a", 1}), fill(p, Holder{"a", 2}), fill(p, Holder{Account: 3}), fill(p, Holder{})}
	if want := []int64{8, 2, 8, 82}; !slices.Equal(got, want) {
		t.Errorf("the holders got %v units, want %v", got, want)
	}
}

func TestAllowanceExceedsTheShareButNotThePool(t *testing.T) {
	p, h := NewPool(32), Holder{Account: 1}
	fill(p, h)
	got := []bool{p.TryAcquireUpTo(h, 4, 27), p.TryAcquireUpTo(h, 4, 28), p.TryAcquireUpTo(h, 5, 100)}
	if want := []bool{false, true, false}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestKeysTakeTurnsInAPoolWithoutReserve(t *testing.T) {
	if got := fill(NewPool(4).WithoutReserve(), Holder{Account: 1}); got != 4 {
		t.Errorf("one account got %d of 4 units", got)
	}
	bubble.Test(t, func(t *testing.T) {
		p := NewPool(1).WithoutReserve()
		p.TryAcquire(Holder{}, 1)
		served := make(chan Holder)
		for _, h := range []Holder{{"a", 1}, {"a", 2}, {"a", 3}, {"", 4}, {"", 4}, {"b", 5}} {
			go func() {
				if p.Acquire(t.Context(), h, 1) == nil {
					served <- h
				}
			}()
			synctest.Wait()
		}
		var order []int64
		for h := (Holder{}); len(order) < 6; order = append(order, h.Account) {
			p.Release(h, 1)
			h = <-served
		}
		if want := []int64{1, 4, 5, 2, 4, 3}; !slices.Equal(order, want) {
			t.Errorf("the accounts were served in the order %v, want %v", order, want)
		}
	})
}

func TestBusyHolderDoesNotStarveALargeReservation(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		p, busy := NewPool(32), Holder{Account: 1}
		fill(p, busy)
		for range 100 {
			go func() { _ = p.Acquire(t.Context(), busy, 1) }()
		}
		served := make(chan error, 1)
		go func() { served <- p.Acquire(t.Context(), Holder{Account: 2}, 16) }()
		synctest.Wait()
		for range 8 {
			p.Release(busy, 1)
		}
		if synctest.Wait(); len(served) == 0 {
			t.Error("the large reservation is still waiting")
		}
	})
}

package conn

import (
	"context"
	"errors"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
)

func TestAttemptLeavesTimeForTheResponse(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for _, row := range []struct {
			left, want time.Duration
			starts     bool
		}{
			{time.Hour, 18750 * time.Millisecond, true},
			{4 * time.Second, 3500 * time.Millisecond, true},
			{2500 * time.Millisecond, 2 * time.Second, true},
			{2499 * time.Millisecond, 1999 * time.Millisecond, false},
		} {
			ctx, cancel := context.WithTimeout(t.Context(), row.left)
			limit, starts := AttemptDeadline(ctx)
			cancel()

			if got := time.Until(limit); got != row.want || starts != row.starts {
				t.Errorf("with %v left: got %v, %v; want %v, %v", row.left, got, starts, row.want, row.starts)
			}
		}
	})
}

func TestWaitForALockEndsWhenNoAttemptCouldFollow(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		c := &Conn{ctx: t.Context()}
		lock := make(chan struct{}, 1)
		lock <- struct{}{}

		deadline := time.Now().Add(time.Minute)
		ctx, cancel := context.WithDeadline(t.Context(), deadline)
		defer cancel()

		err := c.Acquire(ctx, lock)
		if left := time.Until(deadline); !errors.Is(err, account.ErrBusy) || left != MinAttempt+ResponseTime {
			t.Errorf("got %v with %v left, want ErrBusy with %v left", err, left, MinAttempt+ResponseTime)
		}
	})
}

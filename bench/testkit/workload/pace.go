package workload

import (
	"context"
	"time"

	"session-manager/bench/testkit"
)

// Pace calls do(0), do(1) and so on, once per interval, until ctx ends. Unlike a ticker, it catches up after a delay, so a stall of the
// machine doesn't lower the number of calls. It returns immediately if the interval isn't positive.
func Pace(ctx context.Context, interval time.Duration, do func(n int)) {
	if interval <= 0 {
		return
	}
	due := time.Now()
	for n := 0; ctx.Err() == nil; n++ {
		if due = due.Add(interval); testkit.Sleep(ctx, time.Until(due)) == nil {
			do(n)
		}
	}
}

// repeat calls do at least once, and again after each pause until ctx ends. It returns immediately if the pause isn't positive.
func repeat(ctx context.Context, pause time.Duration, do func()) {
	if pause <= 0 {
		return
	}
	for {
		do()
		if testkit.Sleep(ctx, pause) != nil {
			return
		}
	}
}

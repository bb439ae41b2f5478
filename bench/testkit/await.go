// Package testkit polls for conditions in code that has a context rather than a testing.T, such as benchmarks and
// helpers. Its subdirectories provide what tests and measurements run: clusters of real processes, Postgres, reserved
// ports, a certificate authority and more.
package testkit

import (
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	pollInterval = 25 * time.Millisecond
	// pollTimeout limits one poll. A node may hold a request while an account moves, and the next poll should get to
	// try another node.
	pollTimeout = 2 * time.Second
)

// Condition reports whether the awaited state is reached. If it isn't, seen describes the current state. An error ends
// the wait, unless it is the timeout of this one poll: on a busy machine, the next poll may be faster.
type Condition func(ctx context.Context) (done bool, seen string, err error)

// Await polls condition every 25 ms until it is done or fails. If ctx is done first, the error includes what and the
// last state seen.
func Await(ctx context.Context, what string, condition Condition) error {
	return AwaitEvery(ctx, pollInterval, what, condition)
}

// AwaitEvery is like Await, with the given interval between polls.
func AwaitEvery(ctx context.Context, interval time.Duration, what string, condition Condition) error {
	last := "nothing"
	for {
		pollCtx, cancel := context.WithTimeout(ctx, pollTimeout)
		done, seen, err := condition(pollCtx)
		if err != nil && pollCtx.Err() != nil && errors.Is(err, context.DeadlineExceeded) {
			done, seen, err = false, err.Error(), nil
		}
		cancel()
		if err != nil {
			return fmt.Errorf("%s: %w", what, err)
		}
		if done {
			return nil
		}
		if ctx.Err() == nil {
			last = seen
		}
		if Sleep(ctx, interval) != nil {
			return fmt.Errorf("%s: %w; last seen: %s", what, context.Cause(ctx), last)
		}
	}
}

// Sleep waits for d. If ctx is done first, it returns the cause.
func Sleep(ctx context.Context, d time.Duration) error {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-timer.C:
		return nil
	}
}

package testbed

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/testkit"
)

// AwaitRing waits until all nodes have all others on their ring.
func (a *Testbed) AwaitRing(ctx context.Context) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	for _, n := range a.Nodes() {
		for _, other := range a.Nodes() {
			if err := n.Client().WaitMember(ctx, other.Name(), true); err != nil {
				return err
			}
		}
	}
	return nil
}

// AwaitReady waits until so many sessions are READY, on all nodes together.
func (a *Testbed) AwaitReady(ctx context.Context, n int) error {
	return a.AwaitReadyAt(ctx, n, a.Callers...)
}

// AwaitReadyAt waits until this many sessions are READY on the given nodes together.
func (a *Testbed) AwaitReadyAt(ctx context.Context, n int, callers ...*Caller) error {
	return a.until(ctx, fmt.Sprintf("%d sessions READY", n), func() (bool, string, error) {
		sum := 0.0
		for _, c := range callers {
			v, err := c.Metric(`session_manager_sessions{state="READY"}`)
			if err != nil {
				return false, "", err
			}
			sum += v
		}
		return int(sum) == n, fmt.Sprint(sum), nil
	})
}

// PollInterval is between two looks at the product's metrics, which cost it a millisecond.
const PollInterval = 20 * time.Millisecond

// waitLimit bounds each wait: 10,000 logins take a minute and a half on a busy machine.
const waitLimit = 5 * time.Minute

// WithTimeout returns a context for one wait of a benchmark.
func WithTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, waitLimit, fmt.Errorf("waited %v", waitLimit))
}

// until polls until look says so. What it cannot see is an error at the end only.
func (a *Testbed) until(ctx context.Context, what string, look func() (done bool, seen string, err error)) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	err := testkit.AwaitEvery(ctx, PollInterval, what, func(context.Context) (bool, string, error) {
		done, seen, err := look()
		if err != nil {
			return false, err.Error(), nil
		}
		return done, seen, nil
	})
	if err != nil {
		return fmt.Errorf("%w\n%s", err, a.Tails())
	}
	return nil
}

// quietFor is how long the emulator books nothing before everything under way has arrived.
const quietFor = 100 * time.Millisecond

// AwaitQuiet waits until the emulator books nothing more.
func (a *Testbed) AwaitQuiet(ctx context.Context) error {
	last, since := int64(-1), time.Now()
	return a.until(ctx, "the emulator to be quiet", func() (bool, string, error) {
		s, err := a.Emulator.Stats(ctx)
		if s.LastEvent != last {
			last, since = s.LastEvent, time.Now()
		}
		return time.Since(since) >= quietFor, fmt.Sprintf("event %d", last), err
	})
}

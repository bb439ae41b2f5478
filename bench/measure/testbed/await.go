package testbed

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/testkit"
)

// AwaitRing waits until all nodes have all others on their ring.
func (tb *Testbed) AwaitRing(ctx context.Context) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	for _, n := range tb.Nodes() {
		for _, other := range tb.Nodes() {
			if err := n.Client().WaitMember(ctx, other.Name(), true); err != nil {
				return err
			}
		}
	}
	return nil
}

// AwaitReady waits until n sessions are READY across all nodes.
func (tb *Testbed) AwaitReady(ctx context.Context, n int) error {
	return tb.AwaitReadyAt(ctx, n, tb.Clients...)
}

// AwaitReadyAt waits until n sessions are READY across the given nodes.
func (tb *Testbed) AwaitReadyAt(ctx context.Context, n int, clients ...*Client) error {
	return tb.poll(ctx, fmt.Sprintf("waiting for %d accounts to be READY", n), func() (bool, string, error) {
		sum := 0.0
		for _, c := range clients {
			v, err := c.Metric(`session_manager_sessions{state="READY"}`)
			if err != nil {
				return false, "", err
			}
			sum += v
		}
		return int(sum) == n, fmt.Sprint(sum), nil
	})
}

// PollInterval is the time between two reads of the product's metrics, each of which costs it a millisecond.
const PollInterval = 20 * time.Millisecond

// waitTimeout limits each wait. 10,000 logins take 90 s on a busy machine.
const waitTimeout = 5 * time.Minute

// WithTimeout returns a context for one wait of a benchmark.
func WithTimeout(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(ctx, waitTimeout, fmt.Errorf("timed out after %v", waitTimeout))
}

// poll calls check until it reports done. Errors from check are retried, and reported only on timeout.
func (tb *Testbed) poll(ctx context.Context, what string, check func() (done bool, seen string, err error)) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	err := testkit.AwaitEvery(ctx, PollInterval, what, func(context.Context) (bool, string, error) {
		done, seen, err := check()
		if err != nil {
			return false, err.Error(), nil
		}
		return done, seen, nil
	})
	if err != nil {
		return fmt.Errorf("%w\n%s", err, tb.Tails())
	}
	return nil
}

// quietFor is how long the emulator must log no event before all traffic counts as delivered.
const quietFor = 100 * time.Millisecond

// AwaitQuiet waits until the emulator stops logging events.
func (tb *Testbed) AwaitQuiet(ctx context.Context) error {
	last, since := int64(-1), time.Now()
	return tb.poll(ctx, "waiting for the emulator to become idle", func() (bool, string, error) {
		s, err := tb.Emulator.Stats(ctx)
		if s.LastEvent != last {
			last, since = s.LastEvent, time.Now()
		}
		return time.Since(since) >= quietFor, fmt.Sprintf("event %d", last), err
	})
}

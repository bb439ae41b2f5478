package impaired

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/workload"
)

// everySecond starts work once a second, without waiting for earlier calls, until stop is called.
func everySecond(ctx context.Context, work func(ctx context.Context, n int)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		workload.Pace(ctx, time.Second, func(n int) { running.Go(func() { work(ctx, n) }) })
	})

	return func() {
		cancel()
		running.Wait()
	}
}

// restartTogether applies new arguments to all nodes, and waits until no account is left to rebalance.
func restartTogether(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	var restarts errgroup.Group
	for _, n := range fx.Nodes() {
		restarts.Go(func() error { return n.Restart(ctx) })
	}
	if err := restarts.Wait(); err != nil {
		return err
	}
	for _, n := range fx.Nodes() {
		if err := fx.AwaitRejoin(ctx, n, r); err != nil {
			return err
		}
	}

	defer fx.AwaitReady(ctx, r)
	return await(ctx, "the accounts to be balanced", func(ctx context.Context) (bool, string, error) {
		for _, c := range fx.Accounts {
			if o, err := fx.Client().Owner(ctx, c); err != nil || o.Owner != o.Placement {
				return false, fmt.Sprint(c, o, err), nil
			}
		}
		return true, "", nil
	})
}

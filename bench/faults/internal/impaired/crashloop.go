package impaired

import (
	"context"
	"time"

	"session-manager/bench/faults/harness"
)

// crashLoop crashes a node three times, each as soon as it has accounts. It must then rest, and take accounts again afterwards.
func crashLoop(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	victim, _, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	awaitAccounts := func() error {
		return awaitOwned(ctx, fx, victim, "the node to get accounts", func(n int) bool { return n > 0 })
	}

	var restarted time.Time
	for range 3 {
		if err := awaitAccounts(); err != nil {
			return err
		}

		victim.Crash()
		fx.AwaitReady(ctx, r)

		restarted = time.Now()
		if err := victim.Start(ctx); err != nil {
			return err
		}
	}
	r.Record("time until the resting node's ready line", time.Since(restarted).Seconds(), "s")

	// Start has waited for the ready line, so the finding shows that the line came during the rest.
	if err := awaitFinding(ctx, fx, r, victim, finding{"crashes", []string{"3 times in a row", "takes no more accounts"}}); err != nil {
		return err
	}
	if err := requireNoMoves(ctx, fx, r, restarted); err != nil {
		return err
	}

	if err := awaitAccounts(); err != nil {
		return err
	}
	r.Record("time until the node had accounts again", time.Since(restarted).Seconds(), "s")
	return requireService(ctx, fx, r)
}

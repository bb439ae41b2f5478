package nodes

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
)

func pause(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	var takeovers []time.Duration // from the pause to the login elsewhere
	for round := range fx.Opts.Rounds {
		owned, err := fx.AccountsByOwner(ctx)
		if err != nil {
			return err
		}
		// Pick a node that owns accounts. One that has lost its lease three times takes none for minutes, and pausing
		// it would prove nothing.
		owners, err := fx.Owners(owned)
		if err != nil {
			return err
		}
		victim := owners[rng.IntN(len(owners))]
		if err := testkit.Sleep(ctx, time.Duration(rng.Int64N(int64(time.Second)))); err != nil {
			return err
		}
		d := fx.Opts.PauseMin + time.Duration(rng.Int64N(int64(fx.Opts.PauseMax-fx.Opts.PauseMin)+1))
		fx.Opts.Logf("round %d: pausing %s with %d accounts for %v", round+1, victim.Name(), len(owned[victim.Name()]),
			d.Round(time.Millisecond))
		paused := time.Now()
		if err := victim.Pause(); err != nil {
			return err
		}
		sleepErr := testkit.Sleep(ctx, d)
		resumed := time.Now()
		if err := victim.Resume(); err != nil {
			return err
		}
		if sleepErr != nil {
			return sleepErr
		}
		// Wait for /readyz rather than for the ring, which a node that has lost its lease three times doesn't rejoin
		// for minutes.
		waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
		err = testkit.Await(waitCtx, victim.Name()+" ready again", func(ctx context.Context) (bool, string, error) {
			return harness.IsReady(ctx, victim.URL()), "not ready", nil
		})
		cancel()
		if err != nil {
			return err
		}
		fx.AwaitReady(ctx, r)
		takeovers = append(takeovers, fx.Timeline.Moved(owned[victim.Name()], paused, resumed)...)
		fx.Opts.Logf("all READY %v after resuming", time.Since(resumed).Round(time.Millisecond))
	}
	r.Record("pauses", float64(fx.Opts.Rounds), "")
	r.RecordDurations("failover time", takeovers, 0, 0, 0)
	return fx.Finish(ctx, r, l, -1, -1, -1)
}

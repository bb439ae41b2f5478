package nodes

import (
	"context"
	"math"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
)

const (
	joinTimeout  = 2 * time.Minute
	maxDeviation = 10.0 // percent by which the new node's share may deviate from an even one
)

func join(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start := time.Now()
	n, err := fx.AddNode(ctx)
	if err != nil {
		return err
	}
	fair := float64(len(fx.Accounts)) / (harness.NodeCount + 1)
	deviation, reached := math.NaN(), math.NaN()
	for time.Since(start) < joinTimeout {
		owned, err := fx.AccountsByOwner(ctx)
		if err != nil {
			return err
		}
		deviation = 100 * (float64(len(owned[n.Name()]))/fair - 1)
		if math.Abs(deviation) <= maxDeviation && math.IsNaN(reached) {
			reached = time.Since(start).Seconds()
			fx.Opts.Logf("%s has %d accounts after %.1f s", n.Name(), len(owned[n.Name()]), reached)
		}
		// Keep watching for 20 s to confirm that the share is stable.
		if time.Since(start).Seconds() > reached+20 {
			break
		}
		if err := testkit.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	r.AtMost("deviation from an even share of accounts", math.Abs(deviation), "%", maxDeviation)
	r.AtMost("time to rebalance", reached, "s", joinTimeout.Seconds())
	r.RecordDurations("downtime", fx.Timeline.Gaps(fx.Accounts, start, time.Now()), 0, 500*time.Millisecond, 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

package nodes

import (
	"context"
	"math"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
)

const (
	joinLimit = 2 * time.Minute
	joinShare = 10.0 // per cent by which the new node's part may differ from a fair one
)

func join(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	begun := time.Now()
	n, err := fx.AddNode(ctx)
	if err != nil {
		return err
	}
	fair := float64(len(fx.Accounts)) / (harness.NodeCount + 1)
	off, reached := math.NaN(), math.NaN()
	for time.Since(begun) < joinLimit {
		owned, err := fx.AccountsByOwner(ctx)
		if err != nil {
			return err
		}
		off = 100 * (float64(len(owned[n.Name()]))/fair - 1)
		if math.Abs(off) <= joinShare && math.IsNaN(reached) {
			reached = time.Since(begun).Seconds()
			fx.Opts.Logf("%s has %d clientes after %.1f s", n.Name(), len(owned[n.Name()]), reached)
		}
		// What is reached must last: a while more, then it is enough.
		if time.Since(begun).Seconds() > reached+20 {
			break
		}
		if err := testkit.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
	r.AtMost("share off the fair part", math.Abs(off), "%", joinShare)
	r.AtMost("share reached after", reached, "s", joinLimit.Seconds())
	r.RecordDurations("gap", fx.Timeline.Gaps(fx.Accounts, begun, time.Now()), 0, 500*time.Millisecond, 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

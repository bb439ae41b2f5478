package nodes

import (
	"context"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
)

func rolling(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start, badExits := time.Now(), 0
	for range fx.Opts.Rounds {
		n, err := fx.RestartAll(ctx, r, harness.Immediately)
		if err != nil {
			return err
		}
		badExits += n
	}
	r.AtMost("non-zero exit codes", float64(badExits), "", 0)
	r.RecordDurations("downtime", fx.Timeline.Gaps(fx.Accounts, start, time.Now()), 0, 0, 0)
	return fx.Finish(ctx, r, l, 0, 2*time.Second, 0)
}

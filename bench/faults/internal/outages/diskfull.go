package outages

import (
	"context"
	"os"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
)

// diskFull fills the store's disk for a while. A node that can't send must report that in /readyz, and accounts must
// not reconnect in a loop.
func diskFull(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start := time.Now()
	ballast, err := harness.FillDisk(fx.Disk)
	if err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	notReady := 0
	for _, n := range fx.Nodes() {
		status, body, err := harness.Get(ctx, n.URL()+"/readyz", harness.FirstAccount)
		fx.Opts.Logf("%s: /readyz %d %s %v", n.Name(), status, body, err)
		if status == 503 {
			notReady++
		}
	}
	if err := os.Remove(ballast); err != nil {
		return err
	}
	returned := time.Now()
	r.Record("disk full for", returned.Sub(start).Seconds(), "s")
	r.AtMost("nodes wrongly reporting ready", float64(len(fx.Nodes())-notReady), "", 0)
	r.Record("logins during the fault", float64(len(fx.Timeline.Logins(start, returned))), "")
	if fx.Store.Server != nil && !fx.Store.Server.Running() { // Postgres exits if it can't write its WAL
		if err := fx.Store.Server.Run(ctx); err != nil {
			return err
		}
		fx.Opts.Logf("restarted Postgres, which had exited")
	}
	delays, err := fx.SendFromAll(ctx)
	if err != nil {
		return err
	}
	r.RecordDurations("time to first send after the outage", delays, 0, 0, 5*time.Second)
	harness.RecordLastFailure(r, l, returned, 5*time.Second)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

package outages

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// afterEtcd is how long the cluster is observed after etcd returns. It exceeds a lease, and the backoff of a node that
// lost one.
const afterEtcd = 20 * time.Second

// etcdStopped pauses etcd. Its clock keeps running, so the leases have expired when it resumes.
func etcdStopped(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return etcdOutage(ctx, fx, r,
		func(e *cluster.Etcd) error { return e.Pause() },
		func(e *cluster.Etcd) error { return e.Resume() })
}

// etcdRestarted kills etcd, which renews all leases when it restarts.
func etcdRestarted(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return etcdOutage(ctx, fx, r,
		func(e *cluster.Etcd) error { e.Kill(); return nil },
		func(e *cluster.Etcd) error { return e.Start(ctx) })
}

func etcdOutage(ctx context.Context, fx *harness.Fixture, r *harness.Result, stop, start func(*cluster.Etcd) error) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	outageStart := time.Now()
	for _, e := range fx.Etcd {
		if err := stop(e); err != nil {
			return err
		}
	}
	sleepErr := testkit.Sleep(ctx, fx.Opts.For)
	for _, e := range fx.Etcd {
		if err := start(e); err != nil {
			return err
		}
	}
	if sleepErr != nil {
		return sleepErr
	}
	fx.Opts.Logf("etcd is back after %v", time.Since(outageStart).Round(time.Millisecond))
	if err := testkit.Sleep(ctx, afterEtcd); err != nil {
		return err
	}
	r.Record("etcd downtime", time.Since(outageStart).Seconds()-afterEtcd.Seconds(), "s")
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(outageStart, time.Now()))), "", 0)
	r.AtMost("account disconnections", float64(len(fx.Timeline.Gaps(fx.Accounts, outageStart, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

func postgresRestarted(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return postgresOutage(ctx, fx, r, fx.Store.Server.Stop)
}

func postgresKilled(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return postgresOutage(ctx, fx, r, fx.Store.Server.Kill)
}

func postgresOutage(ctx context.Context, fx *harness.Fixture, r *harness.Result, stop func()) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start := time.Now()
	stop()
	sleepErr := testkit.Sleep(ctx, fx.Opts.For)
	startCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	err := fx.Store.Server.Run(startCtx)
	cancel()
	if sleepErr != nil || err != nil {
		return cmp.Or(sleepErr, err)
	}
	returned := time.Now()
	fx.Opts.Logf("Postgres is back after %v", returned.Sub(start).Round(time.Millisecond))
	delays, err := fx.SendFromAll(ctx)
	if err != nil {
		return err
	}
	r.Record("Postgres downtime", returned.Sub(start).Seconds(), "s")
	r.RecordDurations("time to first send after the outage", delays, 0, 0, 5*time.Second)
	r.Record("extra logins", float64(len(fx.Timeline.Logins(start, time.Now()))), "")
	harness.RecordLastFailure(r, l, returned, 5*time.Second)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

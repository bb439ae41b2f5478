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

// afterEtcd is how long etcd's return is watched: longer than its leases, and than a node that
// lost one waits.
const afterEtcd = 20 * time.Second

// etcdStopped pauses etcd: its clock goes on, so at its return the leases are gone.
func etcdStopped(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return etcdAway(ctx, fx, r,
		func(e *cluster.Etcd) error { return e.Pause() },
		func(e *cluster.Etcd) error { return e.Resume() })
}

// etcdRestarted kills etcd: at its return it begins the leases again.
func etcdRestarted(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return etcdAway(ctx, fx, r,
		func(e *cluster.Etcd) error { e.Kill(); return nil },
		func(e *cluster.Etcd) error { return e.Start(ctx) })
}

func etcdAway(ctx context.Context, fx *harness.Fixture, r *harness.Result, stop, start func(*cluster.Etcd) error) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	begun := time.Now()
	for _, e := range fx.Etcd {
		if err := stop(e); err != nil {
			return err
		}
	}
	away := testkit.Sleep(ctx, fx.Opts.For)
	for _, e := range fx.Etcd {
		if err := start(e); err != nil {
			return err
		}
	}
	if away != nil {
		return away
	}
	fx.Opts.Logf("etcd is back after %v", time.Since(begun).Round(time.Millisecond))
	if err := testkit.Sleep(ctx, afterEtcd); err != nil {
		return err
	}
	r.Record("etcd away", time.Since(begun).Seconds()-afterEtcd.Seconds(), "s")
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(begun, time.Now()))), "", 0)
	r.AtMost("sessions lost", float64(len(fx.Timeline.Gaps(fx.Accounts, begun, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

func postgresRestarted(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return postgresAway(ctx, fx, r, fx.Store.Server.Stop)
}

func postgresKilled(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return postgresAway(ctx, fx, r, fx.Store.Server.Kill)
}

func postgresAway(ctx context.Context, fx *harness.Fixture, r *harness.Result, stop func()) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	begun := time.Now()
	stop()
	away := testkit.Sleep(ctx, fx.Opts.For)
	starting, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	err := fx.Store.Server.Run(starting)
	cancel()
	if away != nil || err != nil {
		return cmp.Or(away, err)
	}
	returned := time.Now()
	fx.Opts.Logf("Postgres is back after %v", returned.Sub(begun).Round(time.Millisecond))
	back, err := fx.SendFromAll(ctx)
	if err != nil {
		return err
	}
	r.Record("Postgres away", returned.Sub(begun).Seconds(), "s")
	r.RecordDurations("sent again after its return", back, 0, 0, 5*time.Second)
	r.Record("extra logins", float64(len(fx.Timeline.Logins(begun, time.Now()))), "")
	harness.RecordLastFailure(r, l, returned, 5*time.Second)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

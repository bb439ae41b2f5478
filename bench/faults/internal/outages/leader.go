package outages

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// leaderPause is the wait after each kill and restart. It covers an election and a few lease renewals.
const leaderPause = 5 * time.Second

// leaderKilled repeatedly kills the leader of an etcd cluster. Renewals in flight have an unknown outcome, and later
// ones wait for the election.
func leaderKilled(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	start := time.Now()
	for range fx.Opts.Rounds {
		leader, err := etcdLeader(ctx, fx)
		if err != nil {
			return err
		}
		fx.Opts.Logf("killing etcd leader %s", leader.Name())
		leader.Kill()
		sleepErr := testkit.Sleep(ctx, leaderPause)
		if err := leader.Start(ctx); err != nil {
			return err
		}
		if sleepErr != nil {
			return sleepErr
		}
		if err := testkit.Sleep(ctx, leaderPause); err != nil {
			return err
		}
	}
	r.Record("leaders killed", float64(fx.Opts.Rounds), "")
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(start, time.Now()))), "", 0)
	r.AtMost("account disconnections", float64(len(fx.Timeline.Gaps(fx.Accounts, start, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// etcdLeader returns etcd's current leader.
func etcdLeader(ctx context.Context, fx *harness.Fixture) (*cluster.Etcd, error) {
	ctx, cancel := context.WithTimeout(ctx, harness.RecoveryTimeout)
	defer cancel()
	var errs []error
	for _, e := range fx.Etcd {
		client, err := clientv3.New(clientv3.Config{Endpoints: []string{"http://" + e.Endpoint()}, Context: ctx})
		if err != nil {
			return nil, err
		}
		status, err := client.Status(ctx, "http://"+e.Endpoint())
		if err := client.Close(); err != nil {
			errs = append(errs, err)
		}
		if err == nil && status.Leader == status.Header.MemberId {
			return e, nil
		}
		errs = append(errs, err)
	}
	return nil, fmt.Errorf("etcd has no leader: %w", errors.Join(errs...))
}

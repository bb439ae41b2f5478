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

// leaderPause is between two changes of etcd's leader: an election, and a few renewals after it.
const leaderPause = 5 * time.Second

// leaderKilled kills the leader of a cluster of etcd members, again and again: renewals that were
// under way have an unknown outcome, and the rest wait for an election.
func leaderKilled(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	begun := time.Now()
	for range fx.Opts.Rounds {
		leader, err := etcdLeader(ctx, fx)
		if err != nil {
			return err
		}
		fx.Opts.Logf("%s, etcd's leader, is killed", leader.Name())
		leader.Kill()
		killed := testkit.Sleep(ctx, leaderPause)
		if err := leader.Start(ctx); err != nil {
			return err
		}
		if killed != nil {
			return killed
		}
		if err := testkit.Sleep(ctx, leaderPause); err != nil {
			return err
		}
	}
	r.Record("leaders killed", float64(fx.Opts.Rounds), "")
	r.AtMost("extra logins", float64(len(fx.Timeline.Logins(begun, time.Now()))), "", 0)
	r.AtMost("sessions lost", float64(len(fx.Timeline.Gaps(fx.Accounts, begun, time.Now()))), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// etcdLeader returns the member that leads etcd now.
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

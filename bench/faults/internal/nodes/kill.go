package nodes

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
)

func kill(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	survivors := fx.Cluster.Client(victim)
	killed := time.Now()
	victim.Kill()
	fx.Opts.Logf("killed %s with %d accounts in %v", victim.Name(), len(owned), time.Since(killed).Round(time.Millisecond))

	// Poll for READY only after the emulator has seen the login, so that the requests don't speed up the takeover.
	waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	var mu sync.Mutex // guards logins and gaps
	var logins, gaps []time.Duration
	var g errgroup.Group
	for _, c := range owned {
		g.Go(func() error {
			at, err := fx.Timeline.AwaitLogin(waitCtx, c, killed)
			if err != nil {
				return fmt.Errorf("account %s has not logged in: %w", c, err)
			}
			_, err = survivors.WaitFailover(waitCtx, c, victim.Name())
			mu.Lock()
			defer mu.Unlock()
			logins, gaps = append(logins, at.Sub(killed)), append(gaps, time.Since(killed))
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	r.RecordDurations("time to login", logins, 0, 0, 0)
	r.RecordDurations("failover time", gaps, 1500*time.Millisecond, 3*time.Second, 0)
	others := fx.Timeline.Gaps(harness.Without(fx.Accounts, owned), killed, time.Now())
	r.AtMost("disconnections of accounts on other nodes", float64(len(others)), "", 0)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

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
	victim, its, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	survivors := fx.Cluster.Client(victim)
	killed := time.Now()
	victim.Kill()
	fx.Opts.Logf("%s with %d clientes is dead after %v", victim.Name(), len(its), time.Since(killed).Round(time.Millisecond))

	// READY is what a caller is told; it is asked once the emulator has seen the login, so that
	// the questions themselves hurry nobody.
	waiting, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	var mu sync.Mutex // guards logins and gaps
	var logins, gaps []time.Duration
	var g errgroup.Group
	for _, c := range its {
		g.Go(func() error {
			at, err := fx.Timeline.AwaitLogin(waiting, c, killed)
			if err != nil {
				return fmt.Errorf("cliente %s has not logged in: %w", c, err)
			}
			_, err = survivors.WaitBack(waiting, c, victim.Name())
			mu.Lock()
			defer mu.Unlock()
			logins, gaps = append(logins, at.Sub(killed)), append(gaps, time.Since(killed))
			return err
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	r.RecordDurations("login elsewhere", logins, 0, 0, 0)
	r.RecordDurations("READY elsewhere", gaps, 1500*time.Millisecond, 3*time.Second, 0)
	others := fx.Timeline.Gaps(harness.Without(fx.Accounts, its), killed, time.Now())
	r.AtMost("gaps of other nodes' clientes", float64(len(others)), "", 0)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

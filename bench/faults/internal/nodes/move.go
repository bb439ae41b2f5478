package nodes

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/node/ownership"
)

// maxMoved limits the accounts that are moved by hand. An operator would drain the node to move more.
const maxMoved = 30

// move uses the CLI to move accounts from the busiest node to another, one at a time.
func move(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	from, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	to := fx.Nodes()[0]
	if to == from {
		to = fx.Nodes()[1]
	}
	owned = owned[:min(len(owned), maxMoved)]
	start := time.Now()
	for _, c := range owned {
		if err := moveAccount(ctx, fx, c, to.Name()); err != nil {
			return err
		}
	}
	r.Record("accounts moved", float64(len(owned)), "")
	r.RecordDurations("downtime", fx.Timeline.Gaps(owned, start, time.Now()), 0, 500*time.Millisecond, 0)
	others := fx.Timeline.Gaps(harness.Without(fx.Accounts, owned), start, time.Now())
	r.AtMost("disconnections of unmoved accounts", float64(len(others)), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// moveAccount runs "session-manager move" and waits until the account has logged in again.
func moveAccount(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, to string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	start := time.Now()
	cmd := exec.CommandContext(ctx, filepath.Join(fx.Opts.BinDir, "session-manager"), "move", c.String(), "--to", to, "--url",
		fx.Nodes()[0].URL())
	if out, err := cmd.CombinedOutput(); err != nil {
		return errors.Join(fmt.Errorf("%v: %w\n%s", cmd.Args, err, out), context.Cause(ctx))
	}
	if _, err := fx.Timeline.AwaitLogin(ctx, c, start); err != nil {
		return fmt.Errorf("account %s has not logged in at %s: %w", c, to, err)
	}
	return nil
}

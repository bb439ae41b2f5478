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

// mostMoved are the clientes that an operator moves by hand: more of them a drain would move.
const mostMoved = 30

// move has an operator move clientes from the node with most of them to another one, by the tool,
// one after the other.
func move(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	from, its, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	to := fx.Nodes()[0]
	if to == from {
		to = fx.Nodes()[1]
	}
	its = its[:min(len(its), mostMoved)]
	begun := time.Now()
	for _, c := range its {
		if err := moveAccount(ctx, fx, c, to.Name()); err != nil {
			return err
		}
	}
	r.Record("moved", float64(len(its)), "")
	r.RecordDurations("gap", fx.Timeline.Gaps(its, begun, time.Now()), 0, 500*time.Millisecond, 0)
	others := fx.Timeline.Gaps(harness.Without(fx.Accounts, its), begun, time.Now())
	r.AtMost("gaps of clientes that were not moved", float64(len(others)), "", 0)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// moveAccount moves a cliente as an operator does, and returns when it is there and logged in.
func moveAccount(ctx context.Context, fx *harness.Fixture, c ownership.Cliente, to string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("waited %v", harness.RecoveryTimeout))
	defer cancel()
	begun := time.Now()
	tool := exec.CommandContext(ctx, filepath.Join(fx.Opts.BinDir, "session-manager"), "move", c.String(), "--to", to, "--url",
		fx.Nodes()[0].URL())
	if out, err := tool.CombinedOutput(); err != nil {
		return errors.Join(fmt.Errorf("%v: %w\n%s", tool.Args, err, out), context.Cause(ctx))
	}
	if _, err := fx.Timeline.AwaitLogin(ctx, c, begun); err != nil {
		return fmt.Errorf("cliente %s has not logged in at %s: %w", c, to, err)
	}
	return nil
}

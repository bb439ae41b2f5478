package messages

import (
	"context"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit/cluster"
)

// filesKill sends files from the accounts of one node, and kills that node halfway through.
func filesKill(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	f, err := startFiles(ctx, fx, owned)
	if err != nil {
		return err
	}
	defer f.close()
	if err := f.await(ctx, fx.Opts.Many/2); err != nil {
		return err
	}
	r.Record("uploads in flight at the kill", float64(f.inFlight()), "")
	victim.Kill()
	fx.Opts.Logf("killed %s with %d accounts", victim.Name(), len(owned))
	return f.finish(ctx, r, -1)
}

// filesRolling restarts each node in turn while files are sent.
func filesRolling(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	f, err := startFiles(ctx, fx, fx.Accounts)
	if err != nil {
		return err
	}
	defer f.close()
	if err := f.await(ctx, fx.Opts.Many/4); err != nil {
		return err
	}
	minInFlight := f.inFlight()
	badExits, err := fx.RestartAll(ctx, r, func(*cluster.Node) error {
		minInFlight = min(minInFlight, f.inFlight())
		return nil
	})
	if err != nil {
		return err
	}
	r.Record("uploads in flight at each stop, minimum", float64(minInFlight), "")
	r.AtMost("non-zero exit codes", float64(badExits), "", 0)
	return f.finish(ctx, r, 0)
}

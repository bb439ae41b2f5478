package messages

import (
	"context"

	"session-manager/bench/faults/harness"
)

// filesKill kills the owner of all accounts that send files, in the middle.
func filesKill(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	victim, its, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	f, err := startFiles(ctx, fx, its)
	if err != nil {
		return err
	}
	defer f.end()
	if err := f.await(ctx, fx.Opts.Many/2); err != nil {
		return err
	}
	r.Record("under way at the kill", float64(f.underWay()), "")
	victim.Kill()
	fx.Opts.Logf("%s with %d clientes is dead", victim.Name(), len(its))
	return f.finish(ctx, r, -1)
}

// filesRolling restarts each node in turn while files are sent.
func filesRolling(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	f, err := startFiles(ctx, fx, fx.Accounts)
	if err != nil {
		return err
	}
	defer f.end()
	if err := f.await(ctx, fx.Opts.Many/4); err != nil {
		return err
	}
	least := f.underWay()
	bad, err := fx.RestartAll(ctx, r, func() { least = min(least, f.underWay()) })
	if err != nil {
		return err
	}
	r.Record("under way at each stop, at least", float64(least), "")
	r.AtMost("exit codes other than 0", float64(bad), "", 0)
	return f.finish(ctx, r, 0)
}

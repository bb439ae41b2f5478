package faults

import "context"

// filesKill kills the owner of all accounts that send files, in the middle.
func filesKill(ctx context.Context, w *world, r *Result) error {
	victim, its, err := w.busiest(ctx)
	if err != nil {
		return err
	}
	f, err := w.startFiles(ctx, its)
	if err != nil {
		return err
	}
	defer f.end()
	if err := f.await(ctx, w.o.Many/2); err != nil {
		return err
	}
	r.tell("under way at the kill", float64(f.underWay()), "")
	victim.Kill()
	w.o.say("%s with %d clientes is dead", victim.Name(), len(its))
	return f.finish(ctx, r, -1)
}

// filesRolling restarts each node in turn while files are sent.
func filesRolling(ctx context.Context, w *world, r *Result) error {
	f, err := w.startFiles(ctx, w.clientes)
	if err != nil {
		return err
	}
	defer f.end()
	if err := f.await(ctx, w.o.Many/4); err != nil {
		return err
	}
	least := f.underWay()
	bad, err := w.restartAll(ctx, r, func() { least = min(least, f.underWay()) })
	if err != nil {
		return err
	}
	r.tell("under way at each stop, at least", float64(least), "")
	r.atMost("exit codes other than 0", float64(bad), "", 0)
	return f.finish(ctx, r, 0)
}

package faults

import (
	"context"
	"time"

	"session-manager/bench/testkit"
)

func rolling(ctx context.Context, w *world, r *Result) error {
	l := w.startUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	begun, bad := time.Now(), 0
	for range w.o.Rounds {
		n, err := w.restartAll(ctx, r, func() {})
		if err != nil {
			return err
		}
		bad += n
	}
	r.atMost("exit codes other than 0", float64(bad), "", 0)
	r.spread("gap", w.watch.gaps(w.clientes, begun, time.Now()), 0, 0, 0)
	return w.finish(ctx, r, l, 0, 2*time.Second, 0)
}

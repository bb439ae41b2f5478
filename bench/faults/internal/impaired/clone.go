package impaired

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/faults/harness"
)

// cloned sets no limit on overlaps, because the clone revokes the lease of a process that still runs.
func cloned(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	load := fx.StartUsualLoad(ctx)
	defer load.Stop()

	original, _, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	start := time.Now()
	clone, err := fx.AddClone(ctx, original)
	if err != nil {
		return err
	}
	fx.OnRepair(func(ctx context.Context) error { // the clone returns under a name of its own
		clone.SetExtraArgs()
		_, err := clone.Terminate(ctx)
		return errors.Join(err, os.RemoveAll(filepath.Join(fx.Dir(), clone.Name())))
	})

	if err := fx.AwaitTrouble(ctx, r, "in use by another process"); err != nil {
		return err
	}
	err = await(ctx, "the original to fail /readyz", func(ctx context.Context) (bool, string, error) {
		status, body, err := harness.Get(ctx, original.URL()+"/readyz", harness.FirstAccount)
		return status == http.StatusServiceUnavailable, string(body), err
	})
	if err != nil {
		return err
	}

	r.Record("time until the original failed /readyz", time.Since(start).Seconds(), "s")
	return fx.Finish(ctx, r, load, -1, -1, -1)
}

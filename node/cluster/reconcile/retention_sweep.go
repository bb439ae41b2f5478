package reconcile

import (
	"context"
	"time"

	"session-manager/node/store/purge"
)

// The store's sweep reads every message secret, so it runs once a day, and in parts between the other deletions.
const (
	sweepDelay    = time.Hour      // before the first pass, which should not compete with the logins after a restart
	sweepInterval = 24 * time.Hour // between two passes
	sweepSteps    = 500            // steps per cleanInterval; allows 360 million rows a day
)

// sweep continues the current pass of the store's sweep, if one is due.
func (r *Retention) sweep(ctx context.Context) error {
	if time.Now().Before(r.sweepDue) {
		return nil
	}
	for step := 0; step < sweepSteps && r.isCleaner(); step++ {
		_, err := r.batch(ctx, func(ctx context.Context) (int64, error) {
			swept, err := r.Store.Sweep(ctx, &r.sweepAt, cleanBatch)
			r.Metrics.cleaned.WithLabelValues("message_secrets").Add(float64(swept.Secrets))
			r.Metrics.cleaned.WithLabelValues("pre_keys").Add(float64(swept.PreKeys))
			return 0, err
		})
		if err != nil {
			return err
		}
		if r.sweepAt.Done {
			r.sweepAt, r.sweepDue = purge.Sweep{}, time.Now().Add(sweepInterval)
			return nil
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(cleanPause):
		}
	}
	return nil
}

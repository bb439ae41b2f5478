package reconcile

import (
	"context"
	"testing"
	"time"

	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/store/purge"
)

func (f *fakeStore) Sweep(_ context.Context, at *purge.Sweep, limit int) (purge.SweepResult, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if at.Done {
		return purge.SweepResult{}, nil
	}
	n := min(f.secrets, int64(limit))
	f.secrets -= n
	at.Done = f.secrets == 0
	return purge.SweepResult{Secrets: n}, nil
}

// A long pass is spread over several rounds, and the next pass follows a day later.
func TestSecretsAreSweptDaily(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		const round = sweepSteps * cleanBatch
		after := func(wait time.Duration, want float64) {
			t.Helper()
			time.Sleep(wait)
			if got := fake.CounterValue(t, c.Metrics.cleaned.WithLabelValues("message_secrets")); got != want {
				t.Errorf("%v secrets were deleted, want %v", got, want)
			}
		}
		f.with(func() { f.secrets = round + 1 })
		after(sweepDelay-time.Second, 0)
		after(cleanInterval, round)
		after(cleanInterval, round+1)
		f.with(func() { f.secrets = 1 })
		after(sweepInterval-time.Hour, round+1)
		after(2*time.Hour, round+2)
	})
}

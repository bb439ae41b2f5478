package overload

import (
	"context"
	"errors"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/quantile"
)

// measureFlood delivers the backlogs of all busy accounts at once, as after an outage. The quiet accounts are sampled for the first
// FloodSample of it.
func (t *trial) measureFlood(ctx context.Context) error {
	if _, err := t.SettleNodes(ctx); err != nil {
		return err
	}

	var sends *outcomes
	var incoming []float64
	var samplers errgroup.Group
	sample := func() {
		samplers.Go(func() error {
			sends = t.sendQuietly(ctx, t.size.FloodSample)
			return nil
		})
		samplers.Go(func() (err error) {
			incoming, err = t.quiet.MeasureLatency(ctx, sampleRate, t.size.FloodSample)
			return err
		})
	}

	var backlog testbed.Samples
	t.Batch++
	if err := errors.Join(t.Flood(ctx, quietAccounts, t.size.Backlog, sample, &backlog), samplers.Wait()); err != nil {
		return err
	}
	peak, err := testbed.PeakMemory(t.FirstNode().PID())
	if err != nil {
		return err
	}

	t.record(releases.Figure{Name: "flood: rate", Unit: "1/s", HigherIsBetter: true, Main: true}, backlog.Rate[0])
	t.record(releases.Figure{Name: "flood: peak memory", Unit: "MB", Main: true}, peak)
	t.record(releases.Figure{Name: "flood: median of a quiet account's send", Unit: "ms", Main: true}, quantile.Ms(sends.waits, 0.5))
	t.record(releases.Figure{Name: "flood: median of a quiet account's incoming message", Unit: "ms", Main: true}, quantile.Of(incoming, 0.5))
	t.record(releases.Figure{Name: "flood: failed sends of quiet accounts", MustBeZero: true}, float64(len(sends.errs)))
	return nil
}

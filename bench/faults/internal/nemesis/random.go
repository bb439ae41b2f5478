package nemesis

import (
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
)

// flowWindow defines when messages flow: a send was acknowledged at most this long ago.
const flowWindow = time.Second

// randomFaults starts rounds of the seed's schedule for the scenario's duration. After each round it waits until all accounts send
// again, because faults prove little on a cluster that does nothing.
func randomFaults(ctx context.Context, t *trial, r *harness.Result) error {
	r.Record("seed", float64(t.fx.Opts.Seed), "")
	end := time.Now().Add(t.fx.Opts.For)

	var struck []time.Time
	var recoveries []time.Duration
	for round := range schedule(t.fx.Opts.Seed) {
		times, err := t.runRound(ctx, round)
		if err != nil {
			return err
		}
		struck = append(struck, times...)

		delays, err := t.awaitSends(ctx, time.Now())
		if err != nil {
			return err
		}
		recoveries = append(recoveries, slices.Max(delays))
		if time.Now().After(end) {
			break
		}
	}

	flowing := countFlowing(struck, t.load.Outgoing())
	r.Record("faults", float64(len(struck)), "")
	r.Record("faults while messages flowed", float64(flowing), "")
	r.AtMost("share of faults while no message flowed", 100*float64(len(struck)-flowing)/float64(len(struck)), "%", 50)
	r.RecordDurations("recovery after a round", recoveries, 0, 0, 0)
	return nil
}

// runRound waits until all faults of a round have ended, and returns the start times of those that had an effect.
func (t *trial) runRound(ctx context.Context, round []strike) ([]time.Time, error) {
	primary, err := t.awaitPrimary(ctx)
	if err != nil {
		return nil, err
	}

	struck := make([]time.Time, len(round))
	g, ctx := errgroup.WithContext(ctx)
	for i, s := range round {
		g.Go(func() error {
			if err := testkit.Sleep(ctx, s.delay); err != nil {
				return err
			}

			m := t.machines[(primary+s.machine)%len(t.machines)]
			start := time.Now()
			t.logf("%s: %s", m.name, s.fault)
			err := faults[s.fault](ctx, t, m, func() error { return testkit.Sleep(ctx, s.length) })
			if errors.Is(err, errNoEffect) {
				t.logf("%s: %s: %v", m.name, s.fault, err)
				return nil
			}

			t.logf("%s: end of %s", m.name, s.fault)
			struck[i] = start
			return err
		})
	}
	err = g.Wait()
	return slices.DeleteFunc(struck, time.Time.IsZero), err
}

// countFlowing returns at how many of the times messages flowed.
func countFlowing(times []time.Time, sends []workload.Message) (n int) {
	for _, at := range times {
		if slices.ContainsFunc(sends, func(m workload.Message) bool { return m.Accepted.Before(at) && at.Sub(m.Accepted) <= flowWindow }) {
			n++
		}
	}
	return n
}

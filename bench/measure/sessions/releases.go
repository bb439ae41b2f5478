package sessions

import (
	"context"
	"fmt"
	"slices"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
)

// otherName is the report's name for the release given by --former.
const otherName = "the other release"

// comparison is a figure that is measured for both builds.
type comparison struct {
	name, unit     string
	higherIsBetter bool
	// withinSpread gives the ratio a threshold: it may be no worse than the worst ratio between two rounds of the same build.
	withinSpread bool
	rounds       [2][]float64 // this build's values, then the other's
}

// trial is a workload that is measured with both releases.
type trial struct {
	name string
	// run runs the workload once with a program ("" for this release), and calls record for each figure, always in the
	// same order.
	run func(program string, record func(c comparison, value float64)) error
}

// compareReleases runs the trials with this release, and with the other one if there is one. The releases run in
// sequence, so that they don't compete for the cores, and swap their order each round.
func compareReleases(env measure.Env, into *report.Scenario, trials ...trial) error {
	programs := []string{""}
	if env.Former != "" {
		programs = append(programs, env.Former)
	}
	done, total := 0, len(trials)*env.Rounds*len(programs)
	for _, t := range trials {
		var figures []*comparison
		for round := range env.Rounds {
			for i := range programs {
				which := (i + round) % len(programs)
				side := []string{testbed.ProductName, otherName}[which]
				env.Step(done, total, fmt.Sprintf("%s, %s", t.name, side))
				done++
				err := t.run(programs[which], func(c comparison, value float64) {
					at := slices.IndexFunc(figures, func(f *comparison) bool { return f.name == c.name })
					if at < 0 {
						at, figures = len(figures), append(figures, &c)
					}
					figures[at].rounds[which] = append(figures[at].rounds[which], value)
				})
				if err != nil {
					return fmt.Errorf("%s, %s: %w", t.name, side, err)
				}
			}
		}
		for _, f := range figures {
			f.record(into)
		}
	}
	return nil
}

// threeNodes starts three nodes of a program, with etcd and Postgres, and waits until the accounts are READY. The
// caller closes the result.
func threeNodes(ctx context.Context, env measure.Env, program string, accounts int) (*testbed.Testbed, error) {
	// etcd's defaults; the test configuration wakes twice as often
	etcdArgs := []string{"--heartbeat-interval", "100", "--election-timeout", "1000"}
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 3, Program: program, Standalone: true,
		EtcdArgs: etcdArgs})
	if err != nil {
		return nil, err
	}
	if err = tb.AwaitRing(ctx); err == nil {
		err = tb.SeedAccounts(ctx, 1, accounts)
	}
	if err == nil {
		err = tb.AwaitReady(ctx, accounts)
	}
	if err != nil {
		return nil, tb.CloseAfter(err)
	}
	return tb, nil
}

func (c *comparison) record(into *report.Scenario) {
	into.Record(c.name+": "+testbed.ProductName, c.unit, c.rounds[0]...)
	if c.rounds[1] == nil {
		return
	}
	into.Record(c.name+": "+otherName, c.unit, c.rounds[1]...)
	name, ratio := c.name+", relative to "+otherName, testbed.Ratios(c.rounds[0], c.rounds[1])
	switch {
	case !c.withinSpread || len(ratio) < 2: // a single round has no spread
		into.Record(name, "x", ratio...)
	case c.higherIsBetter:
		into.AtLeast(c.spread(), name, "x", ratio...)
	default:
		into.AtMost(c.spread(), name, "x", ratio...)
	}
}

// spread returns the worst ratio between two rounds of one release.
func (c *comparison) spread() float64 {
	worst := 1.0
	for _, rounds := range c.rounds {
		lo, hi := report.Figure{Values: rounds}.Spread()
		if c.higherIsBetter {
			worst = min(worst, lo/hi)
		} else {
			worst = max(worst, hi/lo)
		}
	}
	return worst
}

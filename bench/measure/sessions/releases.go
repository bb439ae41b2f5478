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

// otherName is what reports call the release that --former names.
const otherName = "the other release"

// versus is a figure that is measured for both builds.
type versus struct {
	name, unit string
	isMore     bool // higher is better
	// withinSpread gives the ratio a threshold: it may be no worse than the worst ratio between two rounds of the same build.
	withinSpread bool
	rounds       [2][]float64 // this build's values, then the other's
}

// trial is a piece of work that is measured with both releases.
type trial struct {
	what string
	// run does the work once with a program ("" for this release), and calls tell for each figure, always in the same order.
	run func(program string, tell func(of versus, value float64)) error
}

// releases runs the trials with this release, and with the other one if there is one. They run one after the other, so that they don't
// compete for the cores, and swap their order each round.
func releases(env measure.Env, into *report.Scenario, trials ...trial) error {
	programs := []string{""}
	if env.Former != "" {
		programs = append(programs, env.Former)
	}
	done, total := 0, len(trials)*env.Rounds*len(programs)
	for _, t := range trials {
		var figures []*versus
		for round := range env.Rounds {
			for i := range programs {
				which := (i + round) % len(programs)
				who := []string{testbed.ProductName, otherName}[which]
				env.Step(done, total, fmt.Sprintf("%s, %s", t.what, who))
				done++
				err := t.run(programs[which], func(of versus, value float64) {
					at := slices.IndexFunc(figures, func(f *versus) bool { return f.name == of.name })
					if at < 0 {
						at, figures = len(figures), append(figures, &of)
					}
					figures[at].rounds[which] = append(figures[at].rounds[which], value)
				})
				if err != nil {
					return fmt.Errorf("%s, %s: %w", t.what, who, err)
				}
			}
		}
		for _, f := range figures {
			f.tell(into)
		}
	}
	return nil
}

// threeNodes starts three nodes of a program, with etcd and Postgres, and waits until the clientes are READY. The caller closes the result.
func threeNodes(ctx context.Context, env measure.Env, program string, clientes int) (*testbed.Testbed, error) {
	usual := []string{"--heartbeat-interval", "100", "--election-timeout", "1000"} // etcd's defaults: that of tests wakes twice as often
	a, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 3, Program: program, Standalone: true, EtcdArgs: usual})
	if err != nil {
		return nil, err
	}
	if err = a.AwaitRing(ctx); err == nil {
		err = a.SeedAccounts(ctx, 1, clientes)
	}
	if err == nil {
		err = a.AwaitReady(ctx, clientes)
	}
	if err != nil {
		return nil, a.CloseAfter(err)
	}
	return a, nil
}

func (v *versus) tell(into *report.Scenario) {
	into.Tell(v.name+": "+testbed.ProductName, v.unit, v.rounds[0]...)
	if v.rounds[1] == nil {
		return
	}
	into.Tell(v.name+": "+otherName, v.unit, v.rounds[1]...)
	name, ratio := v.name+", against "+otherName, testbed.Ratios(v.rounds[0], v.rounds[1])
	switch {
	case !v.withinSpread || len(ratio) < 2: // a single round has no spread
		into.Tell(name, "x", ratio...)
	case v.isMore:
		into.AtLeast(v.spread(), name, "x", ratio...)
	default:
		into.AtMost(v.spread(), name, "x", ratio...)
	}
}

// spread returns the worst ratio between two rounds of one release.
func (v *versus) spread() float64 {
	worst := 1.0
	for _, rounds := range v.rounds {
		least, most := report.Figure{Values: rounds}.Spread()
		if v.isMore {
			worst = min(worst, least/most)
		} else {
			worst = max(worst, most/least)
		}
	}
	return worst
}

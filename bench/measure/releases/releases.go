// Package releases measures this build side by side with the release given by --former. [Compare] runs workloads with both in turn, and
// reports each [Figure] for both, with their ratio. Without --former it reports this build alone.
package releases

import (
	"cmp"
	"fmt"
	"slices"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

// otherName is the report's name for the release given by --former.
const otherName = "the other release"

// Figure is a quantity that is measured for both builds.
type Figure struct {
	Name, Unit     string
	HigherIsBetter bool
	// Target is the limit for this build's value. Zero means no limit.
	Target float64
	// Main puts this build's value into the digest, and gives the ratio a threshold: it may be no worse than the worst ratio between two
	// rounds of the same build.
	Main bool
	// Total reports the sum over all rounds, without a ratio. It suits rare events, which a median would hide.
	Total bool
	// MustBeZero is like Total, and gives this build's sum a limit of 0.
	MustBeZero bool
}

// Record adds one round's value of a figure.
type Record func(f Figure, value float64)

// Trial is a workload that is measured with both releases.
type Trial struct {
	Name string
	// Other is the report's name for the second program, if that isn't another release.
	Other string
	// Run runs the workload once with a program ("" for this release), and calls record for each figure, always in the same order.
	Run func(program string, record Record) error
}

// Programs returns the programs to measure: "" for this release, and then the other one if there is one.
func Programs(env measure.Env) []string {
	if env.Former == "" {
		return []string{""}
	}
	return []string{"", env.Former}
}

// InTurn returns the programs in their order for a round. The order changes with each round, so that neither always goes first.
func InTurn(env measure.Env, round int) []string {
	programs := Programs(env)
	if round%2 == 1 {
		slices.Reverse(programs)
	}
	return programs
}

// Name returns the report's name for a program.
func Name(program string) string {
	if program == "" {
		return testbed.ProductName
	}
	return otherName
}

// Compare runs the trials with this release, and with the other one if there is one. The releases run in sequence, so that they don't
// compete for the cores.
func Compare(env measure.Env, into *report.Scenario, trials ...Trial) error {
	done, total := 0, len(trials)*env.Rounds*len(Programs(env))
	for _, t := range trials {
		results := Results{other: t.Other}
		for round := range env.Rounds {
			for _, program := range InTurn(env, round) {
				name := t.Name + ", " + Name(program)
				if program != "" && t.Other != "" {
					name = t.Name + ", " + t.Other
				}
				env.Step(done, total, name)
				done++
				if err := t.Run(program, results.Of(program)); err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
			}
		}
		results.AddTo(into)
	}
	return nil
}

// Results collects the figures of both builds. It is not safe for concurrent use.
type Results struct {
	all   []*result
	other string // see Trial.Other
}

type result struct {
	Figure
	rounds [2][]float64 // this build's values, then the other's
}

// Of returns the function that records a program's values.
func (r *Results) Of(program string) Record {
	side := 0
	if program != "" {
		side = 1
	}
	return func(f Figure, value float64) {
		at := slices.IndexFunc(r.all, func(known *result) bool { return known.Name == f.Name })
		if at < 0 {
			at, r.all = len(r.all), append(r.all, &result{Figure: f})
		}
		rounds := &r.all[at].rounds[side]
		if (f.Total || f.MustBeZero) && len(*rounds) > 0 {
			(*rounds)[0] += value
		} else {
			*rounds = append(*rounds, value)
		}
	}
}

// AddTo adds all figures to a scenario's report.
func (r *Results) AddTo(into *report.Scenario) {
	for _, f := range r.all {
		f.addTo(into, cmp.Or(r.other, otherName))
	}
}

func (r *result) addTo(into *report.Scenario, other string) {
	own := r.Name
	if r.rounds[1] != nil {
		own += ": " + testbed.ProductName
	}

	switch {
	case r.MustBeZero:
		into.AtMost(0, own, r.Unit, r.rounds[0]...)
	case r.Target != 0:
		r.addLimited(into, r.Target, own, r.Unit, r.rounds[0])
	case r.Main:
		into.Highlight(own, r.Unit, r.rounds[0]...)
	default:
		into.Record(own, r.Unit, r.rounds[0]...)
	}
	if r.rounds[1] == nil {
		return
	}

	into.Record(r.Name+": "+other, r.Unit, r.rounds[1]...)
	if r.Total || r.MustBeZero {
		return
	}

	name := r.Name + ", relative to " + other
	ratio := testbed.Ratios(r.rounds[0], r.rounds[1])
	if r.Main && len(ratio) > 1 { // a single round has no spread
		r.addLimited(into, r.spread(), name, "x", ratio)
	} else {
		into.Record(name, "x", ratio...)
	}
}

// addLimited adds values with a limit in the direction in which the figure gets worse.
func (f Figure) addLimited(into *report.Scenario, limit float64, name, unit string, values []float64) {
	if f.HigherIsBetter {
		into.AtLeast(limit, name, unit, values...)
	} else {
		into.AtMost(limit, name, unit, values...)
	}
}

// spread returns the worst ratio between two rounds of one release.
func (r *result) spread() float64 {
	worst := 1.0
	for _, rounds := range r.rounds {
		lo, hi := report.Figure{Values: rounds}.Spread()
		if r.HigherIsBetter {
			worst = min(worst, lo/hi)
		} else {
			worst = max(worst, hi/lo)
		}
	}
	return worst
}

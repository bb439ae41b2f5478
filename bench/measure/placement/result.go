package placement

import (
	"fmt"
	"slices"

	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/quantile"
)

// Thresholds for the largest cluster.
const (
	maxBuildTime  = 50.0  // ms
	maxLookupTime = 100.0 // ns
)

// result holds the measurements of all rounds.
type result struct {
	sizes    []int
	accounts int
	samples  [][]sample // by round and size
	costs    []costs    // by round
}

func (r result) record(into *report.Scenario) {
	largest := r.sizes[len(r.sizes)-1]
	var build, lookup, allocations []float64
	for _, c := range r.costs {
		build = append(build, c.build[len(c.build)-1])
		lookup = append(lookup, c.lookup)
		allocations = append(allocations, c.allocations)
	}
	into.AtMost(maxBuildTime, fmt.Sprintf("%d nodes: ring rebuild time", largest), "ms", build...)
	into.AtMost(maxLookupTime, fmt.Sprintf("%d nodes: owner lookup time", largest), "ns", lookup...)
	into.AtMost(0, fmt.Sprintf("%d nodes: heap allocations per lookup", largest), "", allocations...)

	join := func(s sample) float64 { return s.join }
	leave := func(s sample) float64 { return s.leave }
	fullest := func(s sample) float64 { return s.fullest }
	few := func(s sample) float64 { return s.fullestOfTenth }
	emptiest := func(s sample) float64 { return s.emptiest }
	median := func(all []float64) float64 { return quantile.Of(all, 0.5) }
	into.Record("accounts reassigned by a join, relative to the ideal: median over cluster sizes", "x",
		r.perRound(join, median)...)
	into.Record("accounts reassigned by a join, relative to the ideal: maximum over cluster sizes", "x",
		r.perRound(join, slices.Max[[]float64])...)
	into.Record("accounts reassigned by a leave, relative to the ideal: median over cluster sizes", "x",
		r.perRound(leave, median)...)
	into.Record("accounts reassigned by a leave, relative to the ideal: maximum over cluster sizes", "x",
		r.perRound(leave, slices.Max[[]float64])...)
	into.Record(fmt.Sprintf("%s: most loaded node, relative to the mean, worst cluster size", millions(r.accounts)), "x",
		r.perRound(fullest, slices.Max[[]float64])...)
	into.Record(fmt.Sprintf("%s: most loaded node, relative to the mean, worst cluster size", millions(r.accounts/10)), "x",
		r.perRound(few, slices.Max[[]float64])...)
	into.Record(fmt.Sprintf("%s: least loaded node, relative to the mean, worst cluster size", millions(r.accounts)), "x",
		r.perRound(emptiest, slices.Min[[]float64])...)

	ideal, bound, limit := 1.0, 1.25, maxBuildTime
	nodes := "nodes"
	into.Plots = append(into.Plots,
		report.Plot{File: "placement-moved.svg", Title: "Accounts reassigned when a node joins or leaves", X: nodes,
			Y: "relative to the ideal", LogX: true, Line: &ideal,
			Series: []report.Series{r.series("join", join), r.series("leave", leave)}},
		report.Plot{File: "placement-balance.svg", Title: "Accounts per node", X: nodes, Y: "relative to the mean", LogX: true, Line: &bound,
			Series: []report.Series{r.series("most loaded, "+millions(r.accounts), fullest),
				r.series("most loaded, "+millions(r.accounts/10), few),
				r.series("least loaded, "+millions(r.accounts), emptiest)}},
		report.Plot{File: "placement-rebuild.svg", Title: "Ring rebuild time", X: nodes, Y: "ms", LogX: true, Line: &limit,
			Series: []report.Series{r.rebuilds()}})
	into.Notes = append(into.Notes,
		"Each round uses different node names. Ideally, a join or leave reassigns 1/n of the accounts, where n is the larger cluster size.",
		"A ring change does not move accounts immediately. They stay with their owners until the rebalancer moves them, a few per second.")
}

// perRound reduces one metric over all sizes, and returns a value for each round.
func (r result) perRound(metric func(sample) float64, reduce func([]float64) float64) (rounds []float64) {
	for _, samples := range r.samples {
		var all []float64
		for _, s := range samples {
			all = append(all, metric(s))
		}
		rounds = append(rounds, reduce(all))
	}
	return rounds
}

// series returns the median of the rounds for each size.
func (r result) series(name string, metric func(sample) float64) report.Series {
	s := report.Series{Name: name}
	for i, n := range r.sizes {
		var rounds []float64
		for _, samples := range r.samples {
			rounds = append(rounds, metric(samples[i]))
		}
		s.X, s.Y = append(s.X, float64(n)), append(s.Y, report.Figure{Values: rounds}.Median())
	}
	return s
}

func (r result) rebuilds() report.Series {
	s := report.Series{Name: "ring.New"}
	for i, n := range r.sizes {
		var rounds []float64
		for _, c := range r.costs {
			rounds = append(rounds, c.build[i])
		}
		s.X, s.Y = append(s.X, float64(n)), append(s.Y, report.Figure{Values: rounds}.Median())
	}
	return s
}

func millions(accounts int) string {
	return fmt.Sprintf("%.3g million accounts", float64(accounts)/1e6)
}

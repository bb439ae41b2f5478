package placement

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
)

// Placement is the ring benchmark.
type Placement struct {
	Nodes    int `default:"1000" help:"Number of nodes in the largest simulated cluster."`
	Clientes int `default:"10000000" help:"Number of accounts to place. Balance is also measured with a tenth of them."`
}

// Limits of a quick run.
const (
	quickAccounts = 1_000_000
	quickRounds   = 2
)

// stepEvery is the number of sizes between two progress reports.
const stepEvery = 6

// Name implements [measure.Scenario].
func (*Placement) Name() string { return "placement" }

// About implements [measure.Scenario].
func (*Placement) About() string {
	return "Simulation of the consistent hash ring: accounts reassigned when a node joins or leaves, balance across nodes, and " +
		"rebuild and lookup time."
}

// Run uses different node names in each round, because the results depend on them.
func (p *Placement) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	accounts, rounds := p.Clientes, max(env.Rounds, 1)
	if env.Quick {
		accounts, rounds = min(accounts, quickAccounts), min(rounds, quickRounds)
	}
	sizes := sizes(p.Nodes)
	rng := rand.New(rand.NewPCG(env.Seed, 0))
	all := result{sizes: sizes, accounts: accounts}
	for round := range rounds {
		names := hosts(rng, p.Nodes+1)
		placed := newAssignment(accounts, names)
		var samples []sample
		for i, n := range sizes {
			if err := ctx.Err(); err != nil {
				return context.Cause(ctx)
			}
			if i%stepEvery == 0 {
				env.Step(round*len(sizes)+i, rounds*len(sizes), fmt.Sprintf("placing %s, cluster size %d and up", millions(accounts), n))
			}
			samples = append(samples, placed.measure(n, names, rng))
		}
		all.samples = append(all.samples, samples)
		all.costs = append(all.costs, measureCosts(names, sizes))
	}
	all.record(into)
	return nil
}

// sizes returns cluster sizes up to limit that are roughly evenly spaced on a logarithmic axis.
func sizes(limit int) []int {
	var all []int
	for decade := 1; decade <= limit; decade *= 10 {
		for _, tenths := range []int{10, 20, 30, 50, 70} {
			// Sample adjacent sizes, because rounding can make the results jump from one to the next.
			for _, n := range []int{decade*tenths/10 - 1, decade * tenths / 10} {
				if n >= 1 && n <= limit {
					all = append(all, n)
				}
			}
		}
	}
	all = append(all, limit)
	slices.Sort(all)
	return slices.Compact(all)
}

// hosts returns realistic host names, made of a prefix, a number and a random suffix.
func hosts(rng *rand.Rand, n int) []string {
	kind := []string{"node-%d", "ip-10-%d", "wa-%d.internal", "session-manager-%d"}[rng.IntN(4)]
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf(kind+"-%05x", i+1, rng.IntN(1<<20))
	}
	return names
}

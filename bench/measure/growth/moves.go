package growth

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"session-manager/bench/faults"
	"session-manager/bench/faults/harness"
	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
)

// Failover measures the recovery from a node's SIGKILL, by the emulator's clock.
type Failover struct {
	Clientes int `default:"300" help:"Number of accounts on the three nodes. The node with the most is killed."`
	Rate     int `default:"50" help:"Messages/s to send during the test."`
}

// Name implements [measure.Scenario].
func (f *Failover) Name() string { return "failover" }

// About implements [measure.Scenario].
func (f *Failover) About() string {
	return "Kills one of three nodes, and measures the time until its accounts are READY on other nodes and the effect on send requests."
}

// Run implements [measure.Scenario].
func (f *Failover) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	return runFaults(ctx, env, into, f.Clientes, f.Rate, "kill")
}

// Handoff measures planned moves: a rolling restart, a fourth node joining, and an operator moving accounts.
type Handoff struct {
	Clientes int `default:"300" help:"Number of accounts on the three nodes."`
	Rate     int `default:"50" help:"Messages/s to send during the test."`
}

// Name implements [measure.Scenario].
func (h *Handoff) Name() string { return "handoff" }

// About implements [measure.Scenario].
func (h *Handoff) About() string {
	return "Downtime per account and the effect on send requests when an operator moves accounts (move), during a rolling restart " +
		"(rolling) and when a fourth node joins (join)."
}

// Run implements [measure.Scenario].
func (h *Handoff) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	return runFaults(ctx, env, into, h.Clientes, h.Rate, "move", "rolling", "join")
}

const (
	quickAccounts = 12
	maxRounds     = 2 // each round starts and pairs a new cluster
)

// reportedFigures lists the name prefixes of the figures that are copied to the report.
var reportedFigures = []string{"failover time", "time to login", "time to rebalance", "downtime", "disconnections", "deviation",
	"failed requests", "send latency p99", "send latency max", "lost", "duplicated", "forks", "overlaps"}

// reportName returns the name under which the report shows a figure of a fault scenario.
func reportName(scenario, figure string) string { return scenario + ": " + figure }

// runFaults runs fault scenarios and records their figures, with one value per round.
func runFaults(ctx context.Context, env measure.Env, into *report.Scenario, accounts, rate int, names ...string) error {
	rounds := min(env.Rounds, maxRounds)
	if env.Quick {
		accounts, rounds, names = min(accounts, quickAccounts), 1, names[:1]
	}
	for i, name := range names {
		var figures []report.Figure
		for round := range rounds {
			env.Step(i*rounds+round, len(names)*rounds, name)
			r := faults.Measure(ctx, name, harness.Options{
				BinDir: env.BinDir, Dir: filepath.Join(env.Dir, fmt.Sprintf("%s%d", name, round)), Clientes: accounts, Rate: rate, Seed: env.Seed})
			if r.Err != "" {
				return errors.New(r.Err)
			}
			for _, f := range r.Figures {
				figures = add(figures, name, f)
			}
		}
		into.Figures = append(into.Figures, figures...)
	}
	into.Plots = append(into.Plots, gapPlot(into, names))
	return nil
}

// gapPlot plots how long sessions were offline in each scenario.
func gapPlot(s *report.Scenario, names []string) report.Plot {
	p := report.Plot{File: s.Name + "-gaps.svg", Title: "Downtime per account, measured at the emulator", Y: "ms", Bars: true, Labels: names}
	for _, q := range []string{"median", "p99"} {
		series := report.Series{Name: q}
		for _, name := range names {
			y := 0.0
			for _, f := range s.Figures {
				if f.Name == reportName(name, "downtime "+q) || f.Name == reportName(name, "time to login "+q) {
					y = f.Median()
				}
			}
			series.Y = append(series.Y, y)
		}
		p.Series = append(p.Series, series)
	}
	return p
}

// add adds a fault scenario's figure as the value of one more round, unless the figure is unknown or of no interest.
func add(figures []report.Figure, scenario string, f report.Figure) []report.Figure {
	if len(f.Values) == 0 || !slices.ContainsFunc(reportedFigures, func(t string) bool { return strings.HasPrefix(f.Name, t) }) {
		return figures
	}
	f.Name = reportName(scenario, f.Name)
	at := slices.IndexFunc(figures, func(have report.Figure) bool { return have.Name == f.Name })
	if at < 0 {
		return append(figures, f)
	}
	figures[at].Values = append(figures[at].Values, f.Values...)
	return figures
}

package large

import (
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

// MassStart measures whether nodes keep their leases while all their accounts log in at once.
type MassStart struct {
	Clientes int `default:"6000" help:"Number of paired accounts."`
	Nodes    int `default:"3" help:"Number of nodes."`
	Starts   int `default:"10" help:"Number of starts of each build. It replaces --rounds."`
}

// Name implements [measure.Scenario].
func (m *MassStart) Name() string { return "mass-start" }

// About implements [measure.Scenario].
func (m *MassStart) About() string {
	return "Thousands of accounts start at once with --start-rate 0, several times: lost leases, nodes that exit, and the time until all " +
		"accounts are READY."
}

// Run implements [measure.Scenario].
func (m *MassStart) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *m
	if env.Quick {
		o.Clientes, o.Starts = min(o.Clientes, 300), min(o.Starts, 2)
	}
	env.Rounds = o.Starts
	clusters := make(map[string]*fixture)
	for _, program := range releases.Programs(env) {
		env.Step(0, 1, "creating accounts, "+releases.Name(program))
		if clusters[program], err = newFixture(ctx, env, testbed.Config{Nodes: o.Nodes, Program: program}, o.Clientes); err != nil {
			return err
		}
		defer func() { err = clusters[program].CloseAfter(err) }()
	}
	err = releases.Compare(env, into, releases.Trial{Name: "starting", Run: func(program string, record releases.Record) error {
		return clusters[program].startAll(ctx, record, func(note string) { into.Note("In %s, %s", releases.Name(program), note) })
	}})
	for _, program := range releases.Programs(env) {
		if left := timesLeft(clusters[program].logs()); left != nil {
			into.Note("In %s, the least time that a node logged as left on its lease was %v.", releases.Name(program), slices.Min(left))
		}
	}
	into.Note("All nodes are killed between two starts. Counts are totals over %d starts. A node that exits counts as one lost lease, and "+
		"its other counters are lost with it.", o.Starts)
	return err
}

// startAll starts the nodes, waits until all accounts are READY, and kills the nodes again.
func (f *fixture) startAll(ctx context.Context, record releases.Record, note func(string)) error {
	start := time.Now()
	if err := f.startNodes(ctx); err != nil {
		return err
	}
	err := f.awaitAllReady(ctx)
	took := testbed.Millis(time.Since(start))
	if errors.Is(err, errAllExited) {
		took = math.NaN() // the report omits it
	} else if err != nil {
		return err
	}
	exited := f.exited()
	for _, n := range exited {
		code, _ := n.Wait(ctx) // returns immediately
		note(fmt.Sprintf("%s exited with code %d. Its last warnings and errors:\n\n```\n%s```", n.Name(), code, lastProblems(n.Log())))
	}
	lost, err1 := f.sum(leasesLostMetric)
	failed, err2 := f.sum(`session_manager_lease_renewals_total{outcome="failed"}`)
	polls, err3 := f.sum(`session_manager_store_polls_total{outcome="ok"}`)
	if err := errors.Join(err1, err2, err3); err != nil {
		return err
	}
	record(releases.Figure{Name: "leases lost", MustBeZero: true}, lost+float64(len(exited)))
	record(releases.Figure{Name: "nodes that exited", MustBeZero: true}, float64(len(exited)))
	record(releases.Figure{Name: "failed lease renewals", Total: true}, failed)
	record(releases.Figure{Name: "heartbeats to the database because a renewal was late", Total: true}, polls)
	record(releases.Figure{Name: "time until all are READY", Unit: "ms", Main: true}, took)
	if _, err := f.Cluster.CheckReferee(ctx); err != nil {
		return err
	}
	return f.killNodes(ctx)
}

// lastProblems returns the end of a log without its info lines, of which every login adds several.
func lastProblems(log string) string {
	const maxLines = 30
	lines := slices.DeleteFunc(slices.Collect(strings.Lines(log)), func(line string) bool { return strings.Contains(line, " level=INFO ") })
	return strings.Join(lines[max(0, len(lines)-maxLines):], "")
}

// logs returns the logs of all runs of all nodes.
func (f *fixture) logs() (all string) {
	for _, n := range f.Nodes() {
		all += n.Log()
	}
	return all
}

// leftPattern matches a log line about a lease that says how much of it is left. No metric has that figure.
var leftPattern = regexp.MustCompile(` lease=\S+ left=(\S+)`)

// timesLeft returns the remaining times of leases that a log mentions.
func timesLeft(log string) (all []time.Duration) {
	for _, match := range leftPattern.FindAllStringSubmatch(log, -1) {
		if left, err := time.ParseDuration(match[1]); err == nil {
			all = append(all, left)
		}
	}
	return all
}

package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

// Thresholds, and the numbers of sessions from which they apply.
const (
	maxSessionMemory   = 1.15 // relative to bare whatsmeow's memory per session
	maxSessionKB       = 130
	maxResidentGB      = 1.6 // for one node with 10,000 sessions
	maxIdleCores       = 0.3
	minSessionsForKB   = 5_000
	minSessionsForNode = 10_000
)

// Idle measures the cost of a connected session without traffic.
type Idle struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Sessions int           `default:"5000" help:"Number of accounts in the comparison with plain whatsmeow."`
	Most     int           `default:"10000" help:"Number of accounts in the single-node capacity test. 0 skips this test."`
	Watch    time.Duration `default:"30s" help:"Duration of the CPU measurement. Each account sends a keep-alive every 20 to 30 s."`
}

// Name implements [measure.Scenario].
func (i *Idle) Name() string { return "idle" }

// About implements [measure.Scenario].
func (i *Idle) About() string {
	return "Memory, goroutines and CPU of idle connected accounts, compared with plain whatsmeow in one process. Also measures a single " +
		"node with a large number of accounts."
}

// idleRounds can be small, because each figure aggregates thousands of sessions.
const idleRounds = 3

// Run implements [measure.Scenario].
func (i *Idle) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o, rounds := *i, min(env.Rounds, idleRounds)
	if env.Quick {
		rounds, o.Sessions, o.Watch = 1, min(o.Sessions, 300), min(o.Watch, time.Second)
		if o.Most > 2*o.Sessions {
			o.Most = 0 // too many for a quick run
		}
	}
	step := func(n int, what string) { env.Step(n, 2*rounds+3, what) }
	step(0, "measuring memory without accounts")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: o.Store, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	emptyNode, err := tb.SettledMemory(ctx, tb.FirstNode().PID(), testbed.CollectNode(tb.FirstNode()))
	if err != nil {
		return err
	}
	emptyRival, err := tb.SettledMemory(ctx, tb.Rival.PID(), tb.Rival.Collect)
	if err != nil {
		return err
	}
	step(1, "creating accounts")
	if err := tb.SeedRival(ctx, 1, o.Sessions); err != nil {
		return err
	}
	if err := tb.SeedAccounts(ctx, 1, o.Sessions); err != nil {
		return err
	}
	var product, bare []testbed.Usage
	for round := range rounds {
		at := 2 + 2*round
		err := testbed.Alternate(round,
			func() error {
				step(at+round%2, fmt.Sprintf("session-manager, round %d", round+1))
				usage, err := tb.IdleNode(ctx, o.Sessions, o.Watch)
				product = append(product, usage.Less(emptyNode))
				return err
			},
			func() error {
				step(at+1-round%2, fmt.Sprintf("plain whatsmeow, round %d", round+1))
				usage, err := tb.IdleRival(ctx, o.Watch)
				bare = append(bare, usage.Less(emptyRival))
				return err
			})
		if err != nil {
			return err
		}
	}
	o.record(into, product, bare, emptyNode, emptyRival)
	memory := testbed.NewChart("idle-memory.svg", "Memory per idle account", "KB")
	memory.Add(fmt.Sprintf("%s, %d accounts", testbed.DatabaseName(o.Store), o.Sessions), perRound(product, testbed.Usage.PerSession),
		perRound(bare, testbed.Usage.PerSession))
	memory.AddTo(into)
	into.Notes = append(into.Notes,
		"Memory is resident memory after two garbage collections, once it has stopped shrinking. The memory of the same process without "+
			"accounts is subtracted and reported separately. Neither process is forced to release any other memory.")
	if o.Most > o.Sessions {
		step(2+2*rounds, fmt.Sprintf("%d accounts on one node", o.Most))
		tb.Rival.Kill()
		if err := tb.SeedAccounts(ctx, testbed.AccountIDs(o.Sessions + 1)[o.Sessions], o.Most-o.Sessions); err != nil {
			return err
		}
		many, err := tb.IdleNode(ctx, o.Most, o.Watch)
		if err != nil {
			return err
		}
		o.recordFullNode(into, many)
	}
	return tb.CheckReferee(ctx)
}

// perRound extracts one figure from every round.
func perRound(rounds []testbed.Usage, figure func(testbed.Usage) float64) []float64 {
	var values []float64
	for _, r := range rounds {
		values = append(values, figure(r))
	}
	return values
}

package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

// Thresholds, relative to bare whatsmeow.
const (
	maxRestartTime = 1.5  // time
	maxPairingCPU  = 0.25 // CPU
)

// Start measures session startup in three cases: on demand by a request, after a node restart, and at the first
// pairing.
type Start struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Sessions int      `default:"1000" help:"Number of paired accounts on the restarted node."`
	Lazy     int      `default:"20" help:"Accounts started on demand per round, one at a time."`
	Pairings int      `default:"10" help:"Sequential first pairings per round, each with all 812 prekeys. 0 skips this test."`
}

// Name implements [measure.Scenario].
func (s *Start) Name() string { return "start" }

// About implements [measure.Scenario].
func (s *Start) About() string {
	return "Time and CPU to start accounts after a node restart, on demand and at first pairing, compared with plain whatsmeow."
}

// Run implements [measure.Scenario].
func (s *Start) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *s
	if env.Quick {
		o.Sessions, o.Lazy, o.Pairings, o.Stores = min(o.Sessions, 100), min(o.Lazy, 5), min(o.Pairings, 2), o.Stores[len(o.Stores)-1:]
	}
	charts := startCharts{
		restart: testbed.NewChart("start-restart.svg",
			fmt.Sprintf("Time from process start until all %d accounts are READY", o.Sessions), "ms"),
		pairing: testbed.NewChart("start-pairing.svg", "CPU per first pairing, including the database", "ms"),
	}
	for i, store := range o.Stores {
		steps := 2 + 2*env.Rounds
		step := func(n int, what string) {
			env.Step(i*steps+n, len(o.Stores)*steps, testbed.DatabaseName(store)+", "+what)
		}
		if err := o.restarts(ctx, env, store, step, into, charts); err != nil {
			return fmt.Errorf("%s: restart: %w", store, err)
		}
		if o.Pairings == 0 {
			continue
		}
		if err := o.pairings(ctx, env, store, step, into, charts); err != nil {
			return fmt.Errorf("%s: first pairing: %w", store, err)
		}
	}
	charts.restart.AddTo(into)
	charts.pairing.AddTo(into)
	into.Notes = append(into.Notes, fmt.Sprintf("Plain whatsmeow logs in %d accounts concurrently. Both sides are timed from process start.",
		baseline.LoginConcurrency))
	return nil
}

type startCharts struct{ restart, pairing *testbed.Chart }

// restarts measures a restart and lazy starts with one kind of store.
func (s *Start) restarts(ctx context.Context, env measure.Env, store string, step func(int, string), into *report.Scenario,
	charts startCharts) (err error) {
	step(0, fmt.Sprintf("creating %d accounts", s.Sessions))
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	if err := tb.SeedAccounts(ctx, 1, s.Sessions); err != nil {
		return err
	}
	if err := tb.SeedRival(ctx, 1, s.Sessions); err != nil {
		return err
	}
	if err := tb.AwaitReady(ctx, s.Sessions); err != nil {
		return err
	}
	var took, cpu, storeCPU, lazy [2][]float64
	for round := range env.Rounds {
		step(1+round, fmt.Sprintf("restarts and on-demand starts, round %d", round+1))
		extra := round * s.Lazy // accounts from earlier rounds' lazy starts restart too
		err := testbed.Alternate(round,
			func() error { return tb.Restart(ctx, s.Sessions+extra, &took[0], &cpu[0], &storeCPU[0]) },
			func() error { return tb.RestartRival(ctx, &took[1], &cpu[1], &storeCPU[1]) })
		if err != nil {
			return err
		}
		for n := range s.Lazy {
			c := ownership.Cliente(s.Sessions + extra + n + 1)
			err := testbed.Alternate(n, func() error { return lazyStart(ctx, tb, c, &lazy[0]) },
				func() error { return lazyStartRival(ctx, tb, int(c), &lazy[1]) })
			if err != nil {
				return err
			}
		}
	}
	database := testbed.DatabaseName(store)
	charts.restart.Add(database, took[0], took[1])
	prefix := fmt.Sprintf("%s, restart with %d accounts: ", database, s.Sessions)
	into.AtMost(maxRestartTime, prefix+"time until all are READY, relative to plain whatsmeow", "x", testbed.Ratios(took[0], took[1])...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		into.Record(prefix+side+", time until all are READY", "ms", took[i]...)
		into.Record(prefix+side+", CPU per account", "ms", cpu[i]...)
		if store == cluster.Postgres {
			into.Record(prefix+side+", database CPU per account", "ms", storeCPU[i]...)
		}
		if s.Lazy == 0 {
			continue
		}
		into.Record(fmt.Sprintf("%s, on-demand account start: %s, median latency", database, side), "ms", quantile.Of(lazy[i], 0.5))
		into.Record(fmt.Sprintf("%s, on-demand account start: %s, latency p99", database, side), "ms", quantile.Of(lazy[i], 0.99))
	}
	if store == cluster.Postgres {
		all := s.Sessions + env.Rounds*s.Lazy
		var discarded []float64
		counts, err := tb.CountStatements(ctx, "account during a restart, including shutdown", float64(all), into,
			func() error { return tb.Restart(ctx, all, &discarded, &discarded, &discarded) },
			func() error { return tb.RestartRival(ctx, &discarded, &discarded, &discarded) })
		if err != nil {
			return err
		}
		testbed.RecordStatements(into, database+", restart: ", "account", counts)
	}
	return tb.CheckReferee(ctx)
}

// lazyPoll is the interval for polling whether a session is READY.
const lazyPoll = 2 * time.Millisecond

// lazyStart requests an account that is paired but has never been started, and appends the time until it is READY.
func lazyStart(ctx context.Context, tb *testbed.Testbed, c ownership.Cliente, took *[]float64) error {
	if err := tb.SeedAccounts(ctx, c, 1); err != nil {
		return err
	}
	start := time.Now()
	if err := tb.AwaitAccount(ctx, c, lazyPoll); err != nil {
		return err
	}
	*took = append(*took, testbed.Millis(time.Since(start)))
	return nil
}

func lazyStartRival(ctx context.Context, tb *testbed.Testbed, n int, took *[]float64) error {
	if err := tb.SeedRival(ctx, n, 1); err != nil {
		return err
	}
	start := time.Now()
	if err := tb.Rival.Connect(ctx, testbed.RivalNumber(n)); err != nil {
		return err
	}
	*took = append(*took, testbed.Millis(time.Since(start)))
	return nil
}

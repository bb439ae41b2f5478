// Package costs compares what two builds cost, or one build with and without encryption.
//
// There is one comparison (compare.go). It sets up a testbed for each side, and runs the same steps on both in turns. Each step measures
// one kind of work (messages.go, files.go and nodes.go). The exported types are its presets (presets.go): each is a scenario of
// "bench measure" that chooses the steps, and whose fields are the scenario's flags.
package costs

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
)

// trial is a testbed, and the steps that run on it in each round.
type trial struct {
	name   string         // starts the names of its figures
	config testbed.Config // Nodes defaults to 1
	// conversations is the number of accounts that follow the standard workload. Their testbed lasts for all rounds. If there are none,
	// each round starts with an empty testbed.
	conversations int
	encrypted     bool // compares an encrypted store with an unencrypted one, instead of two builds
	steps         []step
}

// step measures one kind of work on one side.
type step func(ctx context.Context, a *testbed.Accounts, record releases.Record) error

// compare runs the trials in sequence.
func compare(ctx context.Context, env measure.Env, into *report.Scenario, trials ...trial) error {
	for _, t := range trials {
		if err := t.run(ctx, env, into); err != nil {
			return err
		}
	}
	return nil
}

// run runs all rounds of a trial on both sides.
func (t trial) run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	other := ""
	if t.encrypted {
		other = "an unencrypted store"
		env.Former = filepath.Join(env.BinDir, "session-manager")
	}

	sides := make(map[string]*testbed.Accounts) // by program
	defer func() {
		for _, a := range sides {
			err = a.CloseAfter(err)
		}
	}()

	return releases.Compare(env, into, releases.Trial{Name: t.name, Other: other, Run: func(program string, record releases.Record) error {
		if sides[program] == nil {
			a, err := t.start(ctx, env, program)
			if err != nil {
				return err
			}
			sides[program] = a
		}

		a := sides[program]
		err := t.runSteps(ctx, a, record)
		if t.conversations == 0 {
			delete(sides, program)
			err = a.CloseAfter(err)
		}
		return err
	}})
}

// runSteps runs one round on one side.
func (t trial) runSteps(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	for _, step := range t.steps {
		err := step(ctx, a, func(f releases.Figure, value float64) {
			f.Name = t.name + ": " + f.Name
			record(f, value)
		})
		if err != nil {
			return err
		}
	}
	return a.CheckReferee(ctx)
}

// start starts the testbed of a program. The caller closes it.
func (t trial) start(ctx context.Context, env measure.Env, program string) (*testbed.Accounts, error) {
	config := t.config
	config.Nodes = max(config.Nodes, 1)
	config.Program = program
	config.Standalone = true
	config.NodeArgs = []string{cluster.AllowPrivate}
	tb, err := testbed.Start(ctx, env, config)
	if err != nil {
		return nil, err
	}

	a := &testbed.Accounts{Testbed: tb}
	if t.encrypted && program == "" {
		err = encryptStore(ctx, tb)
	}
	if err == nil && t.conversations > 0 {
		a, err = tb.NewConversations(ctx, t.conversations)
	}
	if err != nil {
		return nil, tb.CloseAfter(err)
	}
	return a, nil
}

// encryptStore restarts a single node with an encrypted store.
func encryptStore(ctx context.Context, tb *testbed.Testbed) error {
	if err := tb.Drain(ctx); err != nil {
		return err
	}

	file := filepath.Join(tb.Dir(), "store-key")
	for _, args := range [][]string{
		{"store-key", "new", "--file", file},
		{"encrypt", "--store", tb.Store.URL(), "--store-key-file", file, "--yes"},
	} {
		if out, err := exec.CommandContext(ctx, filepath.Join(tb.Env.BinDir, "session-manager"), args...).CombinedOutput(); err != nil {
			return fmt.Errorf("session-manager %s: %w: %s", args[0], err, out)
		}
	}

	tb.FirstNode().SetExtraArgs("--store-key-file", file)
	return tb.StartAgain(ctx)
}

// onStores returns a trial of the standard workload for each kind of store.
func onStores(stores []string, accounts int, steps ...step) []trial {
	var trials []trial
	for _, store := range stores {
		trials = append(trials, trial{
			name: testbed.DatabaseName(store), config: testbed.Config{Store: store}, conversations: accounts, steps: steps,
		})
	}
	return trials
}

// cost returns a main figure for which less is better.
func cost(name, unit string) releases.Figure {
	return releases.Figure{Name: name, Unit: unit, Main: true}
}

// rate is like cost, for operations per second.
func rate(name string) releases.Figure {
	return releases.Figure{Name: name, Unit: "1/s", HigherIsBetter: true, Main: true}
}

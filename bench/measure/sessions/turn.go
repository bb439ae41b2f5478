package sessions

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
)

// Turn compares the CPU of a conversation turn with bare whatsmeow's.
type Turn struct {
	Stores   []string      `default:"sqlite,postgres" help:"Databases to test."`
	Clientes int           `default:"50" help:"Number of accounts."`
	Rate     int           `default:"50" help:"Turns per second."`
	For      time.Duration `default:"10s" help:"Duration of a round."`
}

// Name implements [measure.Scenario].
func (t *Turn) Name() string { return "turn" }

// About implements [measure.Scenario].
func (t *Turn) About() string {
	return "CPU of a conversation turn at a steady rate: a received text, a reply with `POST /send`, two receipts, and their webhooks. " +
		"Plain whatsmeow replies from its event handler, and neither stores nor forwards events."
}

// Run implements [measure.Scenario].
func (t *Turn) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *t
	if o.Clientes <= 0 || o.Rate <= 0 || o.For < time.Second {
		return errors.New("--turn-clientes and --turn-rate must be positive, and --turn-for at least 1s")
	}
	if env.Quick {
		o.Clientes = min(o.Clientes, 10)
		o.For = min(o.For, 2*time.Second)
	}

	chart := testbed.NewChart("turn-cpu.svg", "CPU per conversation turn, including the database", "ms")
	for i, store := range o.Stores {
		if err := o.measureStore(ctx, env, i, into, chart); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	chart.AddTo(into)
	return nil
}

// measureStore runs the scenario with the nth kind of store.
func (t *Turn) measureStore(ctx context.Context, env measure.Env, nth int, into *report.Scenario, chart *testbed.Chart) (err error) {
	store := t.Stores[nth]
	database := testbed.DatabaseName(store)
	steps := env.Rounds + 1

	env.Step(nth*steps, len(t.Stores)*steps, "creating accounts on "+database)
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewConversations(ctx, t.Clientes)
	if err != nil {
		return err
	}

	var product, rival testbed.Samples
	for round := range env.Rounds {
		env.Step(nth*steps+1+round, len(t.Stores)*steps, fmt.Sprintf("conversing on %s, round %d", database, round+1))
		err := testbed.Alternate(round,
			func() error { return a.Converse(ctx, t.Rate, t.For, &product) },
			func() error { return a.ConverseRival(ctx, t.Rate, t.For, &rival) })
		if err != nil {
			return err
		}
	}

	chart.Add(database, testbed.TotalCPU(product), testbed.TotalCPU(rival))
	name := database + ": CPU per turn including the database"
	into.Highlight(name+", relative to plain whatsmeow", "x", testbed.Ratios(testbed.TotalCPU(product), testbed.TotalCPU(rival))...)
	into.Highlight(name+", "+testbed.ProductName, "ms", testbed.TotalCPU(product)...)
	into.Highlight(name+", "+testbed.RivalName, "ms", testbed.TotalCPU(rival)...)
	if store == cluster.Postgres {
		into.Highlight(database+": database CPU per turn, "+testbed.ProductName, "ms", product.StoreCPU...)
		into.Highlight(database+": database CPU per turn, "+testbed.RivalName, "ms", rival.StoreCPU...)
	}
	return tb.CheckReferee(ctx)
}

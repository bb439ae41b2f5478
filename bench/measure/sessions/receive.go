package sessions

import (
	"context"
	"fmt"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
)

// maxReceiveCPU is relative to the CPU of bare whatsmeow, which neither stores nor forwards messages.
const maxReceiveCPU = 1.6

// Receive measures the throughput of incoming messages until their acknowledgement. The product acknowledges a message
// after storing it, and bare whatsmeow after decrypting it.
type Receive struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Accounts int      `default:"100" help:"Number of accounts that receive concurrently."`
	Each     int      `default:"20" help:"Messages per account per round."`
}

// Name implements [measure.Scenario].
func (r *Receive) Name() string { return "receive" }

// About implements [measure.Scenario].
func (r *Receive) About() string {
	return "Throughput of incoming messages, measured until acknowledgement. session-manager acknowledges a message after storing it; " +
		"plain whatsmeow does so after decrypting it."
}

// Run implements [measure.Scenario].
func (r *Receive) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *r
	if env.Quick {
		o.Accounts, o.Each, o.Stores = min(o.Accounts, 40), min(o.Each, 5), o.Stores[len(o.Stores)-1:]
	}
	rate := testbed.NewChart("receive-rate.svg", "Receive throughput, until acknowledgement", "messages/s")
	for i, store := range o.Stores {
		if err := o.measureStore(ctx, env, store, i, into, rate); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	rate.AddTo(into)
	into.Notes = append(into.Notes,
		"Messages are encrypted and queued in the emulator before timing starts, then delivered in one burst.",
		"Plain whatsmeow acknowledges a message before it is stored, so messages in flight are lost if the process crashes.")
	return nil
}

// measureStore runs the scenario with one kind of store.
func (r *Receive) measureStore(ctx context.Context, env measure.Env, store string, nth int, into *report.Scenario,
	rate *testbed.Chart) (err error) {
	steps, database := env.Rounds+1, testbed.DatabaseName(store)
	env.Step(nth*steps, len(r.Stores)*steps, "creating accounts on "+database)
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewConversations(ctx, r.Accounts)
	if err != nil {
		return err
	}
	var both [2]testbed.Samples
	var delivered testbed.Samples // the product, with a webhook for all events
	for round := range env.Rounds {
		env.Step(nth*steps+1+round, len(r.Stores)*steps, fmt.Sprintf("receiving on %s, round %d", database, round+1))
		err := testbed.Alternate(round,
			func() error {
				return a.Receive(ctx, a.ProductSide(), r.Accounts, r.Each, &both[0])
			},
			func() error { return a.Receive(ctx, a.RivalSide(), r.Accounts, r.Each, &both[1]) })
		if err != nil {
			return err
		}
		if _, err := a.ReceiveAtWebhook(ctx, r.Accounts, r.Each, &delivered); err != nil {
			return err
		}
	}
	rate.Add(database, both[0].Rate, both[1].Rate)
	prefix := fmt.Sprintf("%s, %d concurrent receivers: ", database, r.Accounts)
	into.Record(prefix+"throughput relative to plain whatsmeow", "x", testbed.Ratios(both[0].Rate, both[1].Rate)...)
	into.Record(prefix+"CPU per message including the database, relative to plain whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))...)
	into.Record(prefix+"throughput with a webhook relative to no webhook", "x", testbed.Ratios(delivered.Rate, both[0].Rate)...)
	into.AtMost(maxReceiveCPU, prefix+"CPU per message including the database and webhook delivery, relative to plain whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(delivered), testbed.TotalCPU(both[1]))...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		into.Highlight(prefix+side+", throughput", "1/s", both[i].Rate...)
		into.Record(prefix+side+", CPU per message", "ms", both[i].CPU...)
		if store == cluster.Postgres {
			into.Record(prefix+side+", database CPU per message", "ms", both[i].StoreCPU...)
		}
	}
	if store == cluster.Postgres {
		var discarded testbed.Samples
		counts, err := tb.CountStatements(ctx, "received message", float64(r.Accounts*testbed.CountedTexts), into,
			func() error {
				return a.Receive(ctx, a.ProductSide(), r.Accounts, testbed.CountedTexts, &discarded)
			},
			func() error {
				return a.Receive(ctx, a.RivalSide(), r.Accounts, testbed.CountedTexts, &discarded)
			})
		if err != nil {
			return err
		}
		testbed.RecordStatements(into, prefix, "message", counts)
	}
	return tb.CheckReferee(ctx)
}

package sessions

import (
	"context"
	"fmt"
	"strings"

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
	Stores   []string `default:"sqlite,postgres" help:"Kinds of store."`
	Accounts int      `default:"100" help:"How many accounts are written to at once."`
	Each     int      `default:"20" help:"Messages to each of them in a round."`
}

// Name implements [measure.Scenario].
func (r *Receive) Name() string { return "receive" }

// About implements [measure.Scenario].
func (r *Receive) About() string {
	return "Messages a second from phones until they are acknowledged: by session-manager once they are stored, by bare whatsmeow once " +
		"they are decrypted."
}

// Params implements [measure.Scenario].
func (r *Receive) Params() map[string]string {
	return map[string]string{"stores": strings.Join(r.Stores, ","), "accounts": fmt.Sprint(r.Accounts), "each": fmt.Sprint(r.Each)}
}

// Run implements [measure.Scenario].
func (r *Receive) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *r
	if env.Quick {
		o.Accounts, o.Each, o.Stores = min(o.Accounts, 40), min(o.Each, 5), o.Stores[len(o.Stores)-1:]
	}
	rate := testbed.NewChart("receive-rate.svg", "Messages a second until they are acknowledged", "messages / s")
	for i, store := range o.Stores {
		if err := o.measureStore(ctx, env, store, i, into, rate); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	rate.AddTo(into)
	into.Notes = append(into.Notes,
		"The messages are encrypted and queued at the emulator before the clock starts, and then delivered all at once.",
		"Bare whatsmeow acknowledges before anybody has stored the message: what is under way when its process dies is lost.")
	return nil
}

// measureStore runs the scenario with one kind of store.
func (r *Receive) measureStore(ctx context.Context, env measure.Env, store string, nth int, into *report.Scenario,
	rate *testbed.Chart) (err error) {
	steps := env.Rounds + 1
	env.Step(nth*steps, len(r.Stores)*steps, "accounts over "+store)
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewAccounts(ctx, r.Accounts)
	if err != nil {
		return err
	}
	rival := func(i int) string { return testbed.RivalNumber(i + 1) }
	for _, number := range []func(int) string{testbed.ProductOf, rival} { // warm up: the first message consumes a prekey
		var discarded testbed.Samples
		if err := a.Receive(ctx, r.Accounts, 1, number, a.FirstNode().PID(), &discarded); err != nil {
			return err
		}
	}
	var both [2]testbed.Samples
	var delivered testbed.Samples // the product, with a webhook for all events
	for round := range env.Rounds {
		env.Step(nth*steps+1+round, len(r.Stores)*steps, fmt.Sprintf("messages over %s, round %d", store, round+1))
		err := testbed.Alternate(round,
			func() error {
				return a.Receive(ctx, r.Accounts, r.Each, testbed.ProductOf, a.FirstNode().PID(), &both[0])
			},
			func() error { return a.Receive(ctx, r.Accounts, r.Each, rival, a.Testbed.Rival.PID(), &both[1]) })
		if err != nil {
			return err
		}
		if _, err := a.ReceiveAtWebhook(ctx, r.Accounts, r.Each, &delivered); err != nil {
			return err
		}
	}
	rate.Add(store, both[0].Rate, both[1].Rate)
	prefix := fmt.Sprintf("%s, %d at once: ", store, r.Accounts)
	into.Record(prefix+"messages a second, against bare whatsmeow", "x", testbed.Ratios(both[0].Rate, both[1].Rate)...)
	into.Record(prefix+"CPU per message with the store's, against bare whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))...)
	into.Record(prefix+"messages a second while a webhook gets them, against without", "x", testbed.Ratios(delivered.Rate, both[0].Rate)...)
	into.AtMost(maxReceiveCPU, prefix+"CPU per message stored and delivered to a webhook, with the store's, against bare whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(delivered), testbed.TotalCPU(both[1]))...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		into.Record(prefix+side+", messages a second", "1/s", both[i].Rate...)
		into.Record(prefix+side+", CPU per message", "ms", both[i].CPU...)
		if store == cluster.Postgres {
			into.Record(prefix+side+", Postgres's CPU per message", "ms", both[i].StoreCPU...)
		}
	}
	if store == cluster.Postgres {
		var discarded testbed.Samples
		counts, err := tb.CountStatements(ctx, "message", float64(r.Accounts*testbed.CountedTexts), into,
			func() error {
				return a.Receive(ctx, r.Accounts, testbed.CountedTexts, testbed.ProductOf, a.FirstNode().PID(), &discarded)
			},
			func() error {
				return a.Receive(ctx, r.Accounts, testbed.CountedTexts, rival, a.Testbed.Rival.PID(), &discarded)
			})
		if err != nil {
			return err
		}
		testbed.RecordStatements(into, prefix, "message", counts)
	}
	return tb.CheckReferee(ctx)
}

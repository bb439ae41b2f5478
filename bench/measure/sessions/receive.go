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

// barReceived is × bare whatsmeow's CPU, which neither stores what it receives nor hands it on.
const barReceived = 1.6

// Receive measures messages a second from phones to accounts, until each is acknowledged: which
// the product does once it is stored, and bare whatsmeow once it is decrypted.
type Receive struct {
	Stores   []string `default:"sqlite,postgres" help:"Kinds of store."`
	Accounts int      `default:"100" help:"How many accounts are written to at once."`
	Each     int      `default:"20" help:"Messages to each of them in a round."`
}

// Name returns receive.
func (r *Receive) Name() string { return "receive" }

// About says what it measures.
func (r *Receive) About() string {
	return "Messages a second from phones until they are acknowledged: by session-manager once they are stored, by bare whatsmeow once " +
		"they are decrypted."
}

// Params returns the scenario's sizes.
func (r *Receive) Params() map[string]string {
	return map[string]string{"stores": strings.Join(r.Stores, ","), "accounts": fmt.Sprint(r.Accounts), "each": fmt.Sprint(r.Each)}
}

// Run measures.
func (r *Receive) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *r
	if env.Quick {
		o.Accounts, o.Each, o.Stores = min(o.Accounts, 40), min(o.Each, 5), o.Stores[len(o.Stores)-1:]
	}
	rate := testbed.NewChart("receive-rate.svg", "Messages a second until they are acknowledged", "messages / s")
	for i, store := range o.Stores {
		if err := o.over(ctx, env, store, i, into, rate); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	rate.AddTo(into)
	into.Notes = append(into.Notes,
		"The messages are encrypted and queued at the emulator before the clock starts, and then delivered all at once.",
		"Bare whatsmeow acknowledges before anybody has stored the message: what is under way when its process dies is lost.")
	return nil
}

// over measures with one kind of store.
func (r *Receive) over(ctx context.Context, env measure.Env, store string, nth int, into *report.Scenario,
	rate *testbed.Chart) (err error) {
	steps := env.Rounds + 1
	env.Step(nth*steps, len(r.Stores)*steps, "accounts over "+store)
	a, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	w, err := a.NewAccounts(ctx, r.Accounts)
	if err != nil {
		return err
	}
	rival := func(i int) string { return testbed.RivalNumber(i + 1) }
	for _, number := range []func(int) string{testbed.ProductOf, rival} { // a first letter costs a prekey
		var none testbed.Samples
		if err := w.Receive(ctx, r.Accounts, 1, number, w.FirstNode().PID(), &none); err != nil {
			return err
		}
	}
	var both [2]testbed.Samples
	var delivered testbed.Samples // by the product, while a webhook waits for everything
	for round := range env.Rounds {
		env.Step(nth*steps+1+round, len(r.Stores)*steps, fmt.Sprintf("messages over %s, round %d", store, round+1))
		err := testbed.Alternate(round,
			func() error {
				return w.Receive(ctx, r.Accounts, r.Each, testbed.ProductOf, w.FirstNode().PID(), &both[0])
			},
			func() error { return w.Receive(ctx, r.Accounts, r.Each, rival, w.Testbed.Rival.PID(), &both[1]) })
		if err != nil {
			return err
		}
		if _, err := w.ReceiveAtWebhook(ctx, r.Accounts, r.Each, &delivered); err != nil {
			return err
		}
	}
	rate.Add(store, both[0].Rate, both[1].Rate)
	prefix := fmt.Sprintf("%s, %d at once: ", store, r.Accounts)
	into.Tell(prefix+"messages a second, against bare whatsmeow", "x", testbed.Ratios(both[0].Rate, both[1].Rate)...)
	into.Tell(prefix+"CPU per message with the store's, against bare whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))...)
	into.Tell(prefix+"messages a second while a webhook gets them, against without", "x", testbed.Ratios(delivered.Rate, both[0].Rate)...)
	into.AtMost(barReceived, prefix+"CPU per message stored and delivered to a webhook, with the store's, against bare whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(delivered), testbed.TotalCPU(both[1]))...)
	for i, who := range []string{testbed.ProductName, testbed.RivalName} {
		into.Tell(prefix+who+", messages a second", "1/s", both[i].Rate...)
		into.Tell(prefix+who+", CPU per message", "ms", both[i].CPU...)
		if store == cluster.Postgres {
			into.Tell(prefix+who+", Postgres's CPU per message", "ms", both[i].StoreCPU...)
		}
	}
	if store == cluster.Postgres {
		var none testbed.Samples
		counts, err := a.CountStatements(ctx, "message", float64(r.Accounts*testbed.CountedTexts), into,
			func() error {
				return w.Receive(ctx, r.Accounts, testbed.CountedTexts, testbed.ProductOf, w.FirstNode().PID(), &none)
			},
			func() error {
				return w.Receive(ctx, r.Accounts, testbed.CountedTexts, rival, w.Testbed.Rival.PID(), &none)
			})
		if err != nil {
			return err
		}
		testbed.RecordStatements(into, prefix, "message", counts)
	}
	return a.CheckReferee(ctx)
}

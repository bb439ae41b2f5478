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

// Thresholds.
const (
	minSendRatePostgres = 1.8 // relative to bare whatsmeow's texts per second, with 100 accounts
	minSendRateSQLite   = 1.5
	maxStatements       = 3 // store statements per text
	maxHopLatency       = 1 // ms that a hop adds to the p99 of /send
)

// Send compares the text throughput of one account, and of many concurrent ones, with bare whatsmeow's on both stores.
// It also measures the store statements per text, and the latency that forwarding adds.
type Send struct {
	Stores   []string `default:"sqlite,postgres" help:"Kinds of store."`
	Clientes int      `default:"100" help:"How many send at once; one alone is measured besides."`
	Each     int      `default:"40" help:"Texts that each of them sends in a round."`
	Alone    int      `default:"400" help:"Texts that the one alone sends in a round."`
	AtHand   bool     `help:"Have the phones decrypt while texts are timed, not after."`
	Hops     int      `default:"600" help:"Pairs of texts in a round, at the owner and through another node; with Postgres only. 0: none."`
}

// Name implements [measure.Scenario].
func (s *Send) Name() string { return "send" }

// About implements [measure.Scenario].
func (s *Send) About() string {
	return "Texts a second through POST /send, with idempotency keys and fence, against bare whatsmeow without either; statements per " +
		"text; what a hop adds."
}

// Params implements [measure.Scenario].
func (s *Send) Params() map[string]string {
	return map[string]string{"stores": strings.Join(s.Stores, ","), "clientes": fmt.Sprint(s.Clientes), "each": fmt.Sprint(s.Each),
		"alone": fmt.Sprint(s.Alone), "at-hand": fmt.Sprint(s.AtHand), "hops": fmt.Sprint(s.Hops)}
}

// Run implements [measure.Scenario].
func (s *Send) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *s
	if env.Quick {
		o.Clientes, o.Each, o.Alone, o.Hops = min(o.Clientes, 100), min(o.Each, 6), min(o.Alone, 40), min(o.Hops, 60)
	}
	charts := sendCharts{
		rate: testbed.NewChart("send-rate.svg", "Texts a second, by how many send at once", "texts / s"),
		cpu:  testbed.NewChart("send-cpu.svg", "CPU per text, the store's included", "ms"),
	}
	for i, store := range o.Stores {
		env.Step(i*(env.Rounds+2), len(o.Stores)*(env.Rounds+2), "accounts over "+store)
		if err := o.measureStore(ctx, env, store, i, into, charts); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	charts.rate.AddTo(into)
	charts.cpu.AddTo(into)
	if !o.AtHand {
		into.Notes = append(into.Notes,
			"Phones are away while texts are timed: they decrypt and acknowledge them afterwards, since the emulator's cost is not to be "+
				"counted and it shares the machine. What is left of it, and the callers, still take their part of both rates, so that the ratio "+
				"of rates understates the difference; CPU per text does not.")
	}
	return nil
}

type sendCharts struct{ rate, cpu *testbed.Chart }

// measureStore runs the scenario with one kind of store.
func (s *Send) measureStore(ctx context.Context, env measure.Env, store string, nth int, into *report.Scenario,
	charts sendCharts) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewAccounts(ctx, s.Clientes)
	if err != nil {
		return err
	}
	a.PhonesOnline = s.AtHand
	total := len(s.Stores) * (env.Rounds + 2)
	var single, many [2]testbed.Samples // product, rival
	for round := range env.Rounds {
		env.Step(nth*(env.Rounds+2)+1+round, total, fmt.Sprintf("texts over %s, round %d", store, round+1))
		for _, size := range []struct {
			accounts, each int
			into           *[2]testbed.Samples
		}{{1, s.Alone, &single}, {s.Clientes, s.Each, &many}} {
			err := testbed.Alternate(round,
				func() error { return a.SendTexts(ctx, size.accounts, size.each, &size.into[0]) },
				func() error { return a.SendRivalTexts(ctx, size.accounts, size.each, &size.into[1]) })
			if err != nil {
				return err
			}
		}
	}
	charts.record(into, store, 1, single)
	charts.record(into, store, s.Clientes, many)
	env.Step(nth*(env.Rounds+2)+1+env.Rounds, total, "statements and hops over "+store)
	if store == cluster.Postgres {
		if err := countStatements(ctx, a, into); err != nil {
			return err
		}
		if s.Hops > 0 {
			if err := measureHops(ctx, a, s.Hops, into); err != nil {
				return err
			}
		}
	}
	return tb.CheckReferee(ctx)
}

// record adds the figures for the given number of concurrent accounts.
func (c sendCharts) record(into *report.Scenario, store string, accounts int, both [2]testbed.Samples) {
	label := fmt.Sprintf("%s, %d at once", store, accounts)
	c.rate.Add(label, both[0].Rate, both[1].Rate)
	c.cpu.Add(label, testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))
	prefix := label + ": "
	ratio := testbed.Ratios(both[0].Rate, both[1].Rate)
	name := prefix + "texts a second, against bare whatsmeow"
	switch {
	case accounts < 100:
		into.Record(name, "x", ratio...)
	case store == cluster.Postgres:
		into.AtLeast(minSendRatePostgres, name, "x", ratio...)
	default:
		into.AtLeast(minSendRateSQLite, name, "x", ratio...)
	}
	into.Record(prefix+"CPU per text with the store's, against bare whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		s := both[i]
		into.Record(prefix+side+", texts a second", "1/s", s.Rate...)
		into.Record(prefix+side+", median", "ms", s.Median...)
		into.Record(prefix+side+", p99", "ms", s.P99...)
		into.Record(prefix+side+", CPU per text", "ms", s.CPU...)
		if store == cluster.Postgres {
			into.Record(prefix+side+", Postgres's CPU per text", "ms", s.StoreCPU...)
		}
	}
}

// countStatements records the Postgres statements per text.
func countStatements(ctx context.Context, a *testbed.Accounts, into *report.Scenario) error {
	var discarded testbed.Samples
	counts, err := a.CountStatements(ctx, "text", float64(a.Count*testbed.CountedTexts), into,
		func() error { return a.SendTexts(ctx, a.Count, testbed.CountedTexts, &discarded) },
		func() error { return a.SendRivalTexts(ctx, a.Count, testbed.CountedTexts, &discarded) })
	if err != nil {
		return err
	}
	into.AtMost(maxStatements, "store statements per text, without BEGIN and COMMIT", "", counts[0].Queries)
	into.Record("BEGIN, COMMIT and their like per text", "", counts[0].Control)
	into.Record("bare whatsmeow, store statements per text, without BEGIN and COMMIT", "", counts[1].Queries)
	into.Record("bare whatsmeow, BEGIN, COMMIT and their like per text", "", counts[1].Control)
	return nil
}

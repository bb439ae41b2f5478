package sessions

import (
	"context"
	"fmt"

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
	Stores   []string `default:"sqlite,postgres" help:"Databases to test."`
	Clientes int      `default:"100" help:"Number of concurrent senders. A single sender is also measured."`
	Each     int      `default:"40" help:"Messages per concurrent sender per round."`
	Alone    int      `default:"400" help:"Messages per round for the single sender."`
	AtHand   bool     `help:"Let recipient phones decrypt during the measurement instead of afterwards."`
	Hops     int      `default:"600" help:"Pairs of direct and forwarded messages per round (Postgres only). 0 skips this test."`
}

// Name implements [measure.Scenario].
func (s *Send) Name() string { return "send" }

// About implements [measure.Scenario].
func (s *Send) About() string {
	return "Text message throughput of POST /send, with idempotency keys and fencing, compared with plain whatsmeow, which has neither. " +
		"Also measures database queries per message and the latency added by forwarding."
}

// Run implements [measure.Scenario].
func (s *Send) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *s
	if env.Quick {
		o.Clientes, o.Each, o.Alone, o.Hops = min(o.Clientes, 100), min(o.Each, 6), min(o.Alone, 40), min(o.Hops, 60)
	}
	charts := sendCharts{
		rate: testbed.NewChart("send-rate.svg", "Send throughput by number of concurrent senders", "messages/s"),
		cpu:  testbed.NewChart("send-cpu.svg", "CPU per sent message, including the database", "ms"),
	}
	for i, store := range o.Stores {
		env.Step(i*(env.Rounds+2), len(o.Stores)*(env.Rounds+2), "creating accounts on "+testbed.DatabaseName(store))
		if err := o.measureStore(ctx, env, store, i, into, charts); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	charts.rate.AddTo(into)
	charts.cpu.AddTo(into)
	if !o.AtHand {
		into.Notes = append(into.Notes,
			"Recipient phones are offline during the measurement and decrypt and acknowledge the messages afterwards, because the emulator "+
				"shares the machine. Its remaining work and the load generator still reduce the throughput of both sides, so the throughput "+
				"ratio understates the difference. CPU per message is not affected.")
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
	a, err := tb.NewConversations(ctx, s.Clientes)
	if err != nil {
		return err
	}
	a.PhonesOnline = s.AtHand
	total := len(s.Stores) * (env.Rounds + 2)
	var single, many [2]testbed.Samples // product, rival
	for round := range env.Rounds {
		env.Step(nth*(env.Rounds+2)+1+round, total, fmt.Sprintf("sending on %s, round %d", testbed.DatabaseName(store), round+1))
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
	env.Step(nth*(env.Rounds+2)+1+env.Rounds, total, "measuring queries and forwarding on "+testbed.DatabaseName(store))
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
	database := testbed.DatabaseName(store)
	label, prefix := database+", 1 sender", database+", 1 sender: "
	if accounts != 1 {
		label, prefix = fmt.Sprintf("%s, %d senders", database, accounts), fmt.Sprintf("%s, %d concurrent senders: ", database, accounts)
	}
	c.rate.Add(label, both[0].Rate, both[1].Rate)
	c.cpu.Add(label, testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))
	ratio := testbed.Ratios(both[0].Rate, both[1].Rate)
	name := prefix + "throughput relative to plain whatsmeow"
	switch {
	case accounts < 100:
		into.Record(name, "x", ratio...)
	case store == cluster.Postgres:
		into.AtLeast(minSendRatePostgres, name, "x", ratio...)
	default:
		into.AtLeast(minSendRateSQLite, name, "x", ratio...)
	}
	into.Record(prefix+"CPU per message including the database, relative to plain whatsmeow", "x",
		testbed.Ratios(testbed.TotalCPU(both[0]), testbed.TotalCPU(both[1]))...)
	for i, side := range []string{testbed.ProductName, testbed.RivalName} {
		s := both[i]
		into.Highlight(prefix+side+", throughput", "1/s", s.Rate...)
		into.Record(prefix+side+", median latency", "ms", s.Median...)
		into.Record(prefix+side+", latency p99", "ms", s.P99...)
		into.Record(prefix+side+", CPU per message", "ms", s.CPU...)
		if store == cluster.Postgres {
			into.Record(prefix+side+", database CPU per message", "ms", s.StoreCPU...)
		}
	}
}

// countStatements records the Postgres statements per text.
func countStatements(ctx context.Context, a *testbed.Accounts, into *report.Scenario) error {
	var discarded testbed.Samples
	counts, err := a.CountStatements(ctx, "sent message", float64(a.Count*testbed.CountedTexts), into,
		func() error { return a.SendTexts(ctx, a.Count, testbed.CountedTexts, &discarded) },
		func() error { return a.SendRivalTexts(ctx, a.Count, testbed.CountedTexts, &discarded) })
	if err != nil {
		return err
	}
	into.AtMost(maxStatements, "database queries per message, excluding BEGIN and COMMIT", "", counts[0].Queries)
	into.Record("transaction control statements per message", "", counts[0].Control)
	into.Record("plain whatsmeow, database queries per message, excluding BEGIN and COMMIT", "", counts[1].Queries)
	into.Record("plain whatsmeow, transaction control statements per message", "", counts[1].Control)
	return nil
}

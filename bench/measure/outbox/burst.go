package outbox

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
)

const maxBurstLatency = 3 // threshold for the p99 of direct sends, relative to the usual

// Burst measures what direct sends notice when the outboxes of all accounts become due at the same moment.
type Burst struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Clientes int           `default:"1000" help:"Number of accounts, all on one node."`
	Each     int           `default:"2" help:"Items per account per round."`
	Rate     int           `default:"50" help:"Direct sends per second."`
	Usual    time.Duration `default:"20s" help:"Duration of the direct sends without a burst, per round."`
}

// Name implements [measure.Scenario].
func (b *Burst) Name() string { return "outbox-burst" }

// About implements [measure.Scenario].
func (b *Burst) About() string {
	return "Latency of POST /send while the outbox items of all accounts are due at the same moment, compared with an empty outbox. Also " +
		"measures the time until all items are sent."
}

// Run implements [measure.Scenario].
func (b *Burst) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *b
	if env.Quick {
		o.Clientes, o.Each, o.Usual = min(o.Clientes, 100), 1, min(o.Usual, 2*time.Second)
	}
	env.Step(0, env.Rounds+1, "creating accounts")
	f, err := start(ctx, env, o.Store, 1, o.Clientes)
	if err != nil {
		return err
	}
	defer func() { err = f.CloseAfter(err) }()
	var usual, during testbed.Latencies
	var seconds []float64
	withoutBurst := func() error {
		from := time.Now().Add(directLead)
		return f.sendDirectly(ctx, o.Rate, from, &usual, func(ctx context.Context) error {
			return testkit.Sleep(ctx, time.Until(from.Add(o.Usual)))
		})
	}
	withBurst := func() error {
		items, err := f.schedule(ctx, o.Clientes*o.Each, o.Clientes, 0)
		if err != nil {
			return err
		}
		return f.sendDirectly(ctx, o.Rate, items.due, &during, func(ctx context.Context) error {
			err := f.awaitSent(ctx, items.goal)
			seconds = append(seconds, time.Since(items.due).Seconds())
			return err
		})
	}
	for round := range env.Rounds {
		env.Step(round+1, env.Rounds+1, fmt.Sprintf("round %d", round+1))
		if err := testbed.Alternate(round, withoutBurst, withBurst); err != nil {
			return err
		}
	}
	prefix := fmt.Sprintf("%d accounts due at once: ", o.Clientes)
	into.AtMost(maxBurstLatency, prefix+"send latency p99 relative to an empty outbox", "x", testbed.Ratios(during.P99, usual.P99)...)
	into.Record(prefix+"median send latency", "ms", during.Median...)
	into.Record(prefix+"send latency p99", "ms", during.P99...)
	into.Record(prefix+fmt.Sprintf("time to send %d items", o.Clientes*o.Each), "s", seconds...)
	into.Record("empty outbox: median send latency", "ms", usual.Median...)
	into.Record("empty outbox: send latency p99", "ms", usual.P99...)
	into.Note("The accounts have the default outbox_pace_ms, and take turns at %d direct sends per second. Latency counts from the moment "+
		"at which a send was planned. Recipient phones are offline during the measurement.", o.Rate)
	return f.CheckReferee(ctx)
}

// directLead is how long direct sends run before they are measured, so that a burst meets a node that is already serving them.
const directLead = time.Second

// sendDirectly calls /send at the given rate until wait returns, and adds a round with the latencies of the sends from the time from on.
// A slow send doesn't postpone the next one.
func (f *fixture) sendDirectly(ctx context.Context, rate int, from time.Time, into *testbed.Latencies,
	wait func(context.Context) error) error {
	f.Batch++
	var all []*time.Duration
	_, _, err := f.MeasureCPU(ctx, f.FirstNode().PID(), func() error {
		g, ctx := errgroup.WithContext(ctx)
		sending, stop := context.WithCancel(ctx)
		defer stop()
		g.Go(func() error {
			defer stop()
			return wait(ctx)
		})
		for n := 0; ; n++ {
			planned := from.Add(time.Duration(n)*time.Second/time.Duration(rate) - directLead)
			if testkit.Sleep(sending, time.Until(planned)) != nil {
				return g.Wait()
			}
			latency := new(time.Duration)
			if !planned.Before(from) {
				all = append(all, latency)
			}
			g.Go(func() error {
				_, err := f.SendText(ctx, f.FirstClient(), n%f.Count, n)
				*latency = time.Since(planned)
				return err
			})
		}
	})
	if err != nil {
		return err
	}
	latencies := make([]float64, len(all))
	for i, d := range all {
		latencies[i] = testbed.Millis(*d)
	}
	into.Median, into.P99 = append(into.Median, quantile.Of(latencies, 0.5)), append(into.P99, quantile.Of(latencies, 0.99))
	return nil
}

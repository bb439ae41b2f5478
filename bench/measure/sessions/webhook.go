package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/receiver"
)

const (
	maxDeliveryMedian = 15   // ms from phone to webhook, median
	maxDeliveryP99    = 100  // ms
	maxHangSlowdown   = 1.25 // relative to the p99 without a hanging endpoint; identical rounds differ by this much
	maxBacklogMB      = 64   // additional memory while a backlog drains
	minDrainRate      = 2000 // events per second

	// hangTime is how long the hanging endpoint holds each request. It equals the product's response timeout.
	hangTime = 10 * time.Second
)

// Webhook measures the latency from phone to webhook, the effect of a hanging endpoint on the others, and the draining
// of a backlog.
type Webhook struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Clientes int           `default:"100" help:"Number of accounts. All but one have their own webhook endpoint."`
	Rate     int           `default:"200" help:"Incoming messages per second."`
	For      time.Duration `default:"10s" help:"Duration of each half of a round (with and without a hanging endpoint)."`
	Backlog  int           `default:"100000" help:"Backlog size in events, across all accounts. 0 skips this test."`
}

// Name implements [measure.Scenario].
func (o *Webhook) Name() string { return "webhook" }

// About implements [measure.Scenario].
func (o *Webhook) About() string {
	return "Phone-to-webhook latency at a constant rate, with and without a hanging endpoint, and the throughput of draining a backlog."
}

// Run implements [measure.Scenario].
func (o *Webhook) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	s := *o
	if env.Quick {
		s.Clientes, s.For, s.Backlog = min(s.Clientes, 20), min(s.For, 3*time.Second), min(s.Backlog, 2000)
	}
	steps := env.Rounds + 2
	env.Step(0, steps, "creating accounts")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: s.Store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	tb.Rival.Kill()
	a, err := tb.NewReceivers(ctx, s.Clientes)
	if err != nil {
		return err
	}
	e, err := a.NewEndpoints(ctx, s.Clientes-1)
	defer e.CloseReceivers()
	if err != nil {
		return err
	}
	var median, p99, p99WithHang []float64
	for round := range env.Rounds {
		env.Step(1+round, steps, fmt.Sprintf("measuring latency, round %d", round+1))
		withoutHang := func() error {
			waits, err := e.MeasureLatency(ctx, s.Rate, s.For)
			median, p99 = append(median, quantile.Of(waits, 0.5)), append(p99, quantile.Of(waits, 0.99))
			return err
		}
		err := testbed.Alternate(round, withoutHang, func() error {
			return a.WithWebhook(ctx, receiver.Behavior{Delay: hangTime}, func(*receiver.Receiver) error {
				waits, err := e.MeasureLatency(ctx, s.Rate, s.For)
				p99WithHang = append(p99WithHang, quantile.Of(waits, 0.99))
				return err
			})
		})
		if err != nil {
			return err
		}
	}
	into.AtMost(maxDeliveryMedian, "median phone-to-webhook latency", "ms", median...)
	into.AtMost(maxDeliveryP99, "phone-to-webhook latency p99", "ms", p99...)
	into.Record("one hanging endpoint: latency p99 of other endpoints", "ms", p99WithHang...)
	into.AtMost(maxHangSlowdown, "one hanging endpoint: latency p99 of other endpoints, relative to normal operation", "x",
		testbed.Ratios(p99WithHang, p99)...)
	into.Notes = append(into.Notes, "The hanging endpoint subscribes to all accounts, so every measured endpoint shares "+
		"both its node and its account with the hanging one.")
	if err := testbed.RecordDeliveries(into, e.Hooks...); err != nil {
		return err
	}
	if err := e.Remove(ctx); err != nil {
		return err
	}
	if s.Backlog > 0 {
		env.Step(1+env.Rounds, steps, fmt.Sprintf("draining a backlog of %d events", s.Backlog))
		if err := drainBacklog(ctx, a, s.Backlog, into); err != nil {
			return err
		}
	}
	return tb.CheckReferee(ctx)
}

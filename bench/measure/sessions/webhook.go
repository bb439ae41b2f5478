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
	barDelivered    = 15   // ms from phone to webhook, median
	barDeliveredP99 = 100  // ms
	barBeside       = 1.25 // × their p99 without the endpoint that hangs; two rounds of the same differ by that
	barBacklogMB    = 64   // of memory more, while a backlog is drained
	barDrained      = 2000 // events a second

	// hangs is how long the one endpoint keeps each call: as long as the product waits for an answer.
	hangs = 10 * time.Second
)

// Webhook measures how soon webhooks get what phones write, whether an endpoint that hangs keeps others waiting, and how a backlog
// is drained.
type Webhook struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Kind of store."`
	Clientes int           `default:"100" help:"How many clientes. All but one of them have an endpoint of their own."`
	Rate     int           `default:"200" help:"Messages that phones write, a second."`
	For      time.Duration `default:"10s" help:"How long, in each half of a round."`
	Backlog  int           `default:"100000" help:"Events that wait, of all clientes together. 0: none."`
}

// Name returns webhook.
func (o *Webhook) Name() string { return "webhook" }

// About says what it measures.
func (o *Webhook) About() string {
	return "From a phone's message to the webhook's call: at a steady pace, beside an endpoint that hangs, and out of a backlog."
}

// Params returns the scenario's sizes.
func (o *Webhook) Params() map[string]string {
	return map[string]string{"store": o.Store, "clientes": fmt.Sprint(o.Clientes), "rate": fmt.Sprint(o.Rate), "for": o.For.String(),
		"backlog": fmt.Sprint(o.Backlog)}
}

// Run measures.
func (o *Webhook) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	s := *o
	if env.Quick {
		s.Clientes, s.For, s.Backlog = min(s.Clientes, 20), min(s.For, 3*time.Second), min(s.Backlog, 2000)
	}
	steps := env.Rounds + 2
	env.Step(0, steps, "accounts")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: s.Store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	a.Rival.Kill()
	w, err := a.NewReceivers(ctx, s.Clientes)
	if err != nil {
		return err
	}
	e, err := w.NewEndpoints(ctx, s.Clientes-1)
	defer e.CloseReceivers()
	if err != nil {
		return err
	}
	var median, p99, beside []float64
	for round := range env.Rounds {
		env.Step(1+round, steps, fmt.Sprintf("endpoints, round %d", round+1))
		alone := func() error {
			waits, err := e.MeasureLatency(ctx, s.Rate, s.For)
			median, p99 = append(median, quantile.Of(waits, 0.5)), append(p99, quantile.Of(waits, 0.99))
			return err
		}
		err := testbed.Alternate(round, alone, func() error {
			return w.WithWebhook(ctx, receiver.Conduct{Hang: hangs}, func(*receiver.Receiver) error {
				waits, err := e.MeasureLatency(ctx, s.Rate, s.For)
				beside = append(beside, quantile.Of(waits, 0.99))
				return err
			})
		})
		if err != nil {
			return err
		}
	}
	into.AtMost(barDelivered, "from phone to webhook, median", "ms", median...)
	into.AtMost(barDeliveredP99, "from phone to webhook, p99", "ms", p99...)
	into.Tell("beside an endpoint that hangs, p99", "ms", beside...)
	into.AtMost(barBeside, "beside an endpoint that hangs, against without: p99", "x", testbed.Ratios(beside, p99)...)
	into.Notes = append(into.Notes, "The endpoint that hangs is a webhook of every cliente, so that each of the others is "+
		"beside it twice: at its node, and in its cliente.")
	if err := e.Record(into); err != nil {
		return err
	}
	if err := e.Remove(ctx); err != nil {
		return err
	}
	if s.Backlog > 0 {
		env.Step(1+env.Rounds, steps, fmt.Sprintf("a backlog of %d", s.Backlog))
		if err := drainBacklog(ctx, w, s.Backlog, into); err != nil {
			return err
		}
	}
	return a.CheckReferee(ctx)
}

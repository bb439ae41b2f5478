package sessions

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
)

const (
	barStream   = 1.3 // × the memory of an idle connection that is kept
	barReceipts = 100 // ms that a message waits while a large group answers
	barTries    = 2   // × one call each probe, while an endpoint is away
	streamed    = 100 // clientes whose events are streamed

	// An hour takes 36 s: all of the product's pauses between two tries are a hundredth of what they are by default.
	hasteProbe = 300 * time.Millisecond
	hasteRetry = 2 * time.Millisecond
)

// Events measures what is large about events but their rate: open streams, a group's receipts, and how long an endpoint is away.
type Events struct {
	Store   string        `default:"postgres" enum:"sqlite,postgres" help:"Kind of store."`
	Streams int           `default:"5000" help:"Streams that are open at the owner."`
	Members int           `default:"1000" help:"Members of the group that answers a text."`
	Rate    int           `default:"50" help:"Messages that phones write, a second."`
	Away    time.Duration `default:"36s" help:"How long the endpoint is away, a hundredth of the time that is meant."`
}

// Name returns events.
func (o *Events) Name() string { return "events" }

// About says what it measures.
func (o *Events) About() string {
	return "Thousands of open streams; a group whose members all answer at once; and a webhook's endpoint that is away for an hour, " +
		"a hundred times faster."
}

// Params returns the scenario's sizes.
func (o *Events) Params() map[string]string {
	return map[string]string{"store": o.Store, "streams": fmt.Sprint(o.Streams), "members": fmt.Sprint(o.Members), "rate": fmt.Sprint(o.Rate),
		"away": o.Away.String()}
}

// Run measures.
func (o *Events) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	s := *o
	if env.Quick {
		s.Streams, s.Members, s.Away = min(s.Streams, 200), min(s.Members, 20), min(s.Away, 3*time.Second)
	}
	const steps = 4
	env.Step(0, steps, "accounts")
	callers := fmt.Sprint(s.Streams + 1000)
	a, err := testbed.Start(ctx, env, testbed.Config{Store: s.Store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate,
		"--webhook-probe", hasteProbe.String(), "--webhook-retry", hasteRetry.String(),
		"--max-connections", callers, "--max-connections-per-source", callers}})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	a.Rival.Kill()
	w, err := a.NewReceivers(ctx, streamed)
	if err != nil {
		return err
	}
	env.Step(1, steps, fmt.Sprintf("%d streams", s.Streams))
	if err := measureStreams(ctx, w, s.Streams, into); err != nil {
		return err
	}
	env.Step(2, steps, fmt.Sprintf("a group of %d", s.Members))
	if err := groupReceipts(ctx, w, s.Members, into); err != nil {
		return err
	}
	env.Step(3, steps, "an endpoint that is away")
	if err := endpointOutage(ctx, w, s.Rate, s.Away, into); err != nil {
		return err
	}
	return a.CheckReferee(ctx)
}

// endpointOutage has phones write while the one endpoint of all clientes refuses each call, and looks at how it gets what has waited.
func endpointOutage(ctx context.Context, w *testbed.Accounts, perSecond int, away time.Duration, into *report.Scenario) error {
	return w.WithWebhook(ctx, receiver.Conduct{FailShare: 1}, func(hook *receiver.Receiver) error {
		var tries int
		var back time.Time
		returned := make(chan error, 1)
		go func() {
			err := testkit.Sleep(ctx, away)
			tries, back = hook.Findings().Calls, time.Now()
			hook.Behave(receiver.Conduct{})
			returned <- err
		}()
		waits, err := w.SharedEndpoint(hook).MeasureLatency(ctx, perSecond, away)
		if err := errors.Join(err, <-returned); err != nil {
			return err
		}
		arrivals, f := hook.Arrivals(0), hook.Findings()
		const prefix = "an endpoint that was away for an hour, 100 times faster: "
		into.AtMost(0, prefix+"events out of order, twice under two IDs, or not signed", "",
			float64(len(f.Disordered)+len(f.Doubled)+len(f.Forged)))
		into.AtMost(barTries, prefix+"calls meanwhile, against one each probe", "x", float64(tries)/(away.Seconds()/hasteProbe.Seconds()))
		into.Tell(prefix+"messages that waited, all delivered", "", float64(len(waits)))
		into.Tell(prefix+"most calls at once", "", float64(f.AtOnce))
		into.Tell(prefix+"until all had come", "ms", testbed.Millis(arrivals[len(arrivals)-1].At.Sub(back)))
		return nil
	})
}

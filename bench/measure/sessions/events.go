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
	maxStreamMemory   = 1.3 // relative to the memory of an idle keep-alive connection
	maxReceiptDelay   = 100 // ms that a message waits behind a large group's receipts
	maxOutageAttempts = 2   // relative to one request per probe interval, while an endpoint is down
	streamedAccounts  = 100 // accounts whose events are streamed

	// These are a hundredth of the product's default retry delays, so that 36 s simulate an hour.
	fastProbe = 300 * time.Millisecond
	fastRetry = 2 * time.Millisecond
)

// Events measures how events scale other than by rate: many open streams, a large group's receipts, and a long endpoint
// outage.
type Events struct {
	Store   string        `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Streams int           `default:"5000" help:"Number of open event streams on the owner node."`
	Members int           `default:"1000" help:"Number of group members. Each returns a delivery receipt and a read receipt."`
	Rate    int           `default:"50" help:"Incoming messages per second during the endpoint outage."`
	Away    time.Duration `default:"36s" help:"Duration of the endpoint outage. Retries run at 100× speed, so 36s simulates an hour."`
}

// Name implements [measure.Scenario].
func (o *Events) Name() string { return "events" }

// About implements [measure.Scenario].
func (o *Events) About() string {
	return "Memory per open event stream, the delay caused by a burst of receipts from a large group, and recovery from a one-hour " +
		"webhook endpoint outage, simulated at 100× speed."
}

// Run implements [measure.Scenario].
func (o *Events) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	s := *o
	if env.Quick {
		s.Streams, s.Members, s.Away = min(s.Streams, 200), min(s.Members, 20), min(s.Away, 3*time.Second)
	}
	const steps = 4
	env.Step(0, steps, "creating accounts")
	maxConns := fmt.Sprint(s.Streams + 1000)
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: s.Store, Nodes: 1, NodeArgs: []string{cluster.AllowPrivate,
		"--webhook-probe", fastProbe.String(), "--webhook-retry", fastRetry.String(),
		"--max-connections", maxConns, "--max-connections-per-source", maxConns}})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	tb.Rival.Kill()
	a, err := tb.NewReceivers(ctx, streamedAccounts)
	if err != nil {
		return err
	}
	env.Step(1, steps, fmt.Sprintf("opening %d streams", s.Streams))
	if err := measureStreams(ctx, a, s.Streams, into); err != nil {
		return err
	}
	env.Step(2, steps, fmt.Sprintf("receipts from a group of %d members", s.Members))
	if err := groupReceipts(ctx, a, s.Members, into); err != nil {
		return err
	}
	env.Step(3, steps, "simulating an endpoint outage")
	if err := endpointOutage(ctx, a, s.Rate, s.Away, into); err != nil {
		return err
	}
	return tb.CheckReferee(ctx)
}

// endpointOutage has phones write while the accounts' shared endpoint fails every request, and measures the recovery.
func endpointOutage(ctx context.Context, a *testbed.Accounts, perSecond int, outage time.Duration, into *report.Scenario) error {
	return a.WithWebhook(ctx, receiver.Behavior{FailRate: 1}, func(hook *receiver.Receiver) error {
		var attempts int
		var recovered time.Time
		returned := make(chan error, 1)
		go func() {
			err := testkit.Sleep(ctx, outage)
			attempts, recovered = hook.Findings().Calls, time.Now()
			hook.SetBehavior(receiver.Behavior{})
			returned <- err
		}()
		waits, err := a.SharedEndpoint(hook).MeasureLatency(ctx, perSecond, outage)
		if err := errors.Join(err, <-returned); err != nil {
			return err
		}
		arrivals, f := hook.Arrivals(0), hook.Findings()
		const prefix = "simulated 1-hour endpoint outage: "
		into.AtMost(0, prefix+"out-of-order, duplicated or incorrectly signed events", "",
			float64(len(f.OutOfOrder)+len(f.Duplicated)+len(f.Forged)))
		into.AtMost(maxOutageAttempts, prefix+"delivery attempts per probe interval", "x",
			float64(attempts)/(outage.Seconds()/fastProbe.Seconds()))
		into.Record(prefix+"queued messages delivered", "", float64(len(waits)))
		into.Record(prefix+"peak concurrent requests", "", float64(f.MaxConcurrent))
		into.Record(prefix+"time to drain the backlog after recovery", "ms", testbed.Millis(arrivals[len(arrivals)-1].At.Sub(recovered)))
		return nil
	})
}

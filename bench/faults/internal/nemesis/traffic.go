package nemesis

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/faults/internal/outbox"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
)

// minRetryDelay keeps the sends that pile up in an outage from overloading the machine.
const minRetryDelay = 2 * time.Second

// pacing decides whether a send waits for the account's previous one.
type pacing int

const (
	steady   pacing = iota // it doesn't, so a request that hangs can't hide when sends resume
	adaptive               // it does, so long outages build no backlog of retries
)

// traffic is everything that callers and phones do during a trial.
type traffic struct {
	fx      *harness.Fixture
	hook    *receiver.Receiver
	load    *workload.Load
	outbox  *outbox.Load
	optOuts *optOuts
}

// startTraffic starts the traffic. The caller closes it.
func startTraffic(ctx context.Context, fx *harness.Fixture, pace pacing) (*traffic, error) {
	if fx.Opts.Rate <= 0 {
		return nil, errors.New("this scenario needs a positive rate")
	}
	for _, account := range fx.Accounts {
		if err := fx.Balancer.Client().PatchSettings(ctx, account, map[string]any{"opt_out_keywords": []string{keyword}}); err != nil {
			return nil, err
		}
	}

	hook, err := receiver.StartOn(harness.BridgeHost, fx.Opts.Seed)
	if err != nil {
		return nil, err
	}
	t := &traffic{fx: fx, hook: hook}
	if _, err = fx.Balancer.Client().AddReceiver(ctx, 0, cluster.Webhook{}, hook); err == nil {
		t.outbox, err = outbox.StartLoad(ctx, fx)
	}
	if err != nil {
		hook.Close()
		return nil, err
	}

	config := fx.LoadConfig(fx.Opts.Rate)
	if pace == adaptive {
		config.PerAccount = true
		config.OutgoingEvery *= time.Duration(len(fx.Accounts))
	}
	config.IncomingEvery = 2 * config.OutgoingEvery
	config.Timeout = recoveryTimeout
	config.Retry = retryAsDocumented
	t.load = harness.StartLoad(ctx, config)
	t.optOuts = startOptOuts(ctx, fx, t.load)
	return t, nil
}

func retryAsDocumented(err error) (delay time.Duration, retry bool) {
	var apiErr *cluster.APIError
	if errors.As(err, &apiErr) {
		delay = apiErr.RetryAfter
	}
	return max(delay, minRetryDelay), cluster.ShouldRetry(err)
}

func (t *traffic) stop() {
	t.optOuts.stop()
	t.outbox.Stop()
	t.load.Stop()
}

func (t *traffic) close() {
	t.stop()
	t.hook.Close()
}

// check stops the traffic, and records what was lost, duplicated or forked.
func (t *traffic) check(ctx context.Context, r *harness.Result) error {
	t.stop()
	err := errors.Join(t.outbox.Check(ctx, r), t.fx.Finish(ctx, r, t.load, -1, -1, -1), t.optOuts.check(ctx, r))
	f := t.fx.CheckEvents(ctx, r, t.load, t.hook, harness.RecoveryTimeout)
	r.Record("events out of order", float64(len(f.OutOfOrder)), "") // allowed after failed deliveries
	return err
}

// writeHistory writes each message with its failed attempts and what the emulator saw of it, and then the webhook's events.
func (t *traffic) writeHistory(file io.Writer) error {
	w := bufio.NewWriter(file)
	for _, m := range slices.Concat(t.load.Outgoing(), t.load.Incoming()) {
		fmt.Fprintln(w, "message", m)
		for _, f := range m.Failures {
			fmt.Fprintf(w, "\t%s %v\n", f.At.Format("15:04:05.000"), f.Err)
		}
		for _, e := range t.fx.Timeline.History(m.ID) {
			fmt.Fprintf(w, "\t%s %s %s login %d %s\n", e.At.Format("15:04:05.000"), e.Kind, e.Device, e.Login, e.Detail)
		}
	}

	for _, a := range t.hook.Arrivals(0) {
		fmt.Fprintln(w, "event", a.At.Format("15:04:05.000"), a.Cliente, a.Sequence, a.ID, a.Event, a.Message)
	}
	return w.Flush()
}

package costs

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/receiver"
)

// The steps in this file use the standard workload. Their CPU is that of the node and Postgres together.

// sent has all accounts send each texts concurrently. The CPU includes the following settle.
func sent(each int, settle time.Duration) step {
	return burst("sent", each, settle, func(ctx context.Context, a *testbed.Accounts, into *testbed.Samples) error {
		return a.SendTexts(ctx, a.Count, each, into)
	})
}

// received is like sent, for incoming texts without a webhook.
func received(each int, settle time.Duration) step {
	return burst("received", each, settle, func(ctx context.Context, a *testbed.Accounts, into *testbed.Samples) error {
		return a.Receive(ctx, a.ProductSide(), a.Count, each, into)
	})
}

func burst(kind string, each int, settle time.Duration, work func(context.Context, *testbed.Accounts, *testbed.Samples) error) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		var s testbed.Samples
		if err := work(ctx, a, &s); err != nil {
			return err
		}

		later, err := cpuDuring(a, func() error { return testkit.Sleep(ctx, settle) })
		record(cost("CPU per "+kind+" message in a burst", "ms"), testbed.TotalCPU(s)[0]+later/float64(a.Count*each))
		record(rate(kind+" messages in a burst"), s.Rate[0])
		return err
	}
}

// receivedSteadily measures incoming texts at a steady rate, from the phones to a webhook.
func receivedSteadily(perSecond int, d time.Duration) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		return a.WithWebhook(ctx, receiver.Behavior{}, func(hook *receiver.Receiver) error {
			// An account's first delivery to a new webhook costs more.
			endpoints := a.SharedEndpoint(hook)
			if _, err := endpoints.MeasureLatency(ctx, a.Count, time.Second); err != nil {
				return err
			}

			var waits []float64
			cpu, err := cpuDuring(a, func() (err error) {
				waits, err = endpoints.MeasureLatency(ctx, perSecond, d)
				return err
			})
			if err != nil {
				return err
			}

			suffix := fmt.Sprintf(" at %d received messages/s", perSecond)
			record(cost("CPU per message"+suffix, "ms"), cpu/float64(len(waits)))
			record(releases.Figure{Name: "median phone-to-webhook latency" + suffix, Unit: "ms"}, quantile.Of(waits, 0.5))
			record(releases.Figure{Name: "phone-to-webhook latency p99" + suffix, Unit: "ms"}, quantile.Of(waits, 0.99))
			return nil
		})
	}
}

// turns measures conversation turns at a steady rate.
func turns(perSecond int, d time.Duration) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		var s testbed.Samples
		if err := a.Converse(ctx, perSecond, d, &s); err != nil {
			return err
		}

		record(cost("CPU per turn", "ms"), testbed.TotalCPU(s)[0])
		if a.PostgresPIDs() != nil {
			record(releases.Figure{Name: "database CPU per turn", Unit: "ms"}, s.StoreCPU[0])
		}
		return nil
	}
}

// diskSpace runs steps in which each account has the given number of messages, and measures how much the database grows.
func diskSpace(each int, steps ...step) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		before, err := a.DatabaseSize(ctx)
		if err != nil {
			return err
		}
		for _, step := range steps {
			if err := step(ctx, a, record); err != nil {
				return err
			}
		}

		after, err := a.DatabaseSize(ctx)
		record(cost("disk space per message", "KB"), float64(after-before)/1024/float64(a.Count*each))
		return err
	}
}

// addedRoundTrip reports the delay of a testbed with a distant database.
func addedRoundTrip(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	added, err := a.AddedRoundTrip(ctx)
	record(releases.Figure{Name: "time added to a round trip", Unit: "ms"}, testbed.Millis(added))
	return err
}

// cpuDuring runs work, and returns the ms of CPU that the first node and Postgres used meanwhile.
func cpuDuring(a *testbed.Accounts, work func() error) (float64, error) {
	node, store, err := testbed.CPUDuring([]int{a.FirstNode().PID()}, a.PostgresPIDs(), work)
	return node + store, err
}

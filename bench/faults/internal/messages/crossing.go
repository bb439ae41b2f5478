package messages

import (
	"context"
	"slices"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// crossing injects no fault, but has both sides of each conversation write concurrently.
func crossing(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := harness.StartLoad(ctx, crossingConfig(fx))
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// phonesForget is like crossing, but phones repeatedly lose their Signal sessions, including those that carry group
// keys. Messages in flight must be recovered through retry receipts.
func phonesForget(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	fx.PhonesForget = true
	config := crossingConfig(fx)
	if _, err := fx.AddGroups(ctx, &config); err != nil {
		return err
	}
	l := harness.StartLoad(ctx, config)
	defer l.Stop()
	times := 0
	for end := time.Now().Add(fx.Opts.For); time.Now().Before(end); times += consecutiveLosses {
		for range consecutiveLosses {
			if err := testkit.Sleep(ctx, fx.Opts.Every); err != nil {
				return err
			}
			for _, number := range harness.FriendNumbers() {
				if err := fx.Emulator.ForgetSessions(ctx, number); err != nil {
					return err
				}
			}
		}
		awaitShown(ctx, fx, l, time.Now())
	}
	r.Record("Signal session losses per phone", float64(times), "")
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// consecutiveLosses is how many times phones lose their sessions before the scenario lets pending messages arrive. A
// phone requests a message four times, and gives up if it loses its session before each resend arrives.
const consecutiveLosses = 2

// crossingConfig describes a load in which each account's friend writes back as often as the account sends.
func crossingConfig(fx *harness.Fixture) workload.Config {
	config := fx.LoadConfig(fx.Opts.Rate)
	usual := config.Incoming
	config.IncomingEvery = config.OutgoingEvery
	config.Incoming = func(c ownership.Cliente, n int) workload.Message {
		m := usual(c, n)
		m.Phone = harness.FriendOf(c)
		return m
	}
	return config
}

// awaitShown waits for up to ArrivalTimeout until the phones show all sends that started before the given time.
func awaitShown(ctx context.Context, fx *harness.Fixture, l *workload.Load, before time.Time) {
	ctx, cancel := context.WithTimeout(ctx, harness.ArrivalTimeout)
	defer cancel()
	_ = fx.Timeline.Await(ctx, func() bool { // the final check reports what is still missing
		return !slices.ContainsFunc(l.Outgoing(), func(m workload.Message) bool { return m.Started.Before(before) && !fx.Timeline.IsShown(m) })
	})
}

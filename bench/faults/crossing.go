package faults

import (
	"context"
	"slices"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// crossing has the load alone, with both sides of each conversation writing at once.
func crossing(ctx context.Context, fx *Fixture, r *Result) error {
	l := StartLoad(ctx, crossingConfig(fx))
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// phonesForget runs crossing with phones that lose their sessions again and again, also those by which they
// are told the keys of groups: what is under way in these must be asked for and sent again.
func phonesForget(ctx context.Context, fx *Fixture, r *Result) error {
	fx.PhonesForget = true
	config := crossingConfig(fx)
	if _, err := fx.AddGroups(ctx, &config); err != nil {
		return err
	}
	l := StartLoad(ctx, config)
	defer l.Stop()
	times := 0
	for end := time.Now().Add(fx.Opts.For); time.Now().Before(end); times += inARow {
		for range inARow {
			if err := testkit.Sleep(ctx, fx.Opts.Every); err != nil {
				return err
			}
			for n := range friends {
				if err := fx.Emulator.ForgetSessions(ctx, Friend(n)); err != nil {
					return err
				}
			}
		}
		awaitShown(ctx, fx, l, time.Now())
	}
	r.Record("times that each phone lost its sessions", float64(times), "")
	return fx.Finish(ctx, r, l, 0, -1, 0)
}

// inARow is how often phones lose their sessions before everything that was under way has been shown. A
// phone asks for a message four times; where it has lost its sessions again with each answer, it gives up.
const inARow = 2

// crossingConfig describes a load in which each account's friend writes back as often as the account sends.
func crossingConfig(fx *Fixture) workload.Config {
	config := fx.LoadConfig(fx.Opts.Rate)
	usual := config.Incoming
	config.IncomingEvery = config.OutgoingEvery
	config.Incoming = func(c ownership.Cliente, n int) workload.Message {
		m := usual(c, n)
		m.Phone = FriendOf(c)
		return m
	}
	return config
}

// awaitShown waits for up to ArrivalTimeout until the phones show all sends that started before the given time.
func awaitShown(ctx context.Context, fx *Fixture, l *workload.Load, before time.Time) {
	ctx, cancel := context.WithTimeout(ctx, ArrivalTimeout)
	defer cancel()
	_ = fx.Timeline.Await(ctx, func() bool { // the final check reports what is still missing
		return !slices.ContainsFunc(l.Outgoing(), func(m workload.Message) bool { return m.Started.Before(before) && !fx.Timeline.IsShown(m) })
	})
}

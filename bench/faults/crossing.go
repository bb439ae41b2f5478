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
func crossing(ctx context.Context, w *world, r *Result) error {
	l := startLoad(ctx, crossingConfig(w))
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.For); err != nil {
		return err
	}
	return w.finish(ctx, r, l, 0, -1, 0)
}

// phonesForget runs crossing with phones that lose their sessions again and again, also those by which they
// are told the keys of groups: what is under way in these must be asked for and sent again.
func phonesForget(ctx context.Context, w *world, r *Result) error {
	w.forgetful = true
	config := crossingConfig(w)
	if _, err := w.addGroups(ctx, &config); err != nil {
		return err
	}
	l := startLoad(ctx, config)
	defer l.Stop()
	times := 0
	for end := time.Now().Add(w.o.For); time.Now().Before(end); times += inARow {
		for range inARow {
			if err := testkit.Sleep(ctx, w.o.Every); err != nil {
				return err
			}
			for n := range friends {
				if err := w.Emulator.ForgetSessions(ctx, friend(n)); err != nil {
					return err
				}
			}
		}
		awaitShown(ctx, w, l, time.Now())
	}
	r.tell("times that each phone lost its sessions", float64(times), "")
	return w.finish(ctx, r, l, 0, -1, 0)
}

// inARow is how often phones lose their sessions before everything that was under way has been shown. A
// phone asks for a message four times; where it has lost its sessions again with each answer, it gives up.
const inARow = 2

// crossingConfig describes a load in which each account's friend writes back as often as the account sends.
func crossingConfig(w *world) workload.Config {
	config := w.loadConfig(w.o.Rate)
	usual := config.Incoming
	config.IncomingEvery = config.OutgoingEvery
	config.Incoming = func(c ownership.Cliente, n int) workload.Message {
		m := usual(c, n)
		m.Phone = friendOf(c)
		return m
	}
	return config
}

// awaitShown waits for up to takeLimit until the phones show all sends that started before the given time.
func awaitShown(ctx context.Context, w *world, l *workload.Load, before time.Time) {
	ctx, cancel := context.WithTimeout(ctx, takeLimit)
	defer cancel()
	_ = w.watch.Await(ctx, func() bool { // the final check reports what is still missing
		return !slices.ContainsFunc(l.Outgoing(), func(m workload.Message) bool { return m.Started.Before(before) && !w.watch.IsShown(m) })
	})
}

package testbed

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
)

// Receive queues messages to n accounts while the server is deaf, lets them go, and appends how
// fast all were acknowledged, by the emulator's clock.
func (w *Accounts) Receive(ctx context.Context, n, each int, number func(i int) string, pid int, into *Samples) error {
	if err := w.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Deaf, Number: "*"}); err != nil {
		return err
	}
	before, err := w.write(ctx, n, each, number)
	if err != nil {
		return err
	}
	var since, last time.Time
	cpu, store, err := CPUDuring([]int{pid}, w.PostgresPIDs(), func() error {
		if err := w.Emulator.ClearFaults(ctx); err != nil {
			return err
		}
		if since, last, err = w.acknowledged(ctx, before, n*each); err != nil || w.also == nil {
			return err
		}
		return w.also(since)
	})
	if err != nil {
		return err
	}
	into.Add(make([]float64, n*each), last.Sub(since).Seconds(), cpu, store)
	return w.AwaitQuiet(ctx)
}

// write has friends write to accounts, and returns the number of the last event.
func (w *Accounts) write(ctx context.Context, n, each int, number func(i int) string) (last int64, err error) {
	g, gctx := errgroup.WithContext(ctx)
	g.SetLimit(8)
	for i := range n {
		g.Go(func() error {
			for m := range each {
				from := w.Friends[(i+1)%len(w.Friends)] // not whom it writes to: letters do not cross
				if _, err := w.Emulator.SendMessage(gctx, from, number(i), fmt.Sprintf("letter %d", m)); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	s, err := w.Emulator.Stats(ctx)
	return s.LastEvent, err
}

// acknowledgedPoll is between two looks whether all is acknowledged; the time itself is read from
// the events.
const acknowledgedPoll = 50 * time.Millisecond

// acknowledged waits for this many receipts of devices. It returns when the fault ended that held the messages back (after event since),
// and when the last receipt came.
func (w *Accounts) acknowledged(ctx context.Context, since int64, want int) (first, last time.Time, err error) {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	got := 0
	for {
		events, err := w.Emulator.Events(ctx, since)
		if err != nil {
			return first, last, err
		}
		for _, e := range events {
			since = e.N
			switch e.Kind {
			case referee.KindFault:
				first = e.At
			case referee.KindReceipt:
				got++
				last = e.At
			case referee.KindRetry, referee.KindNack:
				return first, last, fmt.Errorf("%s could not read a message: %s", e.Device, e.Kind)
			}
		}
		if got >= want {
			return first, last, nil
		}
		if err := testkit.Sleep(ctx, acknowledgedPoll); err != nil {
			return first, last, fmt.Errorf("%d of %d messages were acknowledged: %w", got, want, context.Cause(ctx))
		}
	}
}

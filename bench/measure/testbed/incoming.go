package testbed

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit"
)

// Receive queues messages for a side's first n accounts while the emulator holds them back, and then releases them. It adds a round to
// into with the rate of acknowledgements, by the emulator's clock.
func (a *Accounts) Receive(ctx context.Context, side Side, n, each int, into *Samples) error {
	chats, err := a.plan(ctx, side, n, each, a.writerTo)
	if err != nil {
		return err
	}
	return a.receive(ctx, side, chats, into)
}

// Flood is like Receive for all of the product's accounts but the first quiet ones. It calls during once the messages are released.
func (a *Accounts) Flood(ctx context.Context, quiet, each int, during func(), into *Samples) error {
	chats, err := a.plan(ctx, a.ProductSide(), a.Count, each, a.writerTo)
	if err != nil {
		return err
	}

	clear(chats[:quiet])
	a.afterRelease = during
	defer func() { a.afterRelease = nil }()
	return a.receive(ctx, a.ProductSide(), chats, into)
}

func (a *Accounts) receive(ctx context.Context, side Side, chats [][]Chat, into *Samples) error {
	total := len(slices.Concat(chats...))
	if err := a.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Hold, Number: "*"}); err != nil {
		return err
	}
	before, err := a.write(ctx, side, chats)
	if err != nil {
		return err
	}
	var since, last time.Time
	cpu, store, err := CPUDuring([]int{side.PID()}, a.PostgresPIDs(), func() error {
		if err := a.Emulator.ClearFaults(ctx); err != nil {
			return err
		}
		if a.afterRelease != nil {
			a.afterRelease()
		}
		if since, last, err = a.awaitAcks(ctx, before, total); err != nil || a.afterAcks == nil {
			return err
		}
		return a.afterAcks(since)
	})
	if err != nil {
		return err
	}
	into.Add(make([]float64, total), last.Sub(since).Seconds(), cpu, store)
	return a.AwaitQuiet(ctx)
}

// writerTo returns the phone that writes to the i-th account. It isn't the recipient of SendText, so that messages don't cross.
func (a *Accounts) writerTo(i int) string { return a.Friends[(i+1)%len(a.Friends)] }

// write has the phones write in the accounts' chats, and returns the number of the emulator's last event.
func (a *Accounts) write(ctx context.Context, side Side, chats [][]Chat) (last int64, err error) {
	g, gctx := errgroup.WithContext(ctx)
	g.SetLimit(8)
	for i := range chats {
		g.Go(func() error {
			for n, chat := range chats[i] {
				if _, err := a.writeIn(gctx, chat, side.Number(i), withWords("letter", i, n)); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return 0, err
	}
	s, err := a.Emulator.Stats(ctx)
	return s.LastEvent, err
}

// ackPollInterval is the time between two polls for acknowledgements. It doesn't affect the timing, which comes from
// the events.
const ackPollInterval = 50 * time.Millisecond

// awaitAcks waits for want receipts after the event numbered since. It returns when the messages were released, and
// when the last receipt arrived.
func (a *Accounts) awaitAcks(ctx context.Context, since int64, want int) (first, last time.Time, err error) {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	got := 0
	for {
		events, err := a.Emulator.Events(ctx, since)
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
				return first, last, fmt.Errorf("%s could not decrypt or process a message: %s", e.Device, e.Kind)
			}
		}
		if got >= want {
			return first, last, nil
		}
		if err := testkit.Sleep(ctx, ackPollInterval); err != nil {
			return first, last, fmt.Errorf("only %d of %d messages were acknowledged: %w", got, want, context.Cause(ctx))
		}
	}
}

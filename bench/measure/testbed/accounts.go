package testbed

import (
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

// Accounts are accounts of both sides that know whom they write to.
type Accounts struct {
	*Testbed
	Count        int
	Friends      []string
	Batch        int  // of texts, so that no two have one key
	PhonesOnline bool // phones decrypt while texts are timed
	// also is an additional condition to wait for after the acknowledgements. It gets the time at which the messages were released. May be
	// nil.
	also func(since time.Time) error
}

const friends = 16 // phones that are written to: one alone would be the bottleneck

// NewAccounts seeds and connects n accounts on each side, and has each write once: what a first text
// costs more is no part of what is measured.
func (a *Testbed) NewAccounts(ctx context.Context, Count int) (*Accounts, error) {
	numbers, err := a.addFriends(ctx, friends)
	if err != nil {
		return nil, err
	}
	if err := a.SeedAccounts(ctx, 1, Count); err != nil {
		return nil, err
	}
	if err := a.SeedRival(ctx, 1, Count); err != nil {
		return nil, err
	}
	if err := a.Rival.Connect(ctx); err != nil {
		return nil, err
	}
	if err := a.AwaitReady(ctx, Count); err != nil {
		return nil, err
	}
	w := &Accounts{Testbed: a, Count: Count, Friends: numbers}
	var none Samples
	if err := w.SendTexts(ctx, Count, 2, &none); err != nil {
		return nil, err
	}
	return w, w.SendRivalTexts(ctx, Count, 2, &none)
}

// SendTexts has clientes send, each its texts one after the other, and appends what came of it.
func (w *Accounts) SendTexts(ctx context.Context, clientes, each int, into *Samples) error {
	w.Batch++
	return w.SendConcurrently(ctx, clientes, each, into, func(ctx context.Context, i, n int) (time.Duration, error) {
		return w.SendText(ctx, w.Caller(), i, n)
	})
}

// SendConcurrently has clientes send at the same time, each its messages one after the other, and adds what that took. send returns how
// long the n-th message of the i-th cliente took.
func (w *Accounts) SendConcurrently(
	ctx context.Context, clientes, each int, into *Samples, send func(ctx context.Context, i, n int) (time.Duration, error),
) error {
	waits := make([]float64, clientes*each)
	var took, callers time.Duration
	cpu, store, err := w.MeasureCPU(ctx, w.FirstNode().PID(), func() error {
		begun, before := time.Now(), ownCPU()
		defer func() { took, callers = time.Since(begun), ownCPU()-before }()
		g, ctx := errgroup.WithContext(ctx)
		for i := range clientes {
			g.Go(func() error {
				for n := range each {
					wait, err := send(ctx, i, n)
					if err != nil {
						return err
					}
					waits[i*each+n] = Millis(wait)
				}
				return nil
			})
		}
		return g.Wait()
	})
	if err != nil {
		return err
	}
	into.Add(waits, took.Seconds(), cpu, store)
	into.CallerCPU = append(into.CallerCPU, Millis(callers)/float64(len(waits)))
	return nil
}

// MeasureCPU runs work with the phones away, and returns the CPU that a process and Postgres have used
// meanwhile. It returns when the phones have caught up.
func (w *Accounts) MeasureCPU(ctx context.Context, pid int, work func() error) (ownMS, storeMS float64, err error) {
	if w.PhonesOnline {
		return CPUDuring([]int{pid}, w.PostgresPIDs(), work)
	}
	if err := w.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: "*"}); err != nil {
		return 0, 0, err
	}
	ownMS, storeMS, err = CPUDuring([]int{pid}, w.PostgresPIDs(), work)
	return ownMS, storeMS, errors.Join(err, w.Emulator.ClearFaults(ctx), w.AwaitQuiet(ctx))
}

// SendText has the i-th cliente send the n-th text of this batch at a node.
func (w *Accounts) SendText(ctx context.Context, at *Caller, i, n int) (time.Duration, error) {
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	key := fmt.Sprintf("%d-%d-%d", w.Batch, i, n)
	return at.Send(ownership.Cliente(i+1), w.Friends[i%len(w.Friends)], "text "+key, key)
}

// SendRivalTexts has accounts of the rival do the same.
func (w *Accounts) SendRivalTexts(ctx context.Context, accounts, each int, into *Samples) error {
	w.Batch++
	t := baseline.Texts{To: w.Friends, Each: each, Text: fmt.Sprintf("text %d", w.Batch)}
	for i := range accounts {
		t.From = append(t.From, RivalNumber(i+1))
	}
	var sent baseline.Sent
	cpu, store, err := w.MeasureCPU(ctx, w.Testbed.Rival.PID(), func() (err error) {
		sent, err = w.Testbed.Rival.Send(ctx, t)
		return err
	})
	if err != nil {
		return err
	}
	into.Add(sent.Waits, sent.Seconds, cpu, store)
	return nil
}

// Latencies is how long texts took at a steady pace, a value a round, in ms.
type Latencies struct {
	Median, P99 []float64
	LaterP99    []float64 // p99 without the first second
}

// SendPaced sends so many texts a second for some time. who returns the cliente that writes the n-th.
func (w *Accounts) SendPaced(ctx context.Context, rate int, lasts time.Duration, who func(n int) int, into *Latencies) error {
	w.Batch++
	every, begun := time.Second/time.Duration(rate), time.Now()
	waits := make([]float64, max(rate+1, int(lasts/every)))
	for n := range waits {
		due := begun.Add(time.Duration(n) * every)
		if err := testkit.Sleep(ctx, time.Until(due)); err != nil {
			return err
		}
		if _, err := w.SendText(ctx, w.Caller(), who(n), n); err != nil {
			return err
		}
		waits[n] = Millis(time.Since(due))
	}
	into.Median, into.P99 = append(into.Median, quantile.Of(waits, 0.5)), append(into.P99, quantile.Of(waits, 0.99))
	into.LaterP99 = append(into.LaterP99, quantile.Of(waits[rate:], 0.99))
	return nil
}

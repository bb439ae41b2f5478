package sessions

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

// writers are accounts of both sides that know whom they write to.
type writers struct {
	*arena
	n       int
	friends []string
	batch   int  // of texts, so that no two have one key
	atHand  bool // phones decrypt while texts are timed
	// also is an additional condition to wait for after the acknowledgements. It gets the time at which the messages were released. May be
	// nil.
	also func(since time.Time) error
}

const friends = 16 // phones that are written to: one alone would be the bottleneck

// writers seeds and connects n accounts on each side, and has each write once: what a first text
// costs more is no part of what is measured.
func (a *arena) writers(ctx context.Context, n int) (*writers, error) {
	numbers, err := a.addFriends(ctx, friends)
	if err != nil {
		return nil, err
	}
	if err := a.seedClientes(ctx, 1, n); err != nil {
		return nil, err
	}
	if err := a.seedRival(ctx, 1, n); err != nil {
		return nil, err
	}
	if err := a.rival.Connect(ctx); err != nil {
		return nil, err
	}
	if err := a.ready(ctx, n); err != nil {
		return nil, err
	}
	w := &writers{arena: a, n: n, friends: numbers}
	var none side
	if err := w.product(ctx, n, 2, &none); err != nil {
		return nil, err
	}
	return w, w.rival(ctx, n, 2, &none)
}

// product has clientes send, each its texts one after the other, and appends what came of it.
func (w *writers) product(ctx context.Context, clientes, each int, into *side) error {
	w.batch++
	return w.atOnce(ctx, clientes, each, into, func(ctx context.Context, i, n int) (time.Duration, error) {
		return w.text(ctx, w.caller(), i, n)
	})
}

// atOnce has clientes send at the same time, each its messages one after the other, and adds what that took. send returns how long the
// n-th message of the i-th cliente took.
func (w *writers) atOnce(
	ctx context.Context, clientes, each int, into *side, send func(ctx context.Context, i, n int) (time.Duration, error),
) error {
	waits := make([]float64, clientes*each)
	var took, callers time.Duration
	cpu, store, err := w.spent(ctx, w.node().PID(), func() error {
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
					waits[i*each+n] = ms(wait)
				}
				return nil
			})
		}
		return g.Wait()
	})
	if err != nil {
		return err
	}
	into.add(waits, took.Seconds(), cpu, store)
	into.callers = append(into.callers, ms(callers)/float64(len(waits)))
	return nil
}

// spent runs work with the phones away, and returns the CPU that a process and Postgres have used
// meanwhile. It returns when the phones have caught up.
func (w *writers) spent(ctx context.Context, pid int, work func() error) (ownMS, storeMS float64, err error) {
	if w.atHand {
		return spent([]int{pid}, w.postgres(), work)
	}
	if err := w.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: "*"}); err != nil {
		return 0, 0, err
	}
	ownMS, storeMS, err = spent([]int{pid}, w.postgres(), work)
	return ownMS, storeMS, errors.Join(err, w.Emulator.ClearFaults(ctx), w.quiet(ctx))
}

// text has the i-th cliente send the n-th text of this batch at a node.
func (w *writers) text(ctx context.Context, at *caller, i, n int) (time.Duration, error) {
	if err := ctx.Err(); err != nil {
		return 0, err
	}
	key := fmt.Sprintf("%d-%d-%d", w.batch, i, n)
	return at.send(ownership.Cliente(i+1), w.friends[i%len(w.friends)], "text "+key, key)
}

// rival has accounts of the rival do the same.
func (w *writers) rival(ctx context.Context, accounts, each int, into *side) error {
	w.batch++
	t := baseline.Texts{To: w.friends, Each: each, Text: fmt.Sprintf("text %d", w.batch)}
	for i := range accounts {
		t.From = append(t.From, rivalNumber(i+1))
	}
	var sent baseline.Sent
	cpu, store, err := w.spent(ctx, w.arena.rival.PID(), func() (err error) {
		sent, err = w.arena.rival.Send(ctx, t)
		return err
	})
	if err != nil {
		return err
	}
	into.add(sent.Waits, sent.Seconds, cpu, store)
	return nil
}

// pace is how long texts took at a steady pace, a value a round, in ms.
type pace struct {
	median, p99 []float64
	later       []float64 // p99 without the first second
}

// paced sends so many texts a second for some time. who returns the cliente that writes the n-th.
func (w *writers) paced(ctx context.Context, rate int, lasts time.Duration, who func(n int) int, into *pace) error {
	w.batch++
	every, begun := time.Second/time.Duration(rate), time.Now()
	waits := make([]float64, max(rate+1, int(lasts/every)))
	for n := range waits {
		due := begun.Add(time.Duration(n) * every)
		if err := testkit.Sleep(ctx, time.Until(due)); err != nil {
			return err
		}
		if _, err := w.text(ctx, w.caller(), who(n), n); err != nil {
			return err
		}
		waits[n] = ms(time.Since(due))
	}
	into.median, into.p99 = append(into.median, quantile.Of(waits, 0.5)), append(into.p99, quantile.Of(waits, 0.99))
	into.later = append(into.later, quantile.Of(waits[rate:], 0.99))
	return nil
}

package faults

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"session-manager/bench/testkit"
)

func pause(ctx context.Context, w *world, r *Result) error {
	rng := rand.New(rand.NewPCG(w.o.Seed, 0))
	r.tell("seed", float64(w.o.Seed), "")
	l := w.startUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	var taken []time.Duration // from the pause to the login elsewhere
	for round := range w.o.Rounds {
		owned, err := w.ownedBy(ctx)
		if err != nil {
			return err
		}
		// An owner: a node that has lost its lease three times takes nothing for minutes, and to
		// pause it then would prove nothing.
		owners, err := w.owners(owned)
		if err != nil {
			return err
		}
		victim := owners[rng.IntN(len(owners))]
		if err := testkit.Sleep(ctx, time.Duration(rng.Int64N(int64(time.Second)))); err != nil {
			return err
		}
		d := w.o.PauseMin + time.Duration(rng.Int64N(int64(w.o.PauseMax-w.o.PauseMin)+1))
		w.o.say("round %d: %s, with %d clientes, is paused for %v", round+1, victim.Name(), len(owned[victim.Name()]), d.Round(time.Millisecond))
		paused := time.Now()
		if err := victim.Pause(); err != nil {
			return err
		}
		slept := testkit.Sleep(ctx, d)
		resumed := time.Now()
		if err := victim.Resume(); err != nil {
			return err
		}
		if slept != nil {
			return slept
		}
		// Not its return to the ring: who has lost its lease three times takes nothing for minutes.
		waiting, cancel := context.WithTimeoutCause(ctx, returnWait, fmt.Errorf("waited %v", returnWait))
		err = testkit.Await(waiting, victim.Name()+" ready again", func(ctx context.Context) (bool, string, error) {
			return ready(ctx, victim.URL()), "not ready", nil
		})
		cancel()
		if err != nil {
			return err
		}
		w.ready(ctx, r)
		taken = append(taken, w.watch.moved(owned[victim.Name()], paused, resumed)...)
		w.o.say("all READY %v after it went on", time.Since(resumed).Round(time.Millisecond))
	}
	r.tell("pauses", float64(w.o.Rounds), "")
	r.spread("takeover after a pause", taken, 0, 0, 0)
	return w.finish(ctx, r, l, -1, -1, -1)
}

package sessions

import (
	"context"
	"time"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
)

// idle is what a process with sessions uses.
type idle struct {
	sessions   int
	resident   int64 // bytes
	most       int64 // while it was watched
	goroutines int
	cores      float64
	began      time.Duration // from the start of the process until all were in
}

// less takes off what the process holds without sessions.
func (i idle) less(empty int64) idle {
	i.resident -= empty
	return i
}

func (i idle) perSession() float64 { return float64(i.resident) / 1024 / float64(i.sessions) }

// idleNode starts the node again, so that its memory is not that of other work, and measures it
// with so many sessions READY.
func (a *arena) idleNode(ctx context.Context, n int, watch time.Duration) (out idle, err error) {
	if err := a.drain(ctx); err != nil {
		return idle{}, err
	}
	begun := time.Now()
	if err := a.startAgain(ctx); err != nil {
		return idle{}, err
	}
	if err := a.ready(ctx, n); err != nil {
		return idle{}, err
	}
	out = idle{sessions: n, began: time.Since(begun)}
	if err := out.watch(ctx, a, a.node().PID(), collectNode(a.node()), watch); err != nil {
		return idle{}, err
	}
	goroutines, err := a.caller().metric("go_goroutines")
	out.goroutines = int(goroutines)
	if err != nil {
		return idle{}, err
	}
	return out, a.ready(ctx, n) // they have stayed so
}

func (a *arena) idleRival(ctx context.Context, watch time.Duration) (out idle, err error) {
	if err := a.rival.Stop(ctx); err != nil {
		return idle{}, err
	}
	begun := time.Now()
	if a.rival, err = baseline.Start(ctx, a.env.BinDir, a.env.Dir, a.rivalStore, a.EmulatorURL()); err != nil {
		return idle{}, err
	}
	if err := a.rival.Connect(ctx); err != nil {
		return idle{}, err
	}
	out.began = time.Since(begun)
	if err := out.watch(ctx, a, a.rival.PID(), a.rival.Collect, watch); err != nil {
		return idle{}, err
	}
	r, err := a.rival.Report(ctx)
	out.sessions, out.goroutines = r.Connected, r.Goroutines
	return out, err
}

// watch measures memory once it has settled, and then CPU and the most memory for a while.
func (i *idle) watch(ctx context.Context, a *arena, pid int, collect func(context.Context) error, d time.Duration) (err error) {
	if i.resident, err = a.settled(ctx, pid, collect); err != nil {
		return err
	}
	i.most = i.resident
	begun := time.Now()
	used, _, err := spent([]int{pid}, nil, func() error {
		for time.Since(begun) < d {
			if err := testkit.Sleep(ctx, min(restEvery, d)); err != nil {
				return err
			}
			now, err := process.Resident(pid)
			if err != nil {
				return err
			}
			i.most = max(i.most, now)
		}
		return nil
	})
	i.cores = used / ms(time.Since(begun))
	return err
}

package testbed

import (
	"context"
	"time"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
)

// Usage is what a process with sessions uses.
type Usage struct {
	Sessions   int
	Resident   int64 // bytes
	Peak       int64 // while it was watched
	Goroutines int
	Cores      float64
	StartTime  time.Duration // from the start of the process until all were in
}

// Less takes off what the process holds without sessions.
func (i Usage) Less(empty int64) Usage {
	i.Resident -= empty
	return i
}

// PerSession returns the resident memory per session, in KB.
func (i Usage) PerSession() float64 { return float64(i.Resident) / 1024 / float64(i.Sessions) }

// IdleNode starts the node again, so that its memory is not that of other work, and measures it
// with so many sessions READY.
func (a *Testbed) IdleNode(ctx context.Context, n int, watch time.Duration) (out Usage, err error) {
	if err := a.Drain(ctx); err != nil {
		return Usage{}, err
	}
	begun := time.Now()
	if err := a.StartAgain(ctx); err != nil {
		return Usage{}, err
	}
	if err := a.AwaitReady(ctx, n); err != nil {
		return Usage{}, err
	}
	out = Usage{Sessions: n, StartTime: time.Since(begun)}
	if err := out.watch(ctx, a, a.FirstNode().PID(), CollectNode(a.FirstNode()), watch); err != nil {
		return Usage{}, err
	}
	goroutines, err := a.Caller().Metric("go_goroutines")
	out.Goroutines = int(goroutines)
	if err != nil {
		return Usage{}, err
	}
	return out, a.AwaitReady(ctx, n) // they have stayed so
}

// IdleRival is like IdleNode, for the rival.
func (a *Testbed) IdleRival(ctx context.Context, watch time.Duration) (out Usage, err error) {
	if err := a.Rival.Stop(ctx); err != nil {
		return Usage{}, err
	}
	begun := time.Now()
	if a.Rival, err = baseline.Start(ctx, a.Env.BinDir, a.Env.Dir, a.rivalStore, a.EmulatorURL()); err != nil {
		return Usage{}, err
	}
	if err := a.Rival.Connect(ctx); err != nil {
		return Usage{}, err
	}
	out.StartTime = time.Since(begun)
	if err := out.watch(ctx, a, a.Rival.PID(), a.Rival.Collect, watch); err != nil {
		return Usage{}, err
	}
	r, err := a.Rival.Report(ctx)
	out.Sessions, out.Goroutines = r.Connected, r.Goroutines
	return out, err
}

// watch measures memory once it has settled, and then CPU and the most memory for a while.
func (i *Usage) watch(ctx context.Context, a *Testbed, pid int, collect func(context.Context) error, d time.Duration) (err error) {
	if i.Resident, err = a.SettledMemory(ctx, pid, collect); err != nil {
		return err
	}
	i.Peak = i.Resident
	begun := time.Now()
	used, _, err := CPUDuring([]int{pid}, nil, func() error {
		for time.Since(begun) < d {
			if err := testkit.Sleep(ctx, min(restEvery, d)); err != nil {
				return err
			}
			now, err := process.Resident(pid)
			if err != nil {
				return err
			}
			i.Peak = max(i.Peak, now)
		}
		return nil
	})
	i.Cores = used / Millis(time.Since(begun))
	return err
}

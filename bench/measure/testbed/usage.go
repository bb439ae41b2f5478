package testbed

import (
	"context"
	"time"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
)

// Usage is the resource usage of a process with sessions.
type Usage struct {
	Sessions   int
	Resident   int64 // bytes
	Peak       int64 // highest Resident during the observation
	Goroutines int
	Cores      float64
	StartTime  time.Duration // from process start until all sessions were connected
}

// Less subtracts the memory that the process uses without sessions.
func (u Usage) Less(empty int64) Usage {
	u.Resident -= empty
	return u
}

// PerSession returns the resident memory per session, in KB.
func (u Usage) PerSession() float64 { return float64(u.Resident) / 1024 / float64(u.Sessions) }

// IdleNode measures the first node with n READY sessions. It restarts the node first, so that earlier work doesn't
// affect its memory.
func (tb *Testbed) IdleNode(ctx context.Context, n int, watch time.Duration) (out Usage, err error) {
	if err := tb.Drain(ctx); err != nil {
		return Usage{}, err
	}
	start := time.Now()
	if err := tb.StartAgain(ctx); err != nil {
		return Usage{}, err
	}
	if err := tb.AwaitReady(ctx, n); err != nil {
		return Usage{}, err
	}
	out = Usage{Sessions: n, StartTime: time.Since(start)}
	if err := out.watch(ctx, tb, tb.FirstNode().PID(), CollectNode(tb.FirstNode()), watch); err != nil {
		return Usage{}, err
	}
	goroutines, err := tb.FirstClient().Metric("go_goroutines")
	out.Goroutines = int(goroutines)
	if err != nil {
		return Usage{}, err
	}
	return out, tb.AwaitReady(ctx, n) // check that all are still READY
}

// IdleRival is like IdleNode, for the rival.
func (tb *Testbed) IdleRival(ctx context.Context, watch time.Duration) (out Usage, err error) {
	if err := tb.Rival.Stop(ctx); err != nil {
		return Usage{}, err
	}
	start := time.Now()
	if tb.Rival, err = baseline.Start(ctx, tb.Env.BinDir, tb.Env.Dir, tb.rivalStore, tb.EmulatorURL()); err != nil {
		return Usage{}, err
	}
	if err := tb.Rival.Connect(ctx); err != nil {
		return Usage{}, err
	}
	out.StartTime = time.Since(start)
	if err := out.watch(ctx, tb, tb.Rival.PID(), tb.Rival.Collect, watch); err != nil {
		return Usage{}, err
	}
	r, err := tb.Rival.Report(ctx)
	out.Sessions, out.Goroutines = r.Connected, r.Goroutines
	return out, err
}

// watch measures the settled memory, and then the CPU and peak memory over d.
func (u *Usage) watch(ctx context.Context, tb *Testbed, pid int, collect func(context.Context) error, d time.Duration) (err error) {
	if u.Resident, err = tb.SettledMemory(ctx, pid, collect); err != nil {
		return err
	}
	u.Peak = u.Resident
	start := time.Now()
	used, _, err := CPUDuring([]int{pid}, nil, func() error {
		for time.Since(start) < d {
			if err := testkit.Sleep(ctx, min(settleInterval, d)); err != nil {
				return err
			}
			now, err := process.Resident(pid)
			if err != nil {
				return err
			}
			u.Peak = max(u.Peak, now)
		}
		return nil
	})
	u.Cores = used / Millis(time.Since(start))
	return err
}

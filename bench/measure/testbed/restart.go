package testbed

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
	"session-manager/node/ownership"
)

// Restart drains the node, starts it again, and appends the time until so many sessions are READY.
func (a *Testbed) Restart(ctx context.Context, n int, took, cpu, store *[]float64) error {
	if err := a.Drain(ctx); err != nil {
		return err
	}
	before, err := a.storeCPU()
	if err != nil {
		return err
	}
	begun := time.Now()
	if err := a.StartAgain(ctx); err != nil {
		return err
	}
	if err := a.AwaitReady(ctx, n); err != nil {
		return err
	}
	*took = append(*took, Millis(time.Since(begun)))
	return a.since(a.FirstNode().PID(), before, n, cpu, store)
}

// RestartRival does the same with the rival: all that is stored logs in.
func (a *Testbed) RestartRival(ctx context.Context, took, cpu, store *[]float64) (err error) {
	if err := a.Rival.Stop(ctx); err != nil {
		return err
	}
	before, err := a.storeCPU()
	if err != nil {
		return err
	}
	begun := time.Now()
	if a.Rival, err = baseline.Start(ctx, a.Env.BinDir, a.Env.Dir, a.rivalStore, a.EmulatorURL()); err != nil {
		return err
	}
	if err := a.Rival.Connect(ctx); err != nil {
		return err
	}
	*took = append(*took, Millis(time.Since(begun)))
	r, err := a.Rival.Report(ctx)
	if err != nil {
		return err
	}
	return a.since(a.Rival.PID(), before, r.Connected, cpu, store)
}

func (a *Testbed) storeCPU() (time.Duration, error) {
	if a.server == nil {
		return 0, nil
	}
	return process.CPU(a.server.PID())
}

// since appends what a process has used since its start, and the store since before, for each of n.
func (a *Testbed) since(pid int, before time.Duration, n int, cpu, store *[]float64) error {
	own, err := process.CPU(pid)
	if err != nil {
		return err
	}
	after, err := a.storeCPU()
	*cpu, *store = append(*cpu, Millis(own)/float64(n)), append(*store, Millis(after-before)/float64(n))
	return err
}

// AwaitAccount asks, every so often, until a cliente's session is READY.
func (a *Testbed) AwaitAccount(ctx context.Context, c ownership.Cliente, every time.Duration) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	for {
		state, err := a.Caller().State(c)
		if err != nil || state == "READY" {
			return err
		}
		if err := testkit.Sleep(ctx, every); err != nil {
			return fmt.Errorf("cliente %s is %s: %w", c, state, context.Cause(ctx))
		}
	}
}

package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
	"session-manager/node/ownership"
)

// restart drains the node, starts it again, and appends the time until so many sessions are READY.
func (a *arena) restart(ctx context.Context, n int, took, cpu, store *[]float64) error {
	if err := a.drain(ctx); err != nil {
		return err
	}
	before, err := a.storeCPU()
	if err != nil {
		return err
	}
	begun := time.Now()
	if err := a.startAgain(ctx); err != nil {
		return err
	}
	if err := a.ready(ctx, n); err != nil {
		return err
	}
	*took = append(*took, ms(time.Since(begun)))
	return a.since(a.node().PID(), before, n, cpu, store)
}

// restartRival does the same with the rival: all that is stored logs in.
func (a *arena) restartRival(ctx context.Context, took, cpu, store *[]float64) (err error) {
	if err := a.rival.Stop(ctx); err != nil {
		return err
	}
	before, err := a.storeCPU()
	if err != nil {
		return err
	}
	begun := time.Now()
	if a.rival, err = baseline.Start(ctx, a.env.BinDir, a.env.Dir, a.rivalStore, a.EmulatorURL()); err != nil {
		return err
	}
	if err := a.rival.Connect(ctx); err != nil {
		return err
	}
	*took = append(*took, ms(time.Since(begun)))
	r, err := a.rival.Report(ctx)
	if err != nil {
		return err
	}
	return a.since(a.rival.PID(), before, r.Connected, cpu, store)
}

func (a *arena) storeCPU() (time.Duration, error) {
	if a.server == nil {
		return 0, nil
	}
	return process.CPU(a.server.PID())
}

// since appends what a process has used since its start, and the store since before, for each of n.
func (a *arena) since(pid int, before time.Duration, n int, cpu, store *[]float64) error {
	own, err := process.CPU(pid)
	if err != nil {
		return err
	}
	after, err := a.storeCPU()
	*cpu, *store = append(*cpu, ms(own)/float64(n)), append(*store, ms(after-before)/float64(n))
	return err
}

// awaitReady asks, every so often, until a cliente's session is READY.
func (a *arena) awaitReady(ctx context.Context, c ownership.Cliente, every time.Duration) error {
	ctx, cancel := limited(ctx)
	defer cancel()
	for {
		state, err := a.caller().state(c)
		if err != nil || state == "READY" {
			return err
		}
		if err := testkit.Sleep(ctx, every); err != nil {
			return fmt.Errorf("cliente %s is %s: %w", c, state, context.Cause(ctx))
		}
	}
}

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

// Restart drains and restarts the first node. It appends the time until n sessions are READY, and the node's and the
// store's CPU per session.
func (tb *Testbed) Restart(ctx context.Context, n int, took, cpu, store *[]float64) error {
	if err := tb.Drain(ctx); err != nil {
		return err
	}
	before, err := tb.storeCPU()
	if err != nil {
		return err
	}
	start := time.Now()
	if err := tb.StartAgain(ctx); err != nil {
		return err
	}
	if err := tb.AwaitReady(ctx, n); err != nil {
		return err
	}
	*took = append(*took, Millis(time.Since(start)))
	return tb.appendCPU(tb.FirstNode().PID(), before, n, cpu, store)
}

// RestartRival is like Restart, for the rival and all of its stored accounts.
func (tb *Testbed) RestartRival(ctx context.Context, took, cpu, store *[]float64) (err error) {
	if err := tb.Rival.Stop(ctx); err != nil {
		return err
	}
	before, err := tb.storeCPU()
	if err != nil {
		return err
	}
	start := time.Now()
	if tb.Rival, err = baseline.Start(ctx, tb.Env.BinDir, tb.Env.Dir, tb.rivalStore, tb.EmulatorURL()); err != nil {
		return err
	}
	if err := tb.Rival.Connect(ctx); err != nil {
		return err
	}
	*took = append(*took, Millis(time.Since(start)))
	r, err := tb.Rival.Report(ctx)
	if err != nil {
		return err
	}
	return tb.appendCPU(tb.Rival.PID(), before, r.Connected, cpu, store)
}

func (tb *Testbed) storeCPU() (time.Duration, error) {
	if tb.server == nil {
		return 0, nil
	}
	return process.CPU(tb.server.PID())
}

// appendCPU appends the CPU per session of a process since its start, and of the store since the reading before.
func (tb *Testbed) appendCPU(pid int, before time.Duration, n int, cpu, store *[]float64) error {
	own, err := process.CPU(pid)
	if err != nil {
		return err
	}
	after, err := tb.storeCPU()
	*cpu, *store = append(*cpu, Millis(own)/float64(n)), append(*store, Millis(after-before)/float64(n))
	return err
}

// AwaitAccount polls an account's state until it is READY.
func (tb *Testbed) AwaitAccount(ctx context.Context, c ownership.Cliente, interval time.Duration) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	for {
		state, err := tb.FirstClient().State(c)
		if err != nil || state == "READY" {
			return err
		}
		if err := testkit.Sleep(ctx, interval); err != nil {
			return fmt.Errorf("account %s is %s, not READY: %w", c, state, context.Cause(ctx))
		}
	}
}

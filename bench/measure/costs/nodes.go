package costs

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure/load"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/process"
	"session-manager/node/ownership"
)

// seeded adds n accounts without chats to an empty testbed, and waits until they are READY.
func seeded(n int) step {
	return func(ctx context.Context, a *testbed.Accounts, _ releases.Record) error {
		if len(a.Nodes()) > 1 {
			if err := a.AwaitRing(ctx); err != nil {
				return err
			}
		}

		a.Count = n
		if err := a.SeedAccounts(ctx, 1, n); err != nil {
			return err
		}
		return a.AwaitReady(ctx, n)
	}
}

// restart measures the start of a single node.
func restart(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	var took, cpu, discarded []float64
	if err := a.Restart(ctx, a.Count, &took, &cpu, &discarded); err != nil || a.Count == 0 {
		return err
	}

	record(cost("time from restart until all are READY", "ms"), took[0])
	record(cost("startup CPU per account", "ms"), cpu[0])
	return nil
}

// fewAccounts is the size up to which startup leaves so little garbage that a shorter wait suffices.
const fewAccounts = 20

// atRest waits for settle, and then measures the CPU of all nodes, etcd and Postgres, and the first node's memory. It doesn't force a
// garbage collection.
func atRest(settle, watch time.Duration) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		pids := a.PostgresPIDs()
		for i, n := range a.Nodes() {
			pids = append(pids, n.PID())
			a.Clients[i].Close()
		}
		for _, e := range a.Etcd {
			pids = append(pids, e.PID())
		}

		wait := settle
		if a.Count <= fewAccounts {
			wait /= 3
		}
		if err := testkit.Sleep(ctx, wait); err != nil {
			return err
		}
		used, _, err := testbed.CPUDuring(pids, nil, func() error { return testkit.Sleep(ctx, watch) })
		if err != nil {
			return err
		}

		anonymous, mapped, err := process.Memory(a.FirstNode().PID())
		record(cost(fmt.Sprintf("idle CPU time over %v", watch), "ms"), used)
		record(cost("resident memory of a node", "MB"), float64(anonymous+mapped)/(1<<20))
		record(releases.Figure{Name: "resident memory of a node excluding mapped files", Unit: "MB"}, float64(anonymous)/(1<<20))
		return err
	}
}

// memoryPerAccount measures how much a restarted node with n idle accounts exceeds an empty one, both after garbage collection.
func memoryPerAccount(n int) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		empty, err := a.SettledMemory(ctx, a.FirstNode().PID(), testbed.CollectNode(a.FirstNode()))
		if err != nil {
			return err
		}
		if err := a.SeedAccounts(ctx, 1, n); err != nil {
			return err
		}

		loaded, err := a.IdleNode(ctx, n, 0)
		record(cost("memory per account", "KB"), loaded.Less(empty).PerSession())
		return err
	}
}

// statuses measures the CPU of a status request at the owner.
func statuses(d time.Duration) step {
	return func(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
		requests := make([][]byte, a.Count)
		for i := range requests {
			requests[i] = load.Status(ownership.Cliente(i + 1).String())
		}

		succeeded := 0
		run := func(d time.Duration) error {
			r, err := load.Run(ctx, load.Options{Addresses: []string{a.FirstClient().Host}, Connections: 16, For: d,
				Next: func(connection, n int) []byte { return requests[(connection+n)%len(requests)] }})
			if err != nil {
				return err
			}
			succeeded = r.Succeeded()
			return r.Check()
		}
		if err := run(d / 8); err != nil { // a warm-up
			return err
		}

		used, err := cpuDuring(a, func() error { return run(d) })
		record(cost("CPU per GET /status", "us"), 1000*used/float64(succeeded))
		return err
	}
}

// failover kills the first node, and measures how long its accounts are offline.
func failover(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	killed := time.Now()
	a.FirstNode().Kill()

	err := a.AwaitReadyAt(ctx, a.Count, a.Clients[1:]...)
	record(cost("time from the kill of a node until all are READY", "ms"), testbed.Millis(time.Since(killed)))
	return err
}

package nemesis

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/receiver"
)

// errNoEffect means that a fault found nothing to break, usually because of another fault.
var errNoEffect = errors.New("no effect")

const (
	lagThenPowerLoss = "replication lag, then power loss"
	// replicationLag is long enough for a request to time out while its commit waits for a standby, and to be retried.
	replicationLag = 15 * time.Second
	packetLoss     = "numgen random mod 100 < 20 drop"
)

// faults has every kind of fault by name. A fault lasts until during returns.
var faults = map[string]func(ctx context.Context, t *trial, m *machine, during func() error) error{
	"kill node": func(_ context.Context, _ *trial, m *machine, during func() error) error {
		return m.kill(during, m.node)
	},
	"kill etcd": func(_ context.Context, _ *trial, m *machine, during func() error) error {
		return m.kill(during, m.etcd)
	},
	"kill Postgres": func(_ context.Context, _ *trial, m *machine, _ func() error) error {
		if m.database.SignalTree(syscall.SIGKILL, "postgres -D") == nil {
			return errNoEffect
		}
		return nil // Patroni restarts it
	},
	"pause node": func(_ context.Context, _ *trial, m *machine, during func() error) error {
		return pause(during, "", m.node)
	},
	// Postgres keeps running, so there can be two primaries.
	"pause Patroni": func(_ context.Context, _ *trial, m *machine, during func() error) error {
		return pause(during, "bin/patroni", m.database.Process)
	},
	"pause machine": func(_ context.Context, _ *trial, m *machine, during func() error) error {
		return pause(during, "", m.services()...)
	},
	"power loss": func(ctx context.Context, _ *trial, m *machine, during func() error) error {
		return m.powerOff(ctx, during)
	},
	lagThenPowerLoss: func(ctx context.Context, _ *trial, m *machine, during func() error) error {
		m.database.SignalTree(syscall.SIGSTOP, "walsender") // it keeps its slot, so a standby can't reconnect either
		m.database.SignalTree(syscall.SIGSTOP, "walreceiver")
		if err := testkit.Sleep(ctx, replicationLag); err != nil {
			return err
		}
		return m.powerOff(ctx, during)
	},
	// A machine that is cut off from the others still reaches callers and WhatsApp, so it can do the most harm.
	"cut both ways": func(ctx context.Context, _ *trial, m *machine, during func() error) error {
		others := m.network.Others(m.name)
		return m.drop(ctx, during, "ip daddr "+others+" drop", "ip saddr "+others+" drop")
	},
	"cut outgoing": func(ctx context.Context, _ *trial, m *machine, during func() error) error {
		return m.drop(ctx, during, "ip daddr "+m.network.Others(m.name)+" drop", "accept")
	},
	"cut incoming": func(ctx context.Context, _ *trial, m *machine, during func() error) error {
		return m.drop(ctx, during, "accept", "ip saddr "+m.network.Others(m.name)+" drop")
	},
	"packet loss": func(ctx context.Context, _ *trial, m *machine, during func() error) error {
		return m.drop(ctx, during, packetLoss, packetLoss)
	},
	"switchover": func(ctx context.Context, t *trial, _ *machine, _ func() error) error {
		if err := t.fx.Store.Switchover(ctx); err != nil {
			return fmt.Errorf("%w: %w", errNoEffect, err)
		}
		return nil
	},
	"failing webhook": func(_ context.Context, t *trial, _ *machine, during func() error) error {
		t.hook.SetBehavior(receiver.Behavior{FailRate: 0.7, Delay: 200 * time.Millisecond})
		defer t.hook.SetBehavior(receiver.Behavior{})
		return during()
	},
}

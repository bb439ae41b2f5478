package nemesis

import (
	"context"
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	restartInterval = 2 * time.Second // RestartSec in deploy/session-manager.service
	pollInterval    = 250 * time.Millisecond
	// recoveryTimeout allows for a failover, and for a standby that must be rewound before anything can commit, on a busy machine.
	recoveryTimeout = 4 * time.Minute
)

// trial is one run of a scenario.
type trial struct {
	*traffic
	machines []*machine
	history  *log.Logger
}

// script injects a scenario's faults, and returns when the cluster has recovered.
type script func(ctx context.Context, t *trial, r *harness.Result) error

// underTraffic returns a scenario that runs a script under traffic, and then checks that traffic.
func underTraffic(pace pacing, inject script) func(context.Context, *harness.Fixture, *harness.Result) error {
	return func(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
		fx.Audit.DB.SetMaxIdleConns(0) // an idle connection may lead to a former primary
		file, err := os.Create(filepath.Join(fx.Dir(), "history.log"))
		if err != nil {
			return err
		}
		defer file.Close()

		t := &trial{machines: machinesOf(fx), history: log.New(file, "", log.Lmicroseconds)}
		if t.traffic, err = startTraffic(ctx, fx, pace); err != nil {
			return err
		}
		defer t.close()
		defer t.supervise(ctx)()

		t.logf("seed %d", fx.Opts.Seed)
		if _, err := t.awaitSends(ctx, time.Now().Add(fx.Opts.WarmUp)); err != nil {
			return err
		}

		// The checks also run if the cluster didn't recover, because they may show why.
		return errors.Join(inject(ctx, t, r), t.check(ctx, r), t.writeHistory(file))
	}
}

// logf adds a line to the history and to the progress.
func (t *trial) logf(format string, args ...any) {
	t.history.Printf(format, args...)
	t.fx.Opts.Logf(format, args...)
}

// supervise restarts the machines' services until stop is called.
func (t *trial) supervise(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for testkit.Sleep(ctx, restartInterval) == nil {
			for _, m := range t.machines {
				if err := m.restart(ctx, t.logf); err != nil {
					t.logf("%s: %v", m.name, err)
				}
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// awaitPrimary waits until a machine's database accepts commits, and returns the machine's index.
func (t *trial) awaitPrimary(ctx context.Context) (primary int, err error) {
	err = await(ctx, "Postgres to accept commits", func(ctx context.Context) (bool, string, error) {
		primary = t.fx.Store.Primary(ctx)
		return primary >= 0, "no primary", nil
	})
	if err == nil {
		t.logf("%s accepts commits", t.machines[primary].name)
	}
	return primary, err
}

// awaitSends waits until every account has had a send acknowledged after a time, and returns how long each account took.
func (t *trial) awaitSends(ctx context.Context, since time.Time) (delays []time.Duration, err error) {
	err = await(ctx, "all accounts to send", func(context.Context) (bool, string, error) {
		first := firstSends(t.load.Outgoing(), since)
		delays = slices.Collect(maps.Values(first))
		return len(first) == len(t.fx.Accounts), fmt.Sprint("only ", first), nil
	})
	if err == nil {
		t.logf("all accounts sent within %v", slices.Max(delays).Round(time.Millisecond))
	}
	return delays, err
}

// firstSends returns the delay from since to each account's first acknowledgement. It ignores sends that started earlier,
// because their responses may only repeat an earlier result.
func firstSends(sends []workload.Message, since time.Time) map[ownership.Cliente]time.Duration {
	first := make(map[ownership.Cliente]time.Duration)
	for _, m := range sends {
		if !m.IsAccepted() || m.Started.Before(since) {
			continue
		}
		if earliest, ok := first[m.Account]; !ok || m.Accepted.Sub(since) < earliest {
			first[m.Account] = m.Accepted.Sub(since)
		}
	}
	return first
}

func await(ctx context.Context, what string, condition testkit.Condition) error {
	ctx, cancel := context.WithTimeoutCause(ctx, recoveryTimeout, fmt.Errorf("timed out after %v", recoveryTimeout))
	defer cancel()
	return testkit.AwaitEvery(ctx, pollInterval, "waiting for "+what, condition)
}

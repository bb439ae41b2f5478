package large

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// fixture is a cluster with etcd, Postgres and paired accounts. Its nodes run only during their build's turn, so that they don't disturb
// the measurements of the other build.
type fixture struct {
	*testbed.Testbed
	accounts int
}

// newFixture seeds the accounts, and leaves the nodes stopped. The caller closes the fixture.
func newFixture(ctx context.Context, env measure.Env, cfg testbed.Config, accounts int) (*fixture, error) {
	cfg.Store, cfg.Standalone, cfg.WithEtcd, cfg.EtcdArgs = cluster.Postgres, true, true, testbed.EtcdDefaults
	tb, err := testbed.Start(ctx, env, cfg) // the nodes create the schema
	if err != nil {
		return nil, err
	}
	f := &fixture{Testbed: tb, accounts: accounts}
	if err = f.killNodes(ctx); err == nil {
		err = f.SeedAccounts(ctx, 1, accounts)
	}
	if err == nil {
		err = f.Exec(ctx, "VACUUM ANALYZE") // otherwise Postgres would do this work during a measurement
	}
	if err != nil {
		return nil, tb.CloseAfter(err)
	}
	return f, nil
}

// newUsedFixture is like newFixture, for accounts that have stored what use says.
func newUsedFixture(ctx context.Context, env measure.Env, cfg testbed.Config, accounts int, use testbed.Use) (*fixture, error) {
	if use == (testbed.Use{}) {
		return newFixture(ctx, env, cfg, accounts)
	}

	f, err := newFixture(ctx, env, cfg, 0)
	if err != nil {
		return nil, err
	}
	f.accounts = accounts
	if err = f.SeedUsedAccounts(ctx, accounts, use); err == nil {
		err = f.Exec(ctx, "ANALYZE", "CHECKPOINT")
	}
	if err != nil {
		return nil, f.CloseAfter(err)
	}
	return f, nil
}

// killNodes kills all nodes at once, so that none begins a takeover, and waits until the emulator has closed their connections.
func (f *fixture) killNodes(ctx context.Context) error {
	for _, n := range f.Nodes() {
		_ = n.Signal(syscall.SIGKILL) // fails only if the node isn't running
	}
	for _, n := range f.Nodes() {
		n.Kill()
	}
	return f.AwaitQuiet(ctx)
}

// startNodes concurrently starts the nodes that aren't running.
func (f *fixture) startNodes(ctx context.Context) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	var g errgroup.Group
	for _, n := range f.Nodes() {
		if !n.Running() {
			g.Go(func() error { return n.Start(ctx) })
		}
	}
	defer f.Reconnect()
	return g.Wait()
}

// sum adds up a metric over the nodes that are running.
func (f *fixture) sum(metric string) (sum float64, err error) {
	for i, n := range f.Nodes() {
		if !n.Running() {
			continue
		}
		value, err := f.Clients[i].Metric(metric)
		if err != nil {
			return 0, err
		}
		sum += value
	}
	return sum, nil
}

const (
	leasesLostMetric = "session_manager_leases_lost_total"
	readyMetric      = `session_manager_sessions{state="READY"}`
	// readyInterval is the time between two reads of readyMetric. It is long, because they load the nodes during the measurement.
	readyInterval = 100 * time.Millisecond
)

var errAllExited = errors.New("all nodes have exited")

// awaitAllReady waits until all accounts are READY on the nodes that are running. It returns errAllExited if there are none.
func (f *fixture) awaitAllReady(ctx context.Context) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	what := fmt.Sprintf("waiting for %d accounts to be READY", f.accounts)
	return testkit.AwaitEvery(ctx, readyInterval, what, func(context.Context) (bool, string, error) {
		if len(f.exited()) == len(f.Nodes()) {
			return false, "", errAllExited
		}
		ready, err := f.sum(readyMetric)
		if err != nil {
			return false, err.Error(), nil
		}
		return int(ready) == f.accounts, fmt.Sprint(ready), nil
	})
}

// exited returns the nodes that aren't running.
func (f *fixture) exited() (nodes []*cluster.Node) {
	for _, n := range f.Nodes() {
		if !n.Running() {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// forEach calls do for all items, several at a time, and stops at the first error.
func forEach[T any](ctx context.Context, items []T, do func(item T) error) error {
	g, groupCtx := errgroup.WithContext(ctx)
	g.SetLimit(16)
	for _, item := range items {
		if groupCtx.Err() == nil {
			g.Go(func() error { return do(item) })
		}
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

const (
	NodeCount       = 3
	FirstAccount    = ownership.Cliente(51)
	friends         = 8 // number of phones that the accounts chat with
	pairConcurrency = 8
	pairTimeout     = 20 * time.Minute // for all accounts together
	StartTimeout    = 90 * time.Second
)

// Fixture is a cluster with paired accounts, and the instruments that observe it.
type Fixture struct {
	*cluster.Cluster
	Opts         Options
	Network      *Network // nil if everything runs on loopback
	Disk         string   // mount point of the store's own file system, if it has one
	Accounts     []ownership.Cliente
	Balancer     *Balancer
	Timeline     Timeline
	Audit        *Audit
	PhonesForget bool          // phones lose their sessions, so undecryptable messages are expected
	Baseline     referee.Stats // the referee's counts after pairing

	MediaDisks map[string]string // mount points by node name; see Scenario.MediaMB

	outage  outage
	retried sync.Map                      // the account of each rejected request whose message has arrived, by request ID
	undo    []func(context.Context) error // see OnRepair

	mu       sync.Mutex // guards the fields below
	errs     []error    // errors of the harness itself
	notReady int        // sessions that didn't return to READY in time
}

// Start starts a cluster and its instruments, and pairs the accounts. The caller must close the fixture.
func Start(ctx context.Context, o Options, s Scenario, nodeArgs ...string) (*Fixture, error) {
	fx := &Fixture{Opts: o}
	clusterOpts := cluster.Options{Nodes: NodeCount, BinDir: o.BinDir, Dir: o.Dir, Store: cluster.Postgres,
		Etcd: s.EtcdMembers, Emulator: true, FewPrekeys: true, NodeArgs: nodeArgs}
	if s.StoreMB > 0 {
		var err error
		if fx.Disk, err = mount(s.StoreMB); err != nil {
			return nil, err
		}
		clusterOpts.StoreDir = fx.Disk
	}
	if s.MediaMB > 0 {
		if err := fx.mountMediaDisks(s.MediaMB); err != nil {
			return nil, errors.Join(err, fx.Close())
		}
		clusterOpts.MediaDirs = fx.MediaDisks
	}
	if s.Configure != nil {
		if err := s.Configure(o, &clusterOpts); err != nil {
			return nil, err
		}
	}
	if s.NeedsNetwork {
		network, err := newNetwork(ctx)
		if err != nil {
			return nil, err
		}
		fx.Network, clusterOpts.Place = network, network.place
		if clusterOpts.Store == cluster.Patroni {
			clusterOpts.Place = network.placeOnMachines
		}
		args, err := network.nodeArgs()
		if err != nil {
			return nil, err
		}
		clusterOpts.NodeArgs = slices.Concat(clusterOpts.NodeArgs, args)
	}
	c, err := cluster.Start(ctx, clusterOpts)
	if err != nil {
		return nil, errors.Join(err, fx.Close())
	}
	fx.Cluster = c
	if err := fx.setUp(ctx); err != nil {
		err = fmt.Errorf("%w\n%s", err, c.Tails())
		return nil, errors.Join(err, fx.Close())
	}
	return fx, nil
}

func (fx *Fixture) setUp(ctx context.Context) (err error) {
	startCtx, cancel := context.WithTimeoutCause(ctx, StartTimeout, fmt.Errorf("timed out after %v", StartTimeout))
	defer cancel()
	for _, n := range fx.Nodes() {
		if err := fx.AwaitMember(startCtx, n); err != nil {
			return err
		}
	}
	fx.Balancer = newBalancer(fx.Cluster)
	fx.Timeline = Timeline{workload.Watch(fx.Emulator)}
	for n := range friends {
		if _, err := fx.Emulator.AddPhone(ctx, Friend(n), fmt.Sprintf("Friend %d", n)); err != nil {
			return err
		}
	}
	if fx.Store.Server != nil || fx.Store.Members != nil { // the store is Postgres
		if fx.Audit, err = newAudit(ctx, fx.Store.URL()); err != nil {
			return err
		}
	}
	if err := fx.pair(ctx); err != nil {
		return err
	}
	fx.Baseline, err = fx.Emulator.Stats(ctx)
	return err
}

// AwaitMember waits until all running nodes have n on their ring.
func (fx *Fixture) AwaitMember(ctx context.Context, n *cluster.Node) error {
	for _, other := range fx.Nodes() {
		if other.Running() {
			if err := other.Client().WaitMember(ctx, n.Name(), true); err != nil {
				return err
			}
		}
	}
	return nil
}

func (fx *Fixture) pair(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, pairTimeout, fmt.Errorf("timed out after %v", pairTimeout))
	defer cancel()
	start := time.Now()
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(pairConcurrency)
	for n := range fx.Opts.Clientes {
		c := FirstAccount + ownership.Cliente(n)
		fx.Accounts = append(fx.Accounts, c)
		g.Go(func() error {
			_, err := fx.Pair(ctx, c, cluster.NumberOf(c))
			return err
		})
	}
	err := g.Wait()
	fx.Opts.Logf("%d accounts paired in %v", len(fx.Accounts), time.Since(start).Round(time.Millisecond))
	return err
}

// Friend returns the number of the n-th phone that the accounts write to.
func Friend(n int) string { return fmt.Sprintf("5491122220%03d", n) }

// FriendOf returns the number of the phone that an account writes to.
func FriendOf(c ownership.Cliente) string { return Friend(int(c) % friends) }

// WriterTo returns the phone that writes to an account. It differs from the account's friend, because messages that cross can go
// wrong without any fault, which would hide the effect of the fault under test.
func WriterTo(c ownership.Cliente) string { return Friend(int(c+1) % friends) }

// FriendNumbers returns the numbers of all phones that the accounts write to.
func FriendNumbers() []string {
	numbers := make([]string, friends)
	for n := range numbers {
		numbers[n] = Friend(n)
	}
	return numbers
}

// ReportError records an error of the harness itself, which Check adds to the notes.
func (fx *Fixture) ReportError(err error) {
	fx.mu.Lock()
	defer fx.mu.Unlock()
	fx.errs = append(fx.errs, err)
}

// AccountsByOwner returns the accounts of each node, keyed by node name.
func (fx *Fixture) AccountsByOwner(ctx context.Context) (map[string][]ownership.Cliente, error) {
	owned := make(map[string][]ownership.Cliente)
	for _, c := range fx.Accounts {
		o, err := fx.Balancer.Client().Owner(ctx, c)
		if err != nil {
			return nil, err
		}
		owned[o.Owner] = append(owned[o.Owner], c)
	}
	return owned, nil
}

// waitAllReady waits until every account is READY, and returns an error message for each that timed out.
func (fx *Fixture) waitAllReady(ctx context.Context, timeout time.Duration) (notReady []string) {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("timed out after %v", timeout))
	defer cancel()
	var mu sync.Mutex // guards notReady
	var g errgroup.Group
	g.SetLimit(16)
	for _, c := range fx.Accounts {
		g.Go(func() error {
			if _, err := fx.Balancer.Client().WaitReady(ctx, c); err != nil {
				mu.Lock()
				defer mu.Unlock()
				notReady = append(notReady, err.Error())
			}
			return nil
		})
	}
	_ = g.Wait() // the goroutines never fail
	return notReady
}

// Close stops the cluster and removes everything that was set up for it.
func (fx *Fixture) Close() error {
	var errs []error
	httpClient.CloseIdleConnections()
	if fx.Balancer != nil {
		fx.Balancer.close()
	}
	if fx.Timeline.Watcher != nil {
		fx.Timeline.Close()
	}
	if fx.Audit != nil {
		fx.Audit.close()
	}
	if fx.Cluster != nil {
		errs = append(errs, fx.Cluster.Close())
	}
	if fx.Network != nil {
		errs = append(errs, fx.Network.close())
	}
	for _, dir := range fx.MediaDisks {
		errs = append(errs, unmount(dir))
	}
	if fx.Disk != "" {
		errs = append(errs, unmount(fx.Disk))
	}
	return errors.Join(errs...)
}

// DropSockets makes the emulator close all sockets once.
func (fx *Fixture) DropSockets(ctx context.Context) error {
	return fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Drop, Number: "*"})
}

// Without returns the accounts in all that are not in exclude.
func Without(all, exclude []ownership.Cliente) (rest []ownership.Cliente) {
	excluded := make(map[ownership.Cliente]bool)
	for _, c := range exclude {
		excluded[c] = true
	}
	for _, c := range all {
		if !excluded[c] {
			rest = append(rest, c)
		}
	}
	return rest
}

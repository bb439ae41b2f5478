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
	NodeCount    = 3
	FirstAccount = ownership.Cliente(51)
	friends      = 8 // phones that are nobody's account: everybody's correspondents
	pairAtOnce   = 8
	pairLimit    = 20 * time.Minute // of all clientes
	StartTimeout = 90 * time.Second
)

// Fixture is a cluster with paired clientes, and what watches it.
type Fixture struct {
	*cluster.Cluster
	Opts         Options
	Network      *Network // nil: all on loopback
	Disk         string   // mount point of the store\'s file system; "": it has none
	Accounts     []ownership.Cliente
	Balancer     *Balancer
	Timeline     Timeline
	Audit        *Audit
	PhonesForget bool          // phones lose sessions: that they cannot decrypt is as it should be
	Baseline     referee.Stats // when the clientes were paired

	mu       sync.Mutex // guards what follows
	troubles []error    // of the harness itself
	notReady int        // sessions that were not READY again in time
}

// Start starts a cluster, pairs the clientes and watches. The caller closes it.
func Start(ctx context.Context, o Options, s Scenario, nodeArgs ...string) (*Fixture, error) {
	fx := &Fixture{Opts: o}
	co := cluster.Options{Nodes: NodeCount, BinDir: o.BinDir, Dir: o.Dir, Store: cluster.Postgres, Etcd: s.EtcdMembers, Emulator: true,
		FewPrekeys: true,
		NodeArgs:   nodeArgs}
	if s.StoreMB > 0 {
		var err error
		if fx.Disk, err = mount(s.StoreMB); err != nil {
			return nil, err
		}
		co.StoreDir = fx.Disk
	}
	if s.Configure != nil {
		if err := s.Configure(o, &co); err != nil {
			return nil, err
		}
	}
	if s.NeedsNetwork {
		network, err := newNetwork(ctx)
		if err != nil {
			return nil, err
		}
		fx.Network, co.Place = network, network.place
		args, err := network.nodeArgs()
		if err != nil {
			return nil, err
		}
		co.NodeArgs = slices.Concat(co.NodeArgs, args)
	}
	c, err := cluster.Start(ctx, co)
	if err != nil {
		return nil, errors.Join(err, fx.Close())
	}
	fx.Cluster = c
	if err := fx.settle(ctx); err != nil {
		err = fmt.Errorf("%w\n%s", err, c.Tails())
		return nil, errors.Join(err, fx.Close())
	}
	return fx, nil
}

func (fx *Fixture) settle(ctx context.Context) (err error) {
	starting, cancel := context.WithTimeoutCause(ctx, StartTimeout, fmt.Errorf("waited %v", StartTimeout))
	defer cancel()
	for _, n := range fx.Nodes() {
		if err := fx.AwaitMember(starting, n); err != nil {
			return err
		}
	}
	fx.Balancer = balance(fx.Cluster)
	fx.Timeline = Timeline{workload.Watch(fx.Emulator)}
	for n := range friends {
		if _, err := fx.Emulator.AddPhone(ctx, Friend(n), fmt.Sprintf("Friend %d", n)); err != nil {
			return err
		}
	}
	if fx.Store.Server != nil { // there is a Postgres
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
	ctx, cancel := context.WithTimeoutCause(ctx, pairLimit, fmt.Errorf("waited %v", pairLimit))
	defer cancel()
	begun := time.Now()
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(pairAtOnce)
	for n := range fx.Opts.Clientes {
		c := FirstAccount + ownership.Cliente(n)
		fx.Accounts = append(fx.Accounts, c)
		g.Go(func() error {
			_, err := fx.Pair(ctx, c, cluster.NumberOf(c))
			return err
		})
	}
	err := g.Wait()
	fx.Opts.Logf("%d clientes paired in %v", len(fx.Accounts), time.Since(begun).Round(time.Millisecond))
	return err
}

// Friend returns the number of the n-th phone that the accounts write to.
func Friend(n int) string { return fmt.Sprintf("5491122220%03d", n) }

// FriendOf returns who a cliente writes to.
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

// ReportTrouble books that the harness could not do what it should have.
func (fx *Fixture) ReportTrouble(err error) {
	fx.mu.Lock()
	defer fx.mu.Unlock()
	fx.troubles = append(fx.troubles, err)
}

// AccountsByOwner returns the clientes of each node, by its name.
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

// allReady waits until every cliente is READY, and returns those that were not in time.
func (fx *Fixture) allReady(ctx context.Context, limit time.Duration) (not []string) {
	ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("waited %v", limit))
	defer cancel()
	var mu sync.Mutex // guards not
	var g errgroup.Group
	g.SetLimit(16)
	for _, c := range fx.Accounts {
		g.Go(func() error {
			if _, err := fx.Balancer.Client().WaitReady(ctx, c); err != nil {
				mu.Lock()
				defer mu.Unlock()
				not = append(not, err.Error())
			}
			return nil
		})
	}
	_ = g.Wait() // returns none
	return not
}

// Close stops the cluster and removes everything that was set up for it.
func (fx *Fixture) Close() error {
	var errs []error
	caller.CloseIdleConnections()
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
	if fx.Disk != "" {
		errs = append(errs, unmount(fx.Disk))
	}
	return errors.Join(errs...)
}

// DropSockets has WhatsApp close all sockets, once.
func (fx *Fixture) DropSockets(ctx context.Context) error {
	return fx.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Drop, Number: "*"})
}

// Without returns what is in all and not in some.
func Without(all, some []ownership.Cliente) (rest []ownership.Cliente) {
	in := make(map[ownership.Cliente]bool)
	for _, c := range some {
		in[c] = true
	}
	for _, c := range all {
		if !in[c] {
			rest = append(rest, c)
		}
	}
	return rest
}

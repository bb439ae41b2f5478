package endtoend_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// Node flags that are 0 unless a test sets them.
const (
	rebalanceRate = "--rebalance-rate" // otherwise nodes start moving accounts 10 s after a node has rejoined
	drainGrace    = "--drain-grace"    // otherwise every graceful shutdown takes at least 3 s
)

// dedicatedPostgres is a value for Options.Store that gives the cluster a Postgres server of its own, which the test may stop or move.
// With cluster.Postgres, the cluster gets a new database on a server that is already running.
const dedicatedPostgres = "dedicated postgres"

// These tests start a cluster in the quick tier.
const (
	quickFailoverTest = "TestKilledOwnerLosesNoMessage/" + cluster.SQLite
	quickOpenAPITest  = "TestOpenAPIIsWhatNodesDo"
)

// requireTier puts all other tests that need a cluster into the full tier.
func requireTier(t *testing.T) {
	t.Helper()
	if t.Name() != quickFailoverTest && t.Name() != quickOpenAPITest {
		testbin.Full(t)
	}
}

// startCluster starts a private cluster and pairs the given number of accounts, with the IDs 51, 52 and so on. A test needs a private
// cluster if it stops a process, sets node flags, or looks at the whole cluster. Other tests use joinShared.
func startCluster(t *testing.T, accounts int, o cluster.Options) *fixture {
	t.Helper()
	o.FewPrekeys = true
	return startClusterWith(t, accounts, o, o.Program)
}

// startClusterWith is like startCluster, but pairs with the full number of prekeys. The nodes run program, or the current build
// if program is "".
func startClusterWith(t *testing.T, accounts int, o cluster.Options, program string) *fixture {
	t.Helper()
	o.Program = program
	f := &fixture{Cluster: startPrivate(t, o), t: t}
	f.must(waitForRing(waitCtx(t), f.Cluster))
	f.ana = f.addPhone("Ana")
	for i := range accounts {
		f.accounts = append(f.accounts, ownership.Cliente(51+i))
	}
	f.pairAccounts()
	return f
}

// startPrivate waits for a free slot and starts a cluster that is closed when the test ends. The cluster uses the slot's etcd, unless o
// sets the number of members or their network. A test that kills etcd must therefore set Options.Etcd.
func startPrivate(t *testing.T, o cluster.Options) *cluster.Cluster {
	t.Helper()
	requireTier(t)
	o.BinDir = built.Dir(t)

	slot := takeSlot(t)
	switch o.Store {
	case cluster.Postgres:
		o.Store = slot.postgres.URL(t)
	case dedicatedPostgres:
		postgres.Require(t)
		o.Store = cluster.Postgres
	}
	if !o.Embedded && o.Etcd == 0 && o.Place == nil {
		o.BorrowedEtcd = slot.emptyEtcd(t)
	}

	o.Dir = t.TempDir()
	c, err := cluster.Start(testCtx(t), withDefaults(o))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(); err != nil {
			t.Error(err)
		}
	})
	logOnFailure(t, c)
	return c
}

// sharedCluster is a cluster that starts on first use and runs until all tests have ended.
type sharedCluster struct {
	options cluster.Options

	mu      sync.Mutex // guards cluster, and is held while it starts
	cluster *cluster.Cluster
}

// get returns the cluster, and starts it if necessary. After a failed start, the next test tries again.
func (s *sharedCluster) get(t *testing.T) *cluster.Cluster {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.cluster != nil {
		return s.cluster
	}

	o := s.options
	o.BinDir = built.Dir(t)
	o.FewPrekeys = true
	o.NodeArgs = []string{cluster.AllowPrivate, cluster.FilesPrivate, "--webhook-defer", "500ms"}
	c, err := cluster.Start(testCtx(t), withDefaults(o))
	if err != nil {
		t.Fatal(err)
	}
	if err := waitForRing(waitCtx(t), c); err != nil {
		t.Fatal(errors.Join(err, c.Close()))
	}

	s.cluster = c
	return c
}

// singleNode names the shared cluster that consists of one node with SQLite and without an etcd server.
const singleNode = "single node"

// sharedClusters has one cluster for each database, and the single node.
var sharedClusters = map[string]*sharedCluster{
	cluster.Postgres: {options: cluster.Options{Nodes: 3, Store: cluster.Postgres}},
	cluster.SQLite:   {options: cluster.Options{Nodes: 2, Store: cluster.SQLite}},
	singleNode:       {options: cluster.Options{Nodes: 1, Store: cluster.SQLite, Embedded: true}},
}

// joinShared pairs the given number of new accounts in one of sharedClusters. The test must not disturb other tests: it may
// use only its own accounts and phones, and must not stop processes, drain nodes or inject faults for all numbers.
//
// The accounts of one test have the same owner, so that a test can see whether a node leaks data from one account to another.
func joinShared(t *testing.T, name string, accounts int) *fixture {
	t.Helper()
	requireTier(t)
	if name == cluster.Postgres {
		postgres.Require(t)
	}

	f := &fixture{Cluster: sharedClusters[name].get(t), t: t}
	logOnFailure(t, f.Cluster)
	f.ana = f.addPhone("Ana")

	node := ""
	for len(f.accounts) < accounts {
		c := newAccountID()
		location, err := f.Client().Owner(waitCtx(t), c)
		f.must(err)
		if node == "" || location.Placement == node {
			node, f.accounts = location.Placement, append(f.accounts, c)
		}
	}
	f.pairAccounts()
	for _, c := range f.accounts {
		if owner := f.owner(c).Name(); owner != node {
			t.Fatalf("account %s: got owner %s, want %s", c, owner, node)
		}
	}
	return f
}

// closeShared stops the browser, the shared clusters and the slots' servers after the last test.
func closeShared() error {
	chromium.close()

	var errs []error
	for _, s := range sharedClusters {
		if s.cluster != nil {
			errs = append(errs, s.cluster.Close())
		}
	}
	for range maxPrivateClusters {
		errs = append(errs, (<-slots).close())
	}
	return errors.Join(errs...)
}

// withDefaults adds the emulator and the node flags that every cluster gets.
func withDefaults(o cluster.Options) cluster.Options {
	o.Emulator = true
	for _, flag := range []string{rebalanceRate, drainGrace} {
		if !slices.Contains(o.NodeArgs, flag) {
			o.NodeArgs = append(slices.Clip(o.NodeArgs), flag, "0")
		}
	}
	return o
}

// logOnFailure prints the end of each node's log if the test fails.
func logOnFailure(t *testing.T, c *cluster.Cluster) {
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("\n" + c.Tails())
		}
	})
}

// waitForRing waits until every node sees all nodes on the ring.
func waitForRing(ctx context.Context, c *cluster.Cluster) error {
	for _, n := range c.Nodes() {
		for _, other := range c.Nodes() {
			if err := n.Client().WaitMember(ctx, other.Name(), true); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *fixture) pairAccounts() {
	f.t.Helper()
	ctx := testCtx(f.t)
	var g errgroup.Group
	for _, c := range f.accounts {
		g.Go(func() error {
			_, err := f.Pair(ctx, c, cluster.NumberOf(c))
			return err
		})
	}
	f.must(g.Wait())
}

var accountCount, phoneCount atomic.Int64

// newAccountID returns an account ID that no other test uses.
func newAccountID() ownership.Cliente { return ownership.Cliente(1000 + accountCount.Add(1)) }

// addPhone adds a phone to the emulator and returns its number, which no other test uses.
func (f *fixture) addPhone(name string) string {
	f.t.Helper()
	number := fmt.Sprint(5491122220100 + phoneCount.Add(1))
	_, err := f.Emulator.AddPhone(waitCtx(f.t), number, name)
	f.must(err)
	return number
}

// startClusterWithKeys starts a private cluster that requires API keys, and returns an operator key.
func startClusterWithKeys(t *testing.T, nodes int, nodeArgs ...string) (f *fixture, key string) {
	t.Helper()
	requireTier(t)

	keys := cluster.NewKeyFile(built.Dir(t), t.TempDir())
	operator, err := keys.AddOperator(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	c := startPrivate(t, cluster.Options{Nodes: nodes, FewPrekeys: true, NodeArgs: append(nodeArgs, "--api-keys-file", keys.Path)})
	return &fixture{Cluster: c, t: t}, operator
}

package testbed

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/measure"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/proxy"
	"session-manager/node/ownership"
)

// Config describes a testbed.
type Config struct {
	Store      string // cluster.SQLite or cluster.Postgres
	Nodes      int
	AllPrekeys bool     // upload all 812 prekeys at a first pairing
	NodeArgs   []string // extra flags for every node
	EtcdArgs   []string // extra flags for etcd
	Program    string   // the nodes' program; empty for this release
	Standalone bool     // runs without the rival; a single node runs without --etcd
	WithEtcd   bool     // gives a standalone single node an etcd too
	Paced      bool     // keeps the default --start-rate
	// StoreDelay is added to each round trip between the nodes and Postgres. See [Testbed.AddedRoundTrip].
	StoreDelay time.Duration
}

// EtcdDefaults are the values of Config.EtcdArgs that restore etcd's own timing. The test configuration wakes twice as often.
var EtcdDefaults = []string{"--heartbeat-interval", "100", "--election-timeout", "1000"}

// Testbed is a cluster of the product and a bare whatsmeow process, each with a store of the same kind.
type Testbed struct {
	*cluster.Cluster
	Env          measure.Env
	server       *postgres.Server // hosts both stores; nil with SQLite
	store        string           // the product's store
	relay        *proxy.Relay     // between the nodes and Postgres; nil without Config.StoreDelay
	relayedStore string           // store, through the relay
	rivalStore   string
	Rival        *baseline.Process
	Clients      []*Client // one per node, in the order of Nodes
}

// Start starts the cluster and the rival, both with empty stores. The caller closes the testbed.
func Start(ctx context.Context, env measure.Env, cfg Config) (_ *Testbed, err error) {
	dir, err := os.MkdirTemp(env.Dir, "arena-")
	if err != nil {
		return nil, err
	}
	tb := &Testbed{Env: env}
	defer func() {
		if err != nil {
			err = errors.Join(err, tb.Close())
		}
	}()
	switch cfg.Store {
	case cluster.SQLite:
		tb.store, tb.rivalStore = "sqlite:"+filepath.Join(dir, "sessions.db"), "sqlite:"+filepath.Join(dir, "floor.db")
	case cluster.Postgres:
		if tb.server, err = postgres.Start(ctx, postgres.Options{Durable: true}); err != nil {
			return nil, err
		}
		store, err1 := tb.server.NewDatabase(ctx, productDatabase)
		rivalStore, err2 := tb.server.NewDatabase(ctx, rivalDatabase)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		tb.store, tb.rivalStore = store, rivalStore
	default:
		return nil, fmt.Errorf("unsupported database %q: want %s or %s", cfg.Store, cluster.SQLite, cluster.Postgres)
	}
	if cfg.StoreDelay > 0 && cfg.Store == cluster.Postgres {
		if err := tb.startRelay(ctx, cfg.StoreDelay); err != nil {
			return nil, err
		}
	}
	args := []string{"--rebalance-rate", "0", "--pprof-listen", "127.0.0.1:0"}
	if !cfg.Paced {
		args = append(args, "--start-rate", "0")
	}
	tb.Cluster, err = cluster.Start(ctx, cluster.Options{
		Nodes: cfg.Nodes, BinDir: env.BinDir, Program: cfg.Program, Embedded: cfg.Standalone && cfg.Nodes == 1 && !cfg.WithEtcd,
		Dir: dir, Store: cmp.Or(tb.relayedStore, tb.store), Emulator: true,
		FewPrekeys: !cfg.AllPrekeys, EtcdArgs: cfg.EtcdArgs, NodeArgs: append(args, cfg.NodeArgs...), Log: env.Log,
	})
	if err != nil {
		return nil, err
	}
	if tb.Reconnect(); cfg.Standalone {
		return tb, nil
	}
	tb.Rival, err = baseline.Start(ctx, env.BinDir, env.Dir, tb.rivalStore, tb.EmulatorURL())
	return tb, err
}

// Names of the two databases on the Postgres server.
const (
	productDatabase = "sessions"
	rivalDatabase   = "floor"
)

// Reconnect replaces the clients of all nodes, whose connections don't survive a restart.
func (tb *Testbed) Reconnect() {
	for _, c := range tb.Clients {
		c.Close()
	}
	tb.Clients = nil
	for _, n := range tb.Nodes() {
		tb.Clients = append(tb.Clients, NewClient(n.URL()))
	}
}

// FirstNode returns the first node, which owns everything unless a scenario says otherwise.
func (tb *Testbed) FirstNode() *cluster.Node { return tb.Nodes()[0] }

// FirstClient returns the client of the first node.
func (tb *Testbed) FirstClient() *Client { return tb.Clients[0] }

// PostgresPIDs returns the PID of the Postgres server, or nil with SQLite.
func (tb *Testbed) PostgresPIDs() []int {
	if tb.server == nil {
		return nil
	}
	return []int{tb.server.PID()}
}

// Exec runs statements in the product's Postgres database.
func (tb *Testbed) Exec(ctx context.Context, statements ...string) error {
	conn, err := pgx.Connect(ctx, tb.store)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	for _, s := range statements {
		if _, err := conn.Exec(ctx, s); err != nil {
			return fmt.Errorf("%.40s: %w", s, err)
		}
	}
	return nil
}

// OpenStore connects to the product's database, of either kind. The caller closes the result.
func (tb *Testbed) OpenStore() (*sql.DB, error) {
	db, _, err := baseline.OpenDB(tb.store)
	return db, err
}

// Close stops the cluster, the rival and Postgres.
func (tb *Testbed) Close() error {
	var errs []error
	for _, c := range tb.Clients {
		c.Close()
	}
	if tb.Rival != nil {
		tb.Rival.Kill()
	}
	if tb.Cluster != nil {
		errs = append(errs, tb.Cluster.Close())
	}
	if tb.relay != nil {
		tb.relay.Close()
	}
	if tb.server != nil {
		tb.server.Close()
	}
	return errors.Join(errs...)
}

// Drain shuts the first node down gracefully.
func (tb *Testbed) Drain(ctx context.Context) error { return tb.DrainNode(ctx, tb.FirstNode()) }

// DrainNode shuts a node down gracefully.
func (tb *Testbed) DrainNode(ctx context.Context, n *cluster.Node) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	code, err := n.Terminate(ctx)
	if err == nil && code != 0 {
		err = fmt.Errorf("%s exited with code %d\n%s", n.Name(), code, n.Tail())
	}
	return err
}

// StartAgain starts the first node after Drain.
func (tb *Testbed) StartAgain(ctx context.Context) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	err := tb.FirstNode().Start(ctx)
	tb.Reconnect()
	return err
}

// CheckReferee returns an error if the referee saw anything that invalidates a measurement: a violation, or a resent message.
func (tb *Testbed) CheckReferee(ctx context.Context) error {
	stats, err := tb.Cluster.CheckReferee(ctx)
	if err == nil && stats.Duplicates > 0 {
		return fmt.Errorf("referee: %d messages were sent again with the same ID", stats.Duplicates)
	}
	return err
}

// ProductNumber returns the phone number of one of the product's accounts.
func ProductNumber(c ownership.Cliente) string { return cluster.NumberOf(c) }

// RivalNumber returns the phone number of the rival's n-th account.
func RivalNumber(n int) string { return fmt.Sprintf("54922%08d", n) }

// friendNumber returns the number of the n-th phone that belongs to neither side.
func friendNumber(n int) string { return fmt.Sprintf("54933%08d", n) }

// AddFriends adds the phones that the accounts chat with, and returns their numbers.
func (tb *Testbed) AddFriends(ctx context.Context) (numbers []string, err error) {
	for i := range friends {
		numbers = append(numbers, friendNumber(i))
		if _, err := tb.Emulator.AddPhone(ctx, friendNumber(i), fmt.Sprintf("Friend %d", i)); err != nil {
			return nil, err
		}
	}
	return numbers, nil
}

// AccountIDs returns the IDs 1 to n.
func AccountIDs(n int) []ownership.Cliente {
	all := make([]ownership.Cliente, n)
	for i := range all {
		all[i] = ownership.Cliente(i + 1)
	}
	return all
}

// Alternate calls product and then rival in even rounds, and the reverse in odd ones.
func Alternate(round int, product, rival func() error) error {
	both := []func() error{product, rival}
	if round%2 == 1 {
		slices.Reverse(both)
	}
	for _, f := range both {
		if err := f(); err != nil {
			return err
		}
	}
	return nil
}

// CloseAfter closes the testbed. It returns err, or the error from closing if err is nil.
func (tb *Testbed) CloseAfter(err error) error {
	if closeErr := tb.Close(); err == nil {
		return closeErr
	}
	return err
}

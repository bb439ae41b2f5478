package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"session-manager/bench/measure"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/postgres"
	"session-manager/node/ownership"
)

// Config describes a testbed.
type Config struct {
	Store      string // cluster.SQLite or cluster.Postgres
	Nodes      int
	AllPrekeys bool     // a first pairing stores 812 of them
	NodeArgs   []string // more flags for every node
	EtcdArgs   []string // and for etcd
	Program    string   // what the nodes run; "": this release
	Standalone bool     // runs without the rival; a single node runs without --etcd
}

// Testbed is where the product and its rival are compared: a cluster, and a store of the same kind
// for bare whatsmeow.
type Testbed struct {
	*cluster.Cluster
	Env        measure.Env
	server     *postgres.Server // of both stores; nil: SQLite
	store      string           // the product's
	rivalStore string
	Rival      *baseline.Process
	Callers    []*Caller // of the product's nodes, in their order
}

// Start starts the cluster, and the rival where its store is empty. The caller closes it.
func Start(ctx context.Context, env measure.Env, s Config) (_ *Testbed, err error) {
	dir, err := os.MkdirTemp(env.Dir, "arena-")
	if err != nil {
		return nil, err
	}
	a := &Testbed{Env: env}
	defer func() {
		if err != nil {
			err = errors.Join(err, a.Close())
		}
	}()
	switch s.Store {
	case cluster.SQLite:
		a.store, a.rivalStore = "sqlite:"+filepath.Join(dir, "sessions.db"), "sqlite:"+filepath.Join(dir, "floor.db")
	case cluster.Postgres:
		if a.server, err = postgres.Start(ctx, postgres.Options{Durable: true}); err != nil {
			return nil, err
		}
		store, err1 := a.server.NewDatabase(ctx, productDatabase)
		rivalStore, err2 := a.server.NewDatabase(ctx, rivalDatabase)
		if err := errors.Join(err1, err2); err != nil {
			return nil, err
		}
		a.store, a.rivalStore = store, rivalStore
	default:
		return nil, fmt.Errorf("store %q: want %s or %s", s.Store, cluster.SQLite, cluster.Postgres)
	}
	a.Cluster, err = cluster.Start(ctx, cluster.Options{
		Nodes: s.Nodes, BinDir: env.BinDir, Program: s.Program, Embedded: s.Standalone && s.Nodes == 1, Dir: dir, Store: a.store, Emulator: true,
		FewPrekeys: !s.AllPrekeys, EtcdArgs: s.EtcdArgs,
		// Nothing is to start slowly, or to move by itself.
		NodeArgs: append([]string{"--start-rate", "0", "--rebalance-rate", "0", "--pprof-listen", "127.0.0.1:0"}, s.NodeArgs...), Log: env.Log,
	})
	if err != nil {
		return nil, err
	}
	if a.Reconnect(); s.Standalone {
		return a, nil
	}
	a.Rival, err = baseline.Start(ctx, env.BinDir, env.Dir, a.rivalStore, a.EmulatorURL())
	return a, err
}

// Names of the databases on the one server.
const (
	productDatabase = "sessions"
	rivalDatabase   = "floor"
)

// Reconnect makes callers of all nodes again: connections to one that was started again are gone.
func (a *Testbed) Reconnect() {
	for _, c := range a.Callers {
		c.Close()
	}
	a.Callers = nil
	for _, n := range a.Nodes() {
		a.Callers = append(a.Callers, newCaller(n.URL()))
	}
}

// FirstNode returns the first node, which owns everything unless a scenario says otherwise.
func (a *Testbed) FirstNode() *cluster.Node { return a.Nodes()[0] }

// Caller calls the first node.
func (a *Testbed) Caller() *Caller { return a.Callers[0] }

// PostgresPIDs returns the processes of the store's server, none with SQLite.
func (a *Testbed) PostgresPIDs() []int {
	if a.server == nil {
		return nil
	}
	return []int{a.server.PID()}
}

// Close stops the cluster, the rival and Postgres.
func (a *Testbed) Close() error {
	var errs []error
	for _, c := range a.Callers {
		c.Close()
	}
	if a.Rival != nil {
		a.Rival.Kill()
	}
	if a.Cluster != nil {
		errs = append(errs, a.Cluster.Close())
	}
	if a.server != nil {
		a.server.Close()
	}
	return errors.Join(errs...)
}

// Drain ends the first node in good order.
func (a *Testbed) Drain(ctx context.Context) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	code, err := a.FirstNode().Terminate(ctx)
	if err == nil && code != 0 {
		err = fmt.Errorf("%s ended with exit code %d\n%s", a.FirstNode().Name(), code, a.FirstNode().Tail())
	}
	return err
}

// StartAgain starts the first node after drain.
func (a *Testbed) StartAgain(ctx context.Context) error {
	ctx, cancel := WithTimeout(ctx)
	defer cancel()
	err := a.FirstNode().Start(ctx)
	a.Reconnect()
	return err
}

// CheckReferee returns an error where the referee saw what makes a measurement worthless.
func (a *Testbed) CheckReferee(ctx context.Context) error {
	s, err := a.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	if s.Duplicates+s.Undecryptable+s.RatchetForks+s.Overlaps+s.Empty != 0 {
		return fmt.Errorf("the referee counts %d messages again under their ID, %d that could not be decrypted, %d forks, %d overlaps, %d "+
			"sends to nobody",
			s.Duplicates, s.Undecryptable, s.RatchetForks, s.Overlaps, s.Empty)
	}
	return nil
}

// ProductNumber returns the phone number of one of the product's accounts.
func ProductNumber(c ownership.Cliente) string { return cluster.NumberOf(c) }

// RivalNumber returns the phone number of the rival's n-th account.
func RivalNumber(n int) string { return fmt.Sprintf("54922%08d", n) }

// friendNumber returns the number of the n-th phone that belongs to neither side.
func friendNumber(n int) string { return fmt.Sprintf("54933%08d", n) }

// addFriends puts phones on WhatsApp that are nobody's accounts, and returns their numbers.
func (a *Testbed) addFriends(ctx context.Context, n int) (numbers []string, err error) {
	for i := range n {
		numbers = append(numbers, friendNumber(i))
		if _, err := a.Emulator.AddPhone(ctx, friendNumber(i), fmt.Sprintf("Friend %d", i)); err != nil {
			return nil, err
		}
	}
	return numbers, nil
}

// AccountIDs returns 1 to n.
func AccountIDs(n int) []ownership.Cliente {
	all := make([]ownership.Cliente, n)
	for i := range all {
		all[i] = ownership.Cliente(i + 1)
	}
	return all
}

// Alternate calls two in one order in even rounds and in the other in odd ones.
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
func (a *Testbed) CloseAfter(err error) error {
	if closing := a.Close(); err == nil {
		return closing
	}
	return err
}

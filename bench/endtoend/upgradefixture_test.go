package endtoend_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// The commits of the releases 0.1 to 1.2.
const (
	release01 = "5496dd9"
	release02 = "700ff08"
	release03 = "03a8744c"
	release04 = "014e419c"
	release05 = "5a915328"
	release10 = "ceffbacb"
	release11 = "126febb7"
	release12 = "80d17685"
)

// currentProgram returns the path of this source tree's session-manager.
func currentProgram(t *testing.T) string { return filepath.Join(built.Dir(t), "session-manager") }

var buildRelease = testbin.BuildRelease

// switchProgram stops a node, and starts it again with another program.
func (f *fixture) switchProgram(n *cluster.Node, program string) {
	f.t.Helper()
	_, err := n.Terminate(testCtx(f.t))
	f.must(err)
	n.SetProgram(program)
	f.must(n.Start(testCtx(f.t)))
}

// restartAs restarts the only node with another program, and waits until the first account is READY.
func (f *fixture) restartAs(program string) {
	f.t.Helper()
	f.switchProgram(f.Nodes()[0], program)

	_, err := f.Client().WaitReady(testCtx(f.t), f.accounts[0])
	f.must(err)
}

// stopAll stops all nodes at once.
func (f *fixture) stopAll() {
	f.t.Helper()
	ctx := testCtx(f.t)
	var g errgroup.Group
	for _, n := range f.Nodes() {
		g.Go(func() error {
			_, err := n.Terminate(ctx)
			return err
		})
	}
	f.must(g.Wait())
}

// startAll starts all nodes at once with a program, and waits until all accounts are READY.
func (f *fixture) startAll(program string) {
	f.t.Helper()
	ctx := testCtx(f.t)
	var g errgroup.Group
	for _, n := range f.Nodes() {
		n.SetProgram(program)
		g.Go(func() error { return n.Start(ctx) })
	}
	f.must(g.Wait())

	for _, c := range f.accounts {
		_, err := f.Client().WaitReady(ctx, c)
		f.must(err)
	}
}

// allRows returns a text that changes with any row or column of the database.
func (f *fixture) allRows() string {
	f.t.Helper()
	if file, ok := strings.CutPrefix(f.Store.URL(), "sqlite:"); ok {
		const script = "import sqlite3, sys; print(list(sqlite3.connect(sys.argv[1]).iterdump()))"
		return f.runProgram(testbin.Require(f.t, "python3", "python"), "-c", script, file)
	}

	// Sequences advance even in a transaction that is rolled back, and each dump has a random key.
	return regexp.MustCompile(`(?m)^(SELECT pg_catalog.setval|\\(un)?restrict).*`).ReplaceAllString(f.runProgram("pg_dump", f.Store.URL()), "")
}

// onEachStore runs a test for both kinds of database.
func onEachStore(t *testing.T, test func(t *testing.T, store string)) {
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			test(t, store)
		})
	}
}

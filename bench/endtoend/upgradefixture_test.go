package endtoend_test

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// The commits of the releases 0.1 to 1.1.
const (
	release01 = "5496dd9"
	release02 = "700ff08"
	release03 = "03a8744c"
	release04 = "014e419c"
	release05 = "5a915328"
	release10 = "ceffbacb"
	release11 = "126febb7"
)

// currentProgram returns the path of this source tree's session-manager.
func currentProgram(t *testing.T) string { return filepath.Join(built.Dir(t), "session-manager") }

// buildingRelease is held during a build, so that each release is built once.
var buildingRelease sync.Mutex

// buildRelease builds session-manager at a commit of the git history and returns the path of the program. Without that commit, as in a
// source archive, it fails the test. A build takes minutes, so the program stays in bin/old-releases for later runs.
func buildRelease(t *testing.T, commit string) string {
	t.Helper()
	buildingRelease.Lock()
	defer buildingRelease.Unlock()

	program, err := filepath.Abs("../../bin/old-releases/session-manager-" + commit)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(program); err == nil {
		return program
	}

	dir := t.TempDir()
	archive := filepath.Join(dir, "source.tar")
	git := exec.Command("git", "-C", "../..", "archive", "--output", archive, commit, "cmd", "node", "ring", "router", "go.mod", "go.sum")
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("building commit %s needs a clone with the full git history: %v: %s", commit, err, out)
	}
	if out, err := exec.Command("tar", "-xf", archive, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpacking %s: %v\n%s", commit, err, out)
	}

	unfinished := program + "." + rand.Text() // so that another run never finds half of a program
	var out []byte
	for range 3 { // the build may have to download modules that this release doesn't use
		build := testbin.Go("build", "-o", unfinished, "./cmd/session-manager")
		build.Dir = dir
		if out, err = build.CombinedOutput(); err == nil {
			break
		}
	}
	if err != nil {
		t.Fatalf("building %s: %v\n%s", commit, err, out)
	}

	if err := os.Rename(unfinished, program); err != nil {
		t.Fatal(err)
	}
	return program
}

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

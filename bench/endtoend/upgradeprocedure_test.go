package endtoend_test

import (
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// Three nodes of 0.5 go through the manual's procedure while callers retry. One of them is upgraded too early, and goes back.
func TestUpgradeProcedureUnderTraffic(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release05)
	f := startClusterWith(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres}, old)
	c := f.startConversation(100 * time.Millisecond)

	early := f.Nodes()[0]
	f.upgradeTooEarly(early)
	f.switchProgram(early, old)

	start := time.Now()
	f.stopAll()
	stopping := time.Since(start)
	f.backUp()
	f.startAll(currentProgram(t))
	t.Logf("the pause lasted %.1f s, of which the old nodes took %.1f s to stop", time.Since(start).Seconds(), stopping.Seconds())
	c.stop()

	for id, account := range c.incoming {
		f.waitAcked(account, id)
	}
	db := openDatabase(t, f.Store.URL())
	defer db.Close()
	stored := storedMessages(waitCtx(t), t, db)
	for id := range c.incoming {
		if stored[id] != 1 {
			t.Errorf("message %s is stored %d times, want 1", id, stored[id])
		}
	}

	for _, text := range c.sent {
		f.must(f.WaitShownOnce(waitCtx(t), f.ana, text))
	}
	t.Logf("%d texts sent, %d received", len(c.sent), len(c.incoming))
	f.wantNoViolations(0)
}

// upgradeTooEarly restarts a node with the current program while old ones run, and checks that it waits.
func (f *fixture) upgradeTooEarly(n *cluster.Node) {
	f.t.Helper()
	_, err := n.Terminate(testCtx(f.t))
	f.must(err)
	n.SetProgram(currentProgram(f.t))
	f.must(n.Launch())

	const procedure = "stop all nodes, back up the database"
	testwait.Eventually(f.t, "the procedure in the log", func() bool { return strings.Contains(n.Log(), procedure) })
	f.mustDo(n, "GET", "/livez", 0, nil, http.StatusOK, nil)
	if body := f.mustDo(n, "GET", "/readyz", 0, nil, http.StatusServiceUnavailable, nil); !strings.Contains(body, procedure) {
		f.t.Errorf("/readyz lacks the procedure: %s", body)
	}
}

func TestWaitingNodeUpgradesWhenTheLastOldOneIsGone(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	onEachStore(t, func(t *testing.T, store string) {
		f := startClusterWith(t, 1, cluster.Options{Nodes: 3, Store: store, FewPrekeys: true}, buildRelease(t, release05))
		nodes := f.Nodes()
		f.upgradeTooEarly(nodes[0])
		f.upgradeTooEarly(nodes[1])
		f.send(nodes[2].Client(), f.accounts[0], "before")

		nodes[2].Kill() // its key stays in etcd for some seconds
		f.send(nodes[0].Client(), f.accounts[0], "after")
		f.waitShownOnce(f.accounts[0], "before", "after")
		f.wantNoViolations(0)
	})
}

func TestRelease05RunsOnTheRestoredBackup(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	onEachStore(t, func(t *testing.T, store string) {
		old := buildRelease(t, release05)
		f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Store: store, Embedded: store == cluster.SQLite}, old)
		c := f.accounts[0]
		f.send(f.Client(), c, "before")

		f.stopAll()
		restore := f.backUp()
		f.startAll(currentProgram(t))
		f.send(f.Client(), c, "upgraded")

		f.stopAll()
		restore()
		f.runProgram(old, "accept-backup", "--yes", "--store", f.Store.URL())
		f.startAll(old)
		f.send(f.Client(), c, "restored")
		f.waitAcked(c, f.sendInbound(c, "hola"))

		f.restartAs(currentProgram(t))
		f.send(f.Client(), c, "upgraded again")
		f.waitShownOnce(c, "before", "upgraded", "restored", "upgraded again")
		f.wantNoViolations(0)
	})
}

// backUp backs up the database with the current program or pg_dump, and returns a function that restores it.
func (f *fixture) backUp() (restore func()) {
	f.t.Helper()
	url := f.Store.URL()
	backup := filepath.Join(f.t.TempDir(), "backup")

	if file, ok := strings.CutPrefix(url, "sqlite:"); ok {
		f.runCLI("backup", backup, "--store", url)
		return func() {
			f.runProgram("rm", "-f", file+"-wal", file+"-shm")
			f.runProgram("cp", backup, file)
		}
	}

	f.runProgram("pg_dump", "--format=custom", "--file", backup, url)
	return func() {
		f.runProgram("psql", "-c", "DROP SCHEMA public CASCADE; CREATE SCHEMA public", url)
		f.runProgram("pg_restore", "--no-owner", "--dbname", url, backup)
	}
}

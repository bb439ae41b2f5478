package endtoend_test

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/migrations"
)

// Each release stores a conversation, which continues after the upgrade. The old program can't change anything afterwards.
func TestUpgradeKeepsTheDataAndLocksOutEachRelease(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	for i, commit := range []string{release01, release02, release03, release04, release05} {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			onEachStore(t, func(t *testing.T, store string) { upgradeAndTryOldProgram(t, store, buildRelease(t, commit), i+1) })
		})
	}
}

// upgradeAndTryOldProgram runs the test for the program of release 0.minor.
func upgradeAndTryOldProgram(t *testing.T, store, old string, minor int) {
	o := oneNode(store)
	o.StoreDir = t.TempDir()
	o.NodeArgs = []string{"--data", o.StoreDir}
	f := startClusterWith(t, 1, o, old)
	c := f.accounts[0]
	node := f.Nodes()[0]

	f.wantRefusal(currentProgram(t), "stop all nodes", "new-generation", "--yes")
	f.backUp()
	f.send(f.Client(), c, "before")
	f.waitAcked(c, f.sendInbound(c, "hola"))
	f.restartAs(currentProgram(t))

	f.stopAll()
	rows := f.allRows()
	logins := f.logins(f.accounts)

	const lockedOut = `column.*(born|marker)|unknown table`
	for _, command := range f.writingCommands(minor) {
		f.wantRefusal(old, lockedOut, command...)
	}
	node.SetProgram(old)
	node.SetExtraArgs("--data", t.TempDir())
	f.must(node.Launch())
	testwait.Eventually(t, "the old node to fail", func() bool { return regexp.MustCompile(lockedOut).MatchString(node.Log()) })
	node.Kill()
	if f.allRows() != rows || !maps.Equal(f.logins(f.accounts), logins) {
		t.Error("the old program has changed the database, or has logged in")
	}

	node.SetExtraArgs()
	f.startAll(currentProgram(t))
	f.send(f.Client(), c, "before") // a replay
	f.send(f.Client(), c, "after")
	f.waitAcked(c, f.sendInbound(c, "hola"))
	f.waitShownOnce(c, "before", "after")
	f.wantNoViolations(0)
}

// The upgrade can't be undone, so neither a mistake nor a dry run starts it, and a command that does says so.
func TestNoCommandUpgradesUnnoticed(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	o := oneNode(cluster.SQLite)
	f := startClusterWith(t, 1, o, buildRelease(t, release05))
	f.stopAll()
	rows := f.allRows()

	current := currentProgram(t)
	f.wantRefusal(current, "--to", "export", "51", "--to", "sqlite:"+filepath.Join(t.TempDir(), "missing", "whatsapp.db"))
	f.wantRefusal(current, "dry run", "import", "--from", "baileys:"+f.copyOfBaileysAccount(), "--as", "5491100000001=52")
	if f.allRows() != rows {
		t.Fatal("a refused command has changed the database")
	}

	out, err := exec.CommandContext(waitCtx(t), current, "new-generation", "--yes", "--store", f.Store.URL()).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "upgraded the database to 1.0") {
		t.Errorf("got %v and %q, want a warning about the upgrade", err, out)
	}
}

// writingCommands returns the commands of release 0.minor that write to the database.
func (f *fixture) writingCommands(minor int) [][]string {
	commands := [][]string{{"new-generation", "--yes"}}
	if minor >= 3 {
		commands = append(commands,
			[]string{"accept-backup", "--yes"},
			[]string{"export", "51", "--to", "sqlite:" + filepath.Join(f.t.TempDir(), "exported.db")},
			[]string{"import", "--from", "baileys:" + f.copyOfBaileysAccount(), "--as", "5491100000001=52", "--yes"})
	}
	if minor < 4 {
		return commands
	}

	key := "--store-key-file=" + createKeyFile(f.t)
	commands = append(commands, []string{"encrypt", "--yes", key}, []string{"decrypt", "--yes", key}, []string{"store-key", "rotate", key})
	if strings.HasPrefix(f.Store.URL(), "sqlite:") {
		var server postgres.Tests
		f.t.Cleanup(server.Close)
		commands = append(commands, []string{"migrate", "--to", server.URL(f.t)})
	}
	return commands
}

func (f *fixture) copyOfBaileysAccount() string {
	dir := f.t.TempDir()
	f.must(os.CopyFS(dir, os.DirFS("../../node/importexport/baileys/testdata/7.0.0-rc14")))
	return dir
}

// wantRefusal runs a command on the cluster's database, and checks that it fails with a message that matches pattern.
func (f *fixture) wantRefusal(program, pattern string, args ...string) {
	f.t.Helper()
	out, err := exec.CommandContext(waitCtx(f.t), program, append(args, "--store", f.Store.URL())...).CombinedOutput()
	if err == nil || !regexp.MustCompile(pattern).Match(out) {
		f.t.Errorf("%q: got %v and %q, want a failure with %q", args, err, out, pattern)
	}
}

// A later release raises the minimum when it stores something that this one would misread.
func TestNodeStopsWhenTheDatabaseNeedsANewerProgram(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 1, Store: cluster.Postgres})
	node := f.Nodes()[0]
	f.runProgram("psql", "-c", fmt.Sprint("UPDATE birth SET min_version = ", migrations.Version+1), f.Store.URL())

	const message = "this program is too old for the database"
	if code, err := node.Wait(waitCtx(t)); code == 0 || err != nil || !strings.Contains(node.Tail(), message) {
		t.Errorf("the running node: got exit code %d, %v", code, err)
	}
	if err := node.Start(waitCtx(t)); err == nil || !strings.Contains(err.Error(), message) {
		t.Errorf("a starting node: got %v", err)
	}
	f.wantRefusal(currentProgram(t), message, "new-generation", "--yes")
}

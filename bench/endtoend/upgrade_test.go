package endtoend_test

import (
	"database/sql"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// The commits of earlier releases.
const (
	previousRelease = "014e419c" // 0.4, the only one whose nodes can run beside new ones
	release03       = "03a8744c"
	release02       = "700ff08"
)

// currentProgram returns the path of this source tree's session-manager.
func currentProgram(t *testing.T) string { return filepath.Join(built.Dir(t), "session-manager") }

// buildRelease builds session-manager at a commit of the git history and returns the path of the program. Without that commit, as in a
// source archive, it fails the test.
func buildRelease(t *testing.T, commit string) string {
	t.Helper()
	dir := t.TempDir()
	archive := filepath.Join(dir, "source.tar")
	git := exec.Command("git", "-C", "../..", "archive", "--output", archive, commit, "cmd", "node", "ring", "router", "go.mod", "go.sum")
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("building commit %s needs a clone with the full git history: %v: %s", commit, err, out)
	}
	if out, err := exec.Command("tar", "-xf", archive, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpacking %s: %v\n%s", commit, err, out)
	}
	program := filepath.Join(dir, "session-manager")
	var out []byte
	var err error
	for range 3 { // the build may have to download modules that this release doesn't use
		build := exec.Command("go", "build", "-trimpath", "-ldflags", "-w", "-o", program, "./cmd/session-manager")
		build.Dir = dir
		build.Env = append(os.Environ(), "CGO_ENABLED=0")
		if out, err = build.CombinedOutput(); err == nil {
			return program
		}
	}
	t.Fatalf("building %s: %v\n%s", commit, err, out)
	return ""
}

// Nodes of the previous release run beside new ones during an upgrade, and alone on the new schema after a rollback.
func TestUpgradeFromPreviousRelease(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	previous := buildRelease(t, previousRelease)
	current := currentProgram(t)

	t.Run("cluster under load", func(t *testing.T) {
		t.Parallel()
		upgradeUnderLoad(t, previous, current)
	})
	t.Run("requests reach an old owner", func(t *testing.T) {
		t.Parallel()
		forwardAcrossReleases(t, previous, current)
	})
	t.Run("requests reach a new owner", func(t *testing.T) {
		t.Parallel()
		forwardAcrossReleases(t, current, previous)
	})
	t.Run("the outbox works with an old owner", func(t *testing.T) {
		t.Parallel()
		enqueueForOldOwner(t, previous, current)
	})
	t.Run("a pause needs a new owner", func(t *testing.T) {
		t.Parallel()
		pauseAtOldOwner(t, previous, current)
	})
	t.Run("bots need a new owner", func(t *testing.T) {
		t.Parallel()
		useBotAtOldOwner(t, previous, current)
	})
	t.Run("the type auto works with an old owner", func(t *testing.T) {
		t.Parallel()
		chooseTypeForOldOwner(t, previous, current)
	})
	t.Run("API keys and link tokens work at both releases", func(t *testing.T) {
		t.Parallel()
		shareKeysAcrossReleases(t, previous, current)
	})
	t.Run("the linking page works with an old owner", func(t *testing.T) {
		t.Parallel()
		linkAtOldOwner(t, previous, current)
	})
	t.Run("single node on SQLite", func(t *testing.T) {
		t.Parallel()
		runInSequence(t, cluster.Options{Store: cluster.SQLite}, previous, current, previous, current)
	})

	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run("stored requests and files on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithStoredData(t, store, (*fixture).requestsOf04, previous, current, previous)
		})
		t.Run("stored outbox items on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithOutboxItems(t, store, previous, current, previous)
		})
		t.Run("spellings on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithSpellings(t, store, previous, current)
		})
		t.Run("encryption on "+store, func(t *testing.T) {
			t.Parallel()
			options := cluster.Options{Store: store, NodeArgs: []string{"--store-key-file", createKeyFile(t)}}
			runInSequence(t, options, previous, current, previous)
		})
		t.Run("chats on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithChats(t, store, previous, current)
		})
		t.Run("origins, replies and invitations on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithOrigins(t, store, previous, current)
		})
		t.Run("batches on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithBatches(t, store, previous, current)
		})
		t.Run("bots on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithBots(t, store, previous, current)
		})
		t.Run("Chatwoot on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithChatwoot(t, store, previous, current)
		})
		t.Run("search and keywords on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithSearch(t, store, previous, current)
		})
		t.Run("app state on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithAppState(t, store, previous, current)
		})
	}
}

// Nodes of 0.3 can't run beside this release, but the data that they stored must keep working.
func TestUpgradeFromDataOfRelease03(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release03)
	current := currentProgram(t)

	t.Run("a migrated store stays unused", func(t *testing.T) {
		t.Parallel()
		startPreviousOnMigratedStore(t, old)
	})

	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run("stored requests and files on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithStoredData(t, store, (*fixture).requestsOf03, old, current)
		})
		t.Run("chats on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithChats(t, store, old, current)
		})
	}
}

// Nodes of 0.2 can't run beside this release, but the data that they stored must keep working.
func TestUpgradeFromDataOfRelease02(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	old := buildRelease(t, release02)
	current := currentProgram(t)

	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			runInSequence(t, cluster.Options{Store: store}, old, current)
		})
	}
}

// upgradeUnderLoad upgrades a cluster node by node, rolls it back, and upgrades it again. No message is lost or
// duplicated. After the rollback, the old nodes run alone on the new schema.
func upgradeUnderLoad(t *testing.T, previous, current string) {
	t.Helper()
	f := startClusterWith(t, 4, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{rebalanceRate, "5"}}, previous)
	db, err := sql.Open("pgx", f.Store.URL())
	f.must(err)
	defer db.Close()

	c := f.startConversation(100 * time.Millisecond)
	version := func() int {
		n, err := strconv.Atoi(column(waitCtx(t), t, db, "SELECT max(version_id) FROM goose_db_version")[0])
		f.must(err)
		return n
	}
	migrations, err := filepath.Glob("../../node/store/migrations/postgres/*.sql")
	f.must(err)
	newest, err := strconv.Atoi(filepath.Base(slices.Max(migrations))[:5])
	f.must(err)

	messageIDs := make(map[string]string) // message IDs by text
	for round, program := range []string{current, previous, current} {
		for _, n := range f.Nodes() {
			for _, cliente := range f.accounts { // a key returns the same ID from every release
				text := fmt.Sprint("kept ", cliente)
				sent := f.send(f.Client(), cliente, text)
				if id, known := messageIDs[text]; known && id != sent.MessageID {
					t.Errorf("round %d: %q was sent as %s and as %s", round, text, id, sent.MessageID)
				}
				messageIDs[text] = sent.MessageID
			}
			ctx := testCtx(t)
			if _, err := n.Terminate(ctx); err != nil {
				t.Fatal(err)
			}
			n.SetProgram(program)
			f.must(n.Start(ctx))
			for _, cliente := range f.accounts {
				_, err := f.Client().WaitReady(ctx, cliente)
				f.must(err)
			}
		}
		if got := version(); got != newest {
			t.Errorf("round %d: got schema version %d, want %d", round, got, newest)
		}
	}
	c.stop()
	for id, cliente := range c.incoming {
		if _, err := f.WaitAcknowledged(waitCtx(t), cluster.NumberOf(cliente), id, 0); err != nil {
			t.Error(err)
		}
	}
	have := storedMessages(waitCtx(t), t, db)
	for _, id := range slices.Sorted(maps.Keys(c.incoming)) {
		if have[id] != 1 {
			t.Errorf("message %s is stored %d times, want 1", id, have[id])
		}
	}
	f.wantShownOnce(c.sent)
	t.Logf("%d texts sent, %d received", len(c.sent), len(c.incoming))
	f.wantNoViolations(0)
}

// startWithOldOwner starts two nodes with one account. Its owner runs the previous program, and the other node is upgraded.
func startWithOldOwner(t *testing.T, previous, current string) (f *fixture, old, upgraded *cluster.Node) {
	t.Helper()
	args := []string{rebalanceRate, "0", cluster.FilesPrivate}
	f = startClusterWith(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: args}, previous)
	old, upgraded = f.owner(f.accounts[0]), f.nonOwner(f.accounts[0])
	f.switchProgram(upgraded, current)
	return f, old, upgraded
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

// forwardAcrossReleases sends every keyed request through a node that runs another release than the account's owner. The owner must
// perform each one, and recognize its retry.
func forwardAcrossReleases(t *testing.T, ownerProgram, otherProgram string) {
	f, owner, other := startWithOldOwner(t, ownerProgram, otherProgram)
	requests := f.requestsOf04(f.receiveDocument())

	results := f.performAll(other, requests)
	f.wantReplays(owner, requests, results)

	if f.owner(f.accounts[0]) != owner {
		t.Error("the account has moved to the other node")
	}
	f.wantNoViolations(0)
}

// runInSequence runs a single node with each program in turn, on the same store. The account must stay paired, and idempotency keys that
// an earlier program stored must replay.
func runInSequence(t *testing.T, options cluster.Options, programs ...string) {
	t.Helper()
	options.Nodes = 1
	f := startClusterWith(t, 1, options, programs[0])
	cliente := f.accounts[0]

	var texts []string
	for round, program := range programs {
		if round > 0 {
			f.restartAs(program)
		}
		texts = append(texts, fmt.Sprint("round ", round))
		for _, text := range texts { // keys from earlier rounds send nothing
			f.send(f.Client(), cliente, text)
		}
		f.waitAcked(cliente, f.sendInbound(cliente, fmt.Sprint("hola ", round)))
	}
	f.waitShownOnce(cliente, texts...)
	f.wantNoViolations(0)
}

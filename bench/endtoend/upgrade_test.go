package endtoend_test

import (
	"database/sql"
	"fmt"
	"maps"
	"net/http"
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

// buildRelease builds session-manager at a commit of the git history and returns the path of the program. A source archive has no
// history, so the test is skipped there. In CI a missing commit is a failure, because a skip would go unnoticed.
func buildRelease(t *testing.T, commit string) string {
	t.Helper()
	dir := t.TempDir()
	archive := filepath.Join(dir, "source.tar")
	git := exec.Command("git", "-C", "../..", "archive", "--output", archive, commit, "cmd", "node", "ring", "router", "go.mod", "go.sum")
	if out, err := git.CombinedOutput(); err != nil {
		if os.Getenv("CI") != "" {
			t.Fatalf("commit %s is not in the git history; check out with fetch-depth: 0: %v\n%s", commit, err, out)
		}
		t.Skipf("this test builds commit %s, and needs a clone with the full git history: %v\n%s", commit, err, out)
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
func TestUpgradeFrom03a8744c(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	previous, current := buildRelease(t, "03a8744c"), filepath.Join(built.Dir(t), "session-manager")
	t.Run("cluster under load", func(t *testing.T) {
		t.Parallel()
		upgradeUnderLoad(t, previous, current)
	})
	t.Run("a migrated store stays unused", func(t *testing.T) {
		t.Parallel()
		startPreviousOnMigratedStore(t, previous)
	})
	t.Run("new message types wait for a new owner", func(t *testing.T) {
		t.Parallel()
		sendNewTypesToOldOwner(t, previous, current)
	})
	t.Run("the linking page works with an old owner", func(t *testing.T) {
		t.Parallel()
		linkAtOldOwner(t, previous, current)
	})
	t.Run("single node on SQLite", func(t *testing.T) {
		t.Parallel()
		runInSequence(t, cluster.SQLite, previous, current, previous, current)
	})
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run("stored requests and files on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithStoredData(t, store, previous, current)
		})
		t.Run("chats on "+store, func(t *testing.T) {
			t.Parallel()
			upgradeWithChats(t, store, previous, current)
		})
		t.Run("app state on "+store, func(t *testing.T) {
			t.Parallel()
			rollBackWithAppState(t, store, previous, current)
		})
	}
}

// Nodes of 700ff08 can't run beside this release, but the data that they stored must keep working.
func TestUpgradeFromDataOf700ff08(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	previous, current := buildRelease(t, "700ff08"), filepath.Join(built.Dir(t), "session-manager")
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			runInSequence(t, store, previous, current)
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
	oldVersion := version()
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
		if current := version(); current <= oldVersion {
			t.Errorf("round %d: got schema version %d, want more than the old release's %d", round, current, oldVersion)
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
	f = startClusterWith(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{rebalanceRate, "0"}}, previous)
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

// sendNewTypesToOldOwner checks that a new node doesn't forward what an old owner would send only in part, or reject for good.
func sendNewTypesToOldOwner(t *testing.T, previous, current string) {
	t.Helper()
	f, old, upgraded := startWithOldOwner(t, previous, current)
	c := f.accounts[0]
	f.send(f.Client(old), c, "plain")
	text := object{"to": f.ana, "message": "See https://example.com", "link_preview": object{"title": "Example"}}
	album := albumOf(f.ana, 2)
	for _, body := range []object{text, album} {
		f.mustDo(upgraded, "POST", "/send", c, body, http.StatusServiceUnavailable, nil)
	}
	f.mustDo(upgraded, "POST", "/messages/3EB0/pin", c, object{"chat": f.ana}, http.StatusServiceUnavailable, nil)
	f.mustDo(upgraded, "PATCH", "/chats/"+f.ana, c, object{"pinned": true}, http.StatusServiceUnavailable, nil)
	f.mustDo(upgraded, "POST", "/send", c, object{"to": "1203630001@newsletter", "message": "news"}, http.StatusServiceUnavailable, nil)
	f.mustDo(upgraded, "POST", "/groups", c, object{"subject": "Club", "is_community": true}, http.StatusServiceUnavailable, nil)
	f.switchProgram(old, current)
	_, err := f.Client().WaitReady(testCtx(t), c)
	f.must(err)
	f.mustDo(upgraded, "POST", "/send", c, text, http.StatusOK, nil)
	f.waitAlbum(f.mustSendAlbum(upgraded, album))
	f.wantShownOnce([]string{"See https://example.com"})
}

// runInSequence runs a single node with each program in turn, on the same store. The account must stay paired, and idempotency keys that
// an earlier program stored must replay.
func runInSequence(t *testing.T, store string, programs ...string) {
	t.Helper()
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Store: store}, programs[0])
	cliente, n := f.accounts[0], f.Nodes()[0]
	var texts []string
	for round, program := range programs {
		if round > 0 {
			ctx := testCtx(t)
			if _, err := n.Terminate(ctx); err != nil {
				t.Fatal(err)
			}
			n.SetProgram(program)
			f.must(n.Start(ctx))
			_, err := f.Client().WaitReady(ctx, cliente)
			f.must(err)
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

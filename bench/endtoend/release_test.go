package endtoend_test

import (
	"archive/tar"
	"compress/gzip"
	"database/sql"
	"errors"
	"fmt"
	"io"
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

// releaseBefore is the source of the release before: what its session-manager is built of, at that commit. It is
// kept here so that the test needs no history of the repository, of which a checkout may hold one commit. Of the files that a
// program embeds, none is a test's or a page, so those are left out.
//
//	git archive 700ff08 $(git ls-tree -r --name-only 700ff08 -- cmd/session-manager node ring router go.mod go.sum |
//		grep -v -e _test.go -e testdata -e '\.md$') | gzip -9n
const releaseBefore = "testdata/700ff08.tar.gz"

// buildRelease builds session-manager from a source archive, and returns the program's path.
func buildRelease(t *testing.T, archive string) string {
	t.Helper()
	source := t.TempDir()
	if err := unpack(archive, source); err != nil {
		t.Fatalf("the source of the release before: %v", err)
	}
	program := filepath.Join(source, "session-manager")
	var out []byte
	var err error
	for range 3 { // it may need modules that this release does not, and so the network
		build := exec.Command("go", "build", "-trimpath", "-ldflags", "-w", "-o", program, "./cmd/session-manager")
		build.Dir = source
		build.Env = append(os.Environ(), "CGO_ENABLED=0")
		if out, err = build.CombinedOutput(); err == nil {
			return program
		}
	}
	t.Fatalf("build the release before: %v\n%s", err, out)
	return ""
}

func unpack(archive, dir string) error {
	f, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer f.Close()
	zipped, err := gzip.NewReader(f)
	if err != nil {
		return err
	}
	for files := tar.NewReader(zipped); ; {
		head, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if head.Typeflag != tar.TypeReg {
			continue
		}
		path := filepath.Join(dir, filepath.FromSlash(head.Name))
		text, err := io.ReadAll(files)
		if err == nil {
			err = os.MkdirAll(filepath.Dir(path), 0o755)
		}
		if err == nil {
			err = os.WriteFile(path, text, 0o644)
		}
		if err != nil {
			return err
		}
	}
}

// Nodes of the release before run beside those of this one, and alone on a store that this one has opened.
func TestTheReleaseBefore(t *testing.T) {
	testbin.Slow(t)
	before, now := buildRelease(t, releaseBefore), filepath.Join(built.Dir(t), "session-manager")
	t.Run("a cluster under load", func(t *testing.T) { upgradeUnderLoad(t, before, now) })
	t.Run("one node with SQLite", func(t *testing.T) { upgradeOnSQLite(t, before, now) })
	t.Run("a webhook that it does not know", func(t *testing.T) { upgradeBeneathCloudWebhook(t, before, now) })
}

// upgradeUnderLoad upgrades a cluster from the release before node by node, takes that back, and upgrades it again. No message is
// lost, and none comes twice. Once taken back, the nodes of the release before are alone with the migrations of this one.
func upgradeUnderLoad(t *testing.T, before, now string) {
	t.Helper()
	w := beginWith(t, 4, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{rebalance, "5"}}, before)
	db, err := sql.Open("pgx", w.Store.URL())
	w.must(err)
	defer db.Close()

	c := w.correspond(100 * time.Millisecond)
	version := func() int {
		n, err := strconv.Atoi(column(within(t, soon), t, db, "SELECT max(version_id) FROM goose_db_version")[0])
		w.must(err)
		return n
	}
	ofBefore := version()
	answered := make(map[string]string) // message IDs by text
	for round, program := range []string{now, before, now} {
		for _, n := range w.Nodes() {
			for _, cliente := range w.clientes { // a key has one answer, whoever gives it
				text := fmt.Sprint("kept ", cliente)
				sent := w.send(w.Client(), cliente, text)
				if id, known := answered[text]; known && id != sent.MessageID {
					t.Errorf("round %d: %q went out as %s and as %s", round, text, id, sent.MessageID)
				}
				answered[text] = sent.MessageID
			}
			ctx := within(t, 60*time.Second)
			if _, err := n.Terminate(ctx); err != nil {
				t.Fatal(err)
			}
			n.Use(program)
			w.must(n.Start(ctx))
			for _, cliente := range w.clientes {
				_, err := w.Client().WaitReady(ctx, cliente)
				w.must(err)
			}
		}
		if now := version(); now <= ofBefore {
			t.Errorf("round %d: the schema has version %d, and the release before made %d", round, now, ofBefore)
		}
	}
	c.stop()
	for id, cliente := range c.incoming {
		if _, err := w.WaitAcknowledged(within(t, soon), cluster.NumberOf(cliente), id, 0); err != nil {
			t.Error(err)
		}
	}
	have := stored(within(t, soon), t, db)
	for _, id := range slices.Sorted(maps.Keys(c.incoming)) {
		if have[id] != 1 {
			t.Errorf("message %s is stored %d times", id, have[id])
		}
	}
	w.shownOnce(c.sent)
	t.Logf("%d texts sent, %d received", len(c.sent), len(c.incoming))
	w.clean(0)
}

// upgradeOnSQLite opens a store of the release before with this one, then with the release before, then with this one again.
func upgradeOnSQLite(t *testing.T, before, now string) {
	t.Helper()
	w := beginWith(t, 1, cluster.Options{Nodes: 1, Store: cluster.SQLite}, before)
	cliente, n := w.clientes[0], w.Nodes()[0]
	var texts []string
	for round, program := range []string{before, now, before, now} {
		if round > 0 {
			ctx := within(t, 60*time.Second)
			if _, err := n.Terminate(ctx); err != nil {
				t.Fatal(err)
			}
			n.Use(program)
			w.must(n.Start(ctx))
			_, err := w.Client().WaitReady(ctx, cliente)
			w.must(err)
		}
		texts = append(texts, fmt.Sprint("round ", round))
		for _, text := range texts { // a key that an earlier round has used sends nothing
			w.send(w.Client(), cliente, text)
		}
		w.took(cliente, w.write(cliente, fmt.Sprint("hola ", round)), soon)
	}
	w.arrivedOnce(cliente, texts...)
	w.clean(0)
}

package integration_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/dump"
	"session-manager/node/store/storetest"
)

// dataDir simulates what a single node and its operator do to a directory with a SQLite store.
type dataDir struct {
	t     *testing.T
	path  string
	store *store.Store // nil while the node is stopped
}

func newDataDir(t *testing.T) *dataDir {
	d := &dataDir{t: t, path: filepath.Dir(strings.TrimPrefix(storetest.NewSQLite(t), "sqlite:"))}
	d.open()
	d.must(d.store.Identity.PutIdentity(storetest.Context(t), ownership.Identity{UUID: "u", Generation: 1}))
	return d.crash()
}

func (d *dataDir) open() {
	var err error
	d.store, err = store.Open(storetest.Context(d.t),
		store.Config{URL: "sqlite:" + filepath.Join(d.path, "store.db"), Log: slog.New(slog.DiscardHandler)})
	d.must(err)
	d.t.Cleanup(func() {
		if d.store != nil {
			d.crash()
		}
	})
}

func (d *dataDir) must(err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d *dataDir) start(want dump.FileCheck) *dataDir {
	d.t.Helper()
	d.open()
	if got, err := d.store.Backups.CheckFile(storetest.Context(d.t)); err != nil || got != want {
		d.t.Fatalf("CheckFile returned %d, %v; want %d", got, err, want)
	}
	return d
}

func (d *dataDir) crash() *dataDir {
	d.must(d.store.Close())
	d.store = nil
	return d
}

func (d *dataDir) stop() *dataDir {
	d.must(d.store.Backups.MarkCleanShutdown(storetest.Context(d.t)))
	return d.crash()
}

// copyTo copies the files that match a pattern as cp does: a file that exists keeps its inode.
func (d *dataDir) copyTo(path, pattern string) *dataDir {
	files, err := filepath.Glob(filepath.Join(d.path, pattern))
	d.must(err)
	for _, file := range files {
		content, err := os.ReadFile(file)
		d.must(err)
		d.must(os.WriteFile(filepath.Join(path, filepath.Base(file)), content, 0o600))
	}
	return &dataDir{t: d.t, path: path}
}

func (d *dataDir) copy() *dataDir { return d.copyTo(d.t.TempDir(), "*") }

func TestCheckFileDetectsCopiesOfARunningNode(t *testing.T) {
	t.Parallel()
	for name, scenario := range map[string]func(d *dataDir){
		"restarts and crashes keep the sessions": func(d *dataDir) {
			d.stop().start(dump.SameFile).crash().start(dump.SameFile)
		},
		"a renamed directory is not a copy": func(d *dataDir) {
			renamed := filepath.Join(d.t.TempDir(), "renamed")
			d.must(os.Rename(d.crash().path, renamed))
			d.path = renamed
			d.start(dump.SameFile)
		},
		"a copy in another directory": func(d *dataDir) {
			d.copy().start(dump.CopiedWhileRunning)
		},
		"a copy without the write-ahead log": func(d *dataDir) {
			d.stop().start(dump.SameFile).copyTo(d.t.TempDir(), "store.db").start(dump.CopiedWhileRunning)
		},
		"a copy that overwrites the original": func(d *dataDir) {
			backup := d.copy()
			backup.copyTo(d.stop().path, "*").start(dump.CopiedWhileRunning).stop().start(dump.CopiedWhileRunning)
		},
		"a copy is reported until it is accepted": func(d *dataDir) {
			c := d.copy().start(dump.CopiedWhileRunning).stop().start(dump.CopiedWhileRunning)
			_, err := c.store.Backups.AcceptBackup(storetest.Context(d.t), dump.AcceptOptions{})
			c.must(err)
			c.crash().start(dump.SameFile).copy().start(dump.CopiedWhileRunning)
		},
		"a volume whose file identities change at every start": func(d *dataDir) {
			d.stop().copy().start(dump.Unverifiable).crash().copy().start(dump.Unverifiable)
		},
		"a moved directory is checked again after a clean restart": func(d *dataDir) {
			d.stop().copy().start(dump.Unverifiable).stop().start(dump.SameFile).copy().start(dump.CopiedWhileRunning)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			scenario(newDataDir(t).start(dump.SameFile))
		})
	}
}

package whatsmeowdb

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// A killed gateway leaves its latest keys in the write-ahead log. They are read, the gateway's files stay unchanged,
// and no copy of the keys remains.
func TestImportReadsWALOfKilledGateway(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	file := filepath.Join(t.TempDir(), "wa.db")
	c, db := open(t, "sqlite:"+file)
	fill(t, c, ana)
	files := filesOf(t, file)
	_ = db.Close()
	for suffix, content := range files { // restore the files as they were before Close
		if err := os.WriteFile(file+suffix, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if len(files["-wal"]) == 0 {
		t.Fatal("the write-ahead log is empty")
	}
	from := openSource(t, "sqlite:"+file, Options{Warn: func(text string) { t.Errorf("warned: %s", text) }})
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("%d files are left, %v", len(left), err)
	}
	if rows := rowsOf(t, from, ana); len(rows["retry_buffer"]) != 1 {
		t.Errorf("got rows %v", rows)
	}
	if after := filesOf(t, file); !maps.EqualFunc(files, after, bytes.Equal) {
		t.Errorf("files changed from %v to %v", slices.Collect(maps.Keys(files)), slices.Collect(maps.Keys(after)))
	}
}

// filesOf returns the content of a database's files, by suffix.
func filesOf(t *testing.T, file string) map[string][]byte {
	t.Helper()
	found, err := filepath.Glob(file + "*")
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string][]byte)
	for _, name := range found {
		if strings.HasSuffix(name, "-shm") { // an index of the log, which SQLite rebuilds
			continue
		}
		if all[strings.TrimPrefix(name, file)], err = os.ReadFile(name); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// Opening an old copy, or one without its write-ahead log, produces a warning.
func TestStaleCopyProducesWarnings(t *testing.T) {
	parallel(t)
	file := filepath.Join(t.TempDir(), "wa.db")
	c, db := open(t, "sqlite:"+file)
	fill(t, c, ana)
	_ = db.Close()
	old := time.Now().Add(-50 * time.Hour)
	if err := os.Chtimes(file, old, old); err != nil {
		t.Fatal(err)
	}
	var warnings []string
	from := openSource(t, "sqlite:"+file, Options{Warn: func(text string) { warnings = append(warnings, text) }})
	if len(warnings) != 2 || !strings.Contains(warnings[0], "hasn't changed for 50 hours") ||
		!strings.Contains(warnings[1], "there is no wa.db-wal") {
		t.Errorf("warned: %q", warnings)
	}
	if accounts, err := from.Accounts(t.Context()); err != nil || len(accounts) != 1 || !accounts[0].Changed.Equal(old) {
		t.Errorf("accounts: %+v, %v", accounts, err)
	}
}

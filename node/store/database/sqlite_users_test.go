package database

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// A command that root runs, such as a backup, leaves no file beside the database that the node's user can't open.
func TestFilesBesideTheDatabaseHaveItsOwner(t *testing.T) {
	testbin.RequireRoot(t)

	const owner = 61184
	dir := t.TempDir()
	file := filepath.Join(dir, "store.db")
	if err := os.WriteFile(file, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(file, owner, owner); err != nil {
		t.Fatal(err)
	}
	db, err := Open(t.Context(), Config{URL: "sqlite:" + file})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.WithMigrationLock(t.Context(), func() error { _, err := db.Exec("CREATE TABLE a (b INTEGER)"); return err }); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(file + "*")
	if err != nil || len(files) != 5 { // with a log, its index, and two locks
		t.Errorf("%v, %v", files, err)
	}
	for _, f := range files {
		info, err := os.Stat(f)
		if err != nil {
			t.Fatal(err)
		}
		if uid := info.Sys().(*syscall.Stat_t).Uid; uid != owner {
			t.Errorf("%s belongs to user %d", filepath.Base(f), uid)
		}
	}
}

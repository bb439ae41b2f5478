package database

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"session-manager/bench/testkit/testbin"
)

func openFile(t *testing.T, file string) *DB {
	t.Helper()
	db, err := Open(t.Context(), Config{URL: "sqlite:" + file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func TestSQLiteNeedsNoTemporaryDirectory(t *testing.T) {
	const inMemory = 2
	var setting int
	if err := openFile(t, filepath.Join(t.TempDir(), "store.db")).QueryRow("PRAGMA temp_store").Scan(&setting); setting != inMemory {
		t.Errorf("temp_store is %d, %v", setting, err)
	}
}

func TestFileCreatedByRootGetsDirectoryOwner(t *testing.T) {
	testbin.RequireRoot(t)

	const nodeUser = 65532
	dir := t.TempDir()
	if err := os.Chown(dir, nodeUser, nodeUser); err != nil {
		testbin.Unsupported(t, "permission to change a directory's owner")
	}
	file := filepath.Join(dir, "store.db")
	openFile(t, file)
	var st syscall.Stat_t
	if err := syscall.Stat(file, &st); st.Uid != nodeUser {
		t.Errorf("the owner is %d, %v", st.Uid, err)
	}
}

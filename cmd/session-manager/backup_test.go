package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
)

func TestBackupAndRestore(t *testing.T) {
	dir := t.TempDir()
	data, file := filepath.Join(dir, "data"), filepath.Join(dir, "backup")
	expect := func(code int, text string, args ...string) {
		t.Helper()
		var out, errOut bytes.Buffer
		got := run(args, &out, &errOut)
		if output := out.String() + errOut.String(); got != code || strings.Count(output, "\n") != 1 || !strings.Contains(output, text) {
			t.Errorf("%v: exit code %d, %q; want %d and one line with %q", args, got, output, code, text)
		}
	}
	expect(2, "--data", "backup", file, "--data", data)
	expect(2, "--data", "accept-backup", "--yes", "--data", data)
	if _, err := os.Stat(data); err == nil {
		t.Error("a failed command created the data directory")
	}

	used := openStore(t, data)
	expect(2, "no node has ever used", "backup", file, "--data", data)
	expect(2, "do that first", "accept-backup", "--yes", "--data", data)
	if err := used.Identity.PutIdentity(t.Context(), ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Fatal(err)
	}
	expect(0, "Saved the backup", "backup", file, "--data", data)
	expect(1, "choose a new file name", "backup", file, "--data", data)

	restored := filepath.Join(dir, "restored")
	if err := os.Mkdir(restored, 0o700); err != nil {
		t.Fatal(err)
	}
	copied, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(filepath.Join(restored, "store.db"), copied, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	st := openStore(t, restored)
	for _, want := range []ownership.Backup{ownership.BackupMade, ownership.BackupAccepted} {
		if b, err := st.Identity.ReadIdentity(t.Context()); err != nil || b.Copy.Backup != want {
			t.Errorf("got %+v, %v; want backup state %s", b, err, want)
		}
		expect(2, "--yes", "accept-backup", "--data", restored)
		expect(0, "start the accounts", "accept-backup", "--yes", "--data", restored)
	}
}

func TestAcceptBackupRefusesARunningNodesDatabase(t *testing.T) {
	data := t.TempDir()
	startNode(t, "--data", data)

	if code, output := runCombined("accept-backup", "--yes", "--data", data); code != 1 || !strings.Contains(output, "a running node") {
		t.Errorf("exit code %d, %q", code, output)
	}
	if record, err := openStore(t, data).Identity.ReadIdentity(t.Context()); err != nil || record.Identity.Generation != 1 {
		t.Errorf("got %+v, %v; want no change", record, err)
	}
}

func TestBackupToStandardOutput(t *testing.T) {
	data := t.TempDir()
	if err := openStore(t, data).Identity.PutIdentity(t.Context(), ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Fatal(err)
	}
	t.Chdir(data)
	t.Setenv("TMPDIR", filepath.Join(data, "missing")) // in a read-only container, only the volume is writable
	before, _ := filepath.Glob("*")

	var out, errOut bytes.Buffer
	if code := run([]string{"backup", "-", "--data", data}, &out, &errOut); code != 0 || !strings.Contains(errOut.String(), "Saved") {
		t.Fatalf("exit code %d, %q", code, &errOut)
	}
	if after, _ := filepath.Glob("*"); len(after) != len(before) {
		t.Errorf("got the files %v, want %v", after, before)
	}

	const pageSize = 4096
	if out.Len()%pageSize != 0 {
		t.Errorf("the output has %d bytes, which aren't whole pages", out.Len())
	}
	restored := openStore(t, filepath.Dir(writeFile(t, "store.db", out.String())))
	if id, err := restored.Identity.ReadIdentity(t.Context()); err != nil || id.Copy.Backup != ownership.BackupMade {
		t.Errorf("got %+v, %v; want a database that is marked as a backup", id, err)
	}
}

func TestNoCommandCreatesAFileNamedDash(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, args := range [][]string{
		{"store-key", "new", "--file", "-"},
		{"keys", "make", "--name", "shop", "--clientes", "51", "--file", "-"},
		{"selftest", "51", "52", "--yes", "--url", "http://" + freeAddress(t), "--report", "-"},
	} {
		wantStoreKeyOutput(t, 2, "expected a path", args...)
	}
}

func TestCommandsCreateNoTablesInAnEmptyDatabase(t *testing.T) {
	file, keys := writeFile(t, "store.db", ""), filepath.Join(t.TempDir(), "keys")
	wantStoreKeyOutput(t, 0, "Created", "store-key", "new", "--file", keys)
	for _, args := range [][]string{
		{"encrypt", "--yes", "--store-key-file", keys}, {"decrypt", "--yes", "--store-key-file", keys},
		{"store-key", "rotate", "--store-key-file", keys}, {"accept-backup", "--yes"}, {"backup", file + ".backup"}, {"new-generation", "--yes"},
	} {
		wantStoreKeyOutput(t, 2, "no node has ever used this database. Nothing was changed.", append(args, "--store", "sqlite:"+file)...)
	}
	if content, err := os.ReadFile(file); err != nil || bytes.Contains(content, []byte("CREATE TABLE")) {
		t.Errorf("the database has tables, or can't be read: %v", err)
	}
}

func openStore(t *testing.T, data string) *store.Store {
	t.Helper()
	st, err := (&storeFlags{Store: "sqlite:" + filepath.Join(data, "store.db")}).connect(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	return st
}

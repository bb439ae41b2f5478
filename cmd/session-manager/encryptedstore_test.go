package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/store/seal"
)

// TestDatabaseCommandsOnAnEncryptedStore imports an account into a new, encrypted store, backs it up, and exports it again.
func TestDatabaseCommandsOnAnEncryptedStore(t *testing.T) {
	testbin.Full(t)
	const ana = "5491100000051"
	dir, data := t.TempDir(), t.TempDir()
	key, wrong, from, to := filepath.Join(dir, "key"), filepath.Join(dir, "wrong"), createGatewayDB(t, ana), createGatewayDB(t)
	masters, err := seal.CreateKeyFile(key)
	if err == nil {
		_, err = seal.CreateKeyFile(wrong)
	}
	if err != nil {
		t.Fatal(err)
	}
	want := func(code int, text string, args ...string) {
		t.Helper()
		if got, output := runCombined(append(args, "--data", data)...); got != code || !strings.Contains(output, text) {
			t.Fatalf("%v: exit code %d, %q; want %d and %q", args, got, output, code, text)
		}
	}
	importArgs := []string{"import", "--from", "sqlite:" + from, "--as", ana + "=51", "--yes"}
	acceptArgs, exportArgs := []string{"accept-backup", "--yes"}, []string{"export", "51", "--to", "sqlite:" + to}
	want(0, "is now account 51", append(importArgs, "--store-key-file", key)...)
	initStore(t, data)
	for _, args := range [][]string{importArgs, acceptArgs, exportArgs} {
		want(2, "--store-key-file", args...)
		want(2, "wrong key file", append(args, "--store-key-file", wrong)...)
	}
	backup := filepath.Join(dir, "backup")
	want(0, "requires master key "+string(masters.Last()), "backup", backup)

	// The backup has zeros in place of the account's keys.
	if code, output := runCombined("import", "--from", "sqlite:"+backup, "--as", ana+"=51", "--yes", "--data", t.TempDir()); code == 0 ||
		!strings.Contains(output, "export the account from it first") {
		t.Errorf("importing from an encrypted store: exit code %d, %q", code, output)
	}

	data = t.TempDir()
	if err := os.Rename(backup, filepath.Join(data, "store.db")); err != nil {
		t.Fatal(err)
	}
	want(0, "start the accounts", append(acceptArgs, "--store-key-file", key)...)
	if _, err := openStore(t, data).DB.Exec(t.Context(), "UPDATE clientes SET desired = 'stopped'"); err != nil {
		t.Fatal(err)
	}
	want(0, "Exported account 51", append(exportArgs, "--store-key-file", key)...)
}

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/ownership"
)

// wantStoreKeyOutput runs a command, and checks its exit code and that its output contains text.
func wantStoreKeyOutput(t *testing.T, code int, text string, args ...string) {
	t.Helper()
	var out bytes.Buffer
	if got := run(args, &out, &out); got != code || !strings.Contains(out.String(), text) {
		t.Errorf("%v: exit code %d, %q; want %d and %q", args, got, out.String(), code, text)
	}
}

func TestStoreKeyCommandsRejectMistakes(t *testing.T) {
	data, file := t.TempDir(), filepath.Join(t.TempDir(), "keys")
	wantStoreKeyOutput(t, 2, "missing flags: --file=FILE", "store-key", "new")
	wantStoreKeyOutput(t, 2, "no such file", "store-key", "add", "--file", file)
	wantStoreKeyOutput(t, 2, "no such file", "store-key", "new", "--file", filepath.Join(file, "keys"))
	wantStoreKeyOutput(t, 0, "master key 1:", "store-key", "new", "--file", file)
	wantStoreKeyOutput(t, 2, "already exists", "store-key", "new", "--file", file)
	wantStoreKeyOutput(t, 0, "master key 2:", "store-key", "add", "--file", file)

	if err := openStore(t, data).Identity.PutIdentity(t.Context(), ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Fatal(err)
	}
	wantStoreKeyOutput(t, 2, "--store-key-file: required", "store-key", "rotate", "--data", data)
	wantStoreKeyOutput(t, 2, "not encrypted", "store-key", "rotate", "--data", data, "--store-key-file", file)
}

func TestStoreKeyFileMustBeOutsideTheDataDirectory(t *testing.T) {
	dir := t.TempDir()
	data, alias, link := filepath.Join(dir, "data"), filepath.Join(dir, "alias"), filepath.Join(dir, "link")
	inside, sibling := filepath.Join(data, "sub", "keys"), data+".keys"
	for _, err := range []error{os.MkdirAll(filepath.Dir(inside), 0o700), os.Symlink(data, alias), os.Symlink(inside, link)} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range []string{inside, sibling} {
		wantStoreKeyOutput(t, 0, "Created", "store-key", "new", "--file", file)
	}
	for _, paths := range [][2]string{{data, inside}, {alias, inside}, {data, link}} {
		wantStoreKeyOutput(t, 2, "inside the data directory", "serve", "--data", paths[0], "--store-key-file", paths[1])
	}
	if _, err := readStoreKeys(sibling, data); err != nil {
		t.Errorf("a file beside the data directory: %v", err)
	}
}

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestExportCreatesItsFile(t *testing.T) {
	const ana, beto = "5491100000051", "5491100000052"
	data := t.TempDir()
	file := filepath.Join(t.TempDir(), "new.db")
	want := func(code int, text string, args ...string) {
		t.Helper()
		if got, output := runCombined(args...); got != code || !strings.Contains(output, text) {
			t.Fatalf("%v: exit code %d, %q; want %d and %q", args, got, output, code, text)
		}
	}
	importBoth := func(from, data string) {
		t.Helper()
		want(0, "is now account 52", "import", "--from", "sqlite:"+from, "--as", ana+"=51", "--as", beto+"=52", "--yes", "--data", data)
	}
	initStore(t, data)
	importBoth(createGatewayDB(t, ana, beto), data)

	export := []string{"export", "51", "52", "--to", "sqlite:" + file, "--data", data}
	want(1, "stop it first", export...)
	if _, err := os.Stat(file); err == nil {
		t.Error("a rejected export created the file")
	}

	if _, err := openStore(t, data).DB.Exec(t.Context(), "UPDATE clientes SET desired = 'stopped'"); err != nil {
		t.Fatal(err)
	}
	want(0, "This is a new file", export...)
	want(0, "Exported account 52", export...)
	if info, err := os.Stat(file); err != nil || info.Mode() != 0o600 {
		t.Errorf("got %v, %v; want a file that only its owner can read", info, err)
	}

	if err := os.Rename(file, file+".moved"); err != nil {
		t.Fatal(err)
	}
	want(1, "moved or deleted", export...)
	importBoth(file+".moved", t.TempDir())
}

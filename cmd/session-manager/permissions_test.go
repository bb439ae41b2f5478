package main

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/cmd/session-manager/internal/app"
)

func TestExposedSecretsAreLogged(t *testing.T) {
	dir := t.TempDir()
	if err := os.Chmod(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	file := func(name string, mode os.FileMode) string {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chmod(path, mode)); err != nil {
			t.Fatal(err)
		}
		return path
	}
	data, closed := filepath.Join(dir, "data"), filepath.Join(dir, "closed")
	if err := errors.Join(os.Mkdir(data, 0o700), os.Chmod(data, 0o755), os.Mkdir(closed, 0o700)); err != nil {
		t.Fatal(err)
	}
	c := serveCmd{
		ClusterSecretFile: file("secret", 0o644),
		etcdFlags:         etcdFlags{EtcdPasswordFile: file("password", 0o600), EtcdKey: file("etcd-key", 0o666)},
		APIKeysFile:       file("closed/keys", 0o644),
		Store:             "postgres://me:hunter2@h/d?passfile=" + file("pgpass", 0o604),
	}
	var log bytes.Buffer
	c.warnExposed(app.Options{Data: data, Store: c.Store}, []string{"serve", "--store", c.Store}, slog.New(slog.NewTextHandler(&log, nil)))
	text := log.String()
	for _, want := range []string{"/secret ", "/etcd-key ", "/pgpass ", "/data ", "--store contains a password"} {
		if !strings.Contains(text, want) {
			t.Errorf("the log doesn't mention %s:\n%s", want, text)
		}
	}
	if strings.Count(text, "\n") != 5 || strings.Contains(text, "hunter2") {
		t.Errorf("want five warnings without the password, got\n%s", text)
	}
}

func TestKeyOnCommandLineCausesWarning(t *testing.T) {
	for _, key := range []string{"--key=smk_x", "--key smk_x"} {
		var out, errOut bytes.Buffer
		run(append([]string{"status", "--url", "http://127.0.0.1:1"}, strings.Fields(key)...), &out, &errOut)
		if !strings.Contains(errOut.String(), "--key-file") || strings.Contains(errOut.String(), "smk_x") {
			t.Errorf("%s: %q", key, errOut.String())
		}
	}
	t.Setenv("SESSION_MANAGER_API_KEY", "smk_x")
	var out, errOut bytes.Buffer
	if run([]string{"status", "--url", "http://127.0.0.1:1"}, &out, &errOut); strings.Contains(errOut.String(), "warning") {
		t.Errorf("got a warning for a key in the environment: %q", errOut.String())
	}
}

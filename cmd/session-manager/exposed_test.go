package main

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/testwait"
	"session-manager/ring/gossip"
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
		ClusterSecretFile: file("secret", 0o644), EtcdPasswordFile: file("password", 0o600), EtcdKey: file("etcd-key", 0o666),
		APIKeysFile: file("closed/keys", 0o644),
		Store:       "postgres://me:hunter2@h/d?passfile=" + file("pgpass", 0o604),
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

// After a reload, a peer that knows only the new secret can join the node.
func TestSIGHUPReloadsClusterSecret(t *testing.T) {
	etcd := startEtcd(t)
	secret := filepath.Join(t.TempDir(), "secret")
	second := filepath.Join(t.TempDir(), "second")
	write := func(path string, letter string) {
		if err := os.WriteFile(path, []byte(strings.Repeat(letter, 32)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(secret, "a")
	hangup, read := make(chan struct{}), make(chan int, 10)
	var secondRemoved atomic.Bool
	addrs := startNodeWith(t, func(o *app.Options) {
		o.Etcd.Endpoints = []string{etcd}
		o.Hangup = hangup
		o.ReadSecrets = func() ([][]byte, error) {
			c := serveCmd{ClusterSecretFile: secret, ClusterSecretAlso: second}
			if secondRemoved.Load() {
				c.ClusterSecretAlso = ""
			}
			secrets, err := c.readClusterSecrets()
			read <- len(secrets)
			return secrets, err
		}
	}, "--cluster-secret-file", secret)
	write(secret, "b")
	write(second, "a")
	for range 2 { // the second send completes only after the first reload has finished
		select {
		case hangup <- struct{}{}:
		case <-time.After(testwait.Timeout):
			t.Fatal("the node did not accept the reload signal")
		}
	}
	for range 2 {
		<-read
	}
	write(secret, "x") // the node must reject another cluster's secret and keep its own
	secondRemoved.Store(true)
	hangup <- struct{}{}
	select {
	case hangup <- struct{}{}:
	case <-time.After(testwait.Timeout):
		t.Fatal("the node stopped handling reloads after a wrong secret")
	}
	other, err := gossip.Start(gossip.Config{Name: "n2", Bind: "127.0.0.1:0", Secrets: [][]byte{bytes.Repeat([]byte("b"), 32)},
		Seeds: func() []string { return []string{addrs.Gossip} }, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	testwait.Eventually(t, "a peer with only the new secret to find the node", func() bool { return len(other.Alive()) == 2 })
}

func TestSIGHUPDoesNotStopNode(t *testing.T) {
	t.Parallel()
	process, addrs := startNodeProcess(t)
	for range 2 {
		if err := process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		testwait.Eventually(t, "readiness after SIGHUP", func() bool { return getBody(t, "http://"+addrs.Public+"/readyz") != "" })
	}
}

func TestSIGHUPIsIgnoredWhileDraining(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	reloadSignals(ctx)
	cancel()
	time.Sleep(50 * time.Millisecond) // give the forwarding goroutine time to exit; if it hasn't, the test passes trivially
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	time.Sleep(50 * time.Millisecond) // an uncaught signal would have killed this process by now
}

// The first start on a full disk exits with code 2 and one line that gives the directory and a size.
func TestFirstStartOnFullDiskFails(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=1m"); err != nil {
		t.Skip("mounting a small tmpfs requires root:", err)
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, 0) })
	for name, fill := range map[string]int{"small": 0, "full": 2 << 20} {
		t.Run(name, func(t *testing.T) {
			_ = os.WriteFile(filepath.Join(dir, "fill"), make([]byte, fill), 0o600) // writes as much as fits
			var out, errOut bytes.Buffer
			code := run([]string{"serve", "--listen", "127.0.0.1:0", "--data", filepath.Join(dir, "data"), "--whatsapp-endpoint",
				"ws://127.0.0.1:1/ws/chat",
				"--whatsapp-root-key", strings.Repeat("a", 64)}, &out, &errOut)
			text := errOut.String()
			if code != 2 || strings.Count(text, "\n") != 1 || !strings.Contains(text, filepath.Join(dir, "data")) || !strings.Contains(text, "B") {
				t.Errorf("exit %d, %q", code, text)
			}
		})
	}
}

package main

import (
	"bytes"
	"context"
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
		o.Reload = hangup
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

package main

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/testwait"
)

// peerStatus returns the status with which a peer port responds to an unauthenticated request.
func peerStatus(t *testing.T, address string) int {
	t.Helper()
	request, err := http.NewRequest(http.MethodGet, "http://"+address+"/status", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("X-Cliente-Id", "51")
	resp, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: testwait.Timeout}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode
}

// Without --etcd and a secret file, a node generates a secret and reuses it after a restart.
func TestSingleNodeGeneratesAndKeepsSecret(t *testing.T) {
	data := t.TempDir()
	var first string
	for range 2 {
		t.Run("start", func(t *testing.T) {
			if got := peerStatus(t, startNode(t, "--data", data).Peer); got != http.StatusForbidden {
				t.Errorf("the peer port returned %d, want 403", got)
			}
		})
		path := filepath.Join(data, "secret")
		secret, err := os.ReadFile(path)
		if info, statErr := os.Stat(path); err != nil || statErr != nil || len(secret) != 32 || info.Mode().Perm() != 0o600 {
			t.Fatalf("%d bytes, %v, %v", len(secret), err, info)
		}
		if first != "" && first != string(secret) {
			t.Error("the secret changed after a restart")
		}
		first = string(secret)
	}
}

// Nodes that share an etcd agree on a secret through it. A node that is configured with a different secret exits.
func TestNodesAgreeOnSecretThroughEtcd(t *testing.T) {
	endpoint := startEtcd(t)
	shared := func(o *app.Options) { o.Etcd.Endpoints = []string{endpoint} }
	addrs := startNodeWith(t, shared)
	if got := peerStatus(t, addrs.Peer); got != http.StatusForbidden {
		t.Errorf("the peer port returned %d, want 403", got)
	}
	c, err := etcd.Open(etcd.Config{Endpoints: []string{endpoint}, Timing: patientTiming(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if secret, err := c.AgreeSecret(context.Background(), "mine"); err != nil || len(secret) != 64 {
		t.Errorf("the agreed secret has %d digits, %v", len(secret), err)
	}
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, make([]byte, 32), 0o600); err != nil {
		t.Fatal(err)
	}
	o := parseOptions(t, nodeArgs(t, "--node-name", "n2", "--cluster-secret-file", file)...)
	shared(&o)
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	var config app.ConfigError
	if err := app.Run(ctx, o); !errors.As(err, &config) || !errors.Is(err, etcd.ErrOtherSecret) {
		t.Errorf("a node with a different secret returned %v, want ErrOtherSecret as a ConfigError", err)
	}
	if code := reportExit(streams{io.Discard, io.Discard}, config); code != 2 {
		t.Errorf("exit %d, want 2", code)
	}
}

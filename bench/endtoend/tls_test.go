package endtoend_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/ca"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// With mutual TLS on the peer ports, requests are forwarded, an owner's death is detected, other clients are rejected,
// and running nodes pick up a renewed certificate.
func TestPeerTLS(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	a.Issue(cert, key, time.Hour)
	f := startCluster(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{
		"--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", a.File}})

	for _, c := range f.accounts {
		owner := f.owner(c)
		for _, n := range f.Nodes() {
			sent := f.send(n.Client(), c, "by "+n.Name())
			if sent.Owner != owner.Name() {
				t.Errorf("account %s through %s: served by %s, want %s", c, n.Name(), sent.Owner, owner.Name())
			}
		}
		f.waitShownOnce(c, "by node1", "by node2", "by node3")
	}

	// peer requests /readyz at a node's peer port with the given client certificates.
	peer := func(n *cluster.Node, certificates ...tls.Certificate) (code int, serial *big.Int, err error) {
		client := &http.Client{Timeout: testwait.Timeout, Transport: &http.Transport{DisableKeepAlives: true,
			TLSClientConfig: &tls.Config{RootCAs: a.Pool(), Certificates: certificates, MinVersion: tls.VersionTLS13}}}
		response, err := client.Get(strings.Replace(n.PeerURL(), "http://", "https://", 1) + "/readyz")
		if err != nil {
			return 0, nil, err
		}
		defer response.Body.Close()
		return response.StatusCode, response.TLS.PeerCertificates[0].SerialNumber, nil
	}
	clientCert := func(a *ca.Authority) tls.Certificate {
		cert, key := filepath.Join(dir, "caller"), filepath.Join(dir, "caller-key")
		a.Issue(cert, key, time.Hour, x509.ExtKeyUsageClientAuth)
		loaded, err := tls.LoadX509KeyPair(cert, key)
		f.must(err)
		return loaded
	}
	n := f.Nodes()[0]
	// A valid certificate completes the handshake, but a peer also needs the cluster's secret.
	if code, _, err := peer(n, clientCert(a)); code != http.StatusForbidden {
		t.Errorf("valid certificate without the secret: got %d, %v; want 403", code, err)
	}
	if _, _, err := peer(n); err == nil {
		t.Error("a caller without a certificate was served")
	}
	if _, _, err := peer(n, clientCert(ca.New(t))); err == nil {
		t.Error("a caller with a certificate of another authority was served")
	}
	if response, err := http.Get(n.PeerURL() + "/readyz"); err == nil {
		response.Body.Close()
		t.Errorf("plain HTTP was served: %s", response.Status)
	}

	serial := a.Issue(cert, key, time.Hour)
	validCert := clientCert(a)
	start := time.Now()
	for _, n := range f.Nodes() {
		f.must(testkit.Await(waitCtx(t), n.Name()+" with the renewed certificate",
			func(context.Context) (bool, string, error) {
				_, served, err := peer(n, validCert)
				return err == nil && served.Cmp(serial) == 0, fmt.Sprint("the old one, ", err), nil
			}))
	}
	t.Logf("all nodes show the renewed certificate after %v", time.Since(start).Round(time.Millisecond))

	victim := f.owner(f.accounts[0])
	owned := f.ownedBy(victim)
	victim.Kill()
	f.waitFailover(owned, victim)
	testwait.Eventually(t, "a node to detect the death through its peer connection", func() bool {
		return slices.ContainsFunc(f.Nodes(), func(n *cluster.Node) bool {
			return n != victim && strings.Contains(n.Log(), "peer process exited")
		})
	})
	for _, c := range owned {
		f.send(f.Client(victim), c, "after the failover")
		f.waitShownOnce(c, "after the failover")
	}

	leaver := f.owner(f.accounts[0])
	start = time.Now()
	code, err := leaver.Terminate(waitCtx(t))
	f.must(err)
	if code != 0 {
		t.Errorf("%s exited with code %d, want 0", leaver.Name(), code)
	}
	t.Logf("%s shut down in %v", leaver.Name(), time.Since(start).Round(time.Millisecond))
	f.wantNoViolations(0)
}

// If only one node requires peer TLS, it gets no accounts and reports why, and callers are unaffected. It serves again
// once its setting is compatible.
func TestNodeWithMismatchedPeerTLSGetsNoAccounts(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	odd := f.Nodes()[2]
	if _, err := odd.Terminate(waitCtx(t)); err != nil {
		t.Fatal(err)
	}
	a := ca.New(t)
	cert, key := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
	a.Issue(cert, key, time.Hour)
	files := []string{"--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", a.File}
	odd.SetExtraArgs(files...)
	if err := odd.Start(withTimeout(t, time.Second)); err == nil {
		t.Fatal("the node reported that it is ready")
	}
	readiness := func(context.Context) (bool, string, error) {
		response, err := http.Get(odd.URL() + "/readyz")
		if err != nil {
			return false, err.Error(), nil
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		return response.StatusCode == http.StatusServiceUnavailable && strings.Contains(string(text), "--peer-tls"), string(text), err
	}
	f.must(testkit.Await(waitCtx(t), "the reason in /readyz", readiness))
	f.must(testkit.Await(waitCtx(t), "the reason at the other nodes", func(ctx context.Context) (bool, string, error) {
		info, err := f.Nodes()[0].Client().ClusterInfo(ctx)
		names := func(s string) bool { return strings.HasPrefix(s, odd.Name()+": its peer TLS") }
		return slices.ContainsFunc(info.Troubles, names), fmt.Sprintf("%q, %v", info.Troubles, err), nil
	}))
	for _, c := range f.accounts {
		for _, n := range f.Nodes()[:2] {
			if sent := f.send(n.Client(), c, "by "+n.Name()); sent.Owner == odd.Name() {
				t.Errorf("account %s is at %s, want another node", c, sent.Owner)
			}
		}
	}
	_, err := odd.Terminate(waitCtx(t))
	f.must(err)
	odd.SetExtraArgs(append(files, "--peer-tls", "accept")...)
	f.must(odd.Start(waitCtx(t)))
	f.send(odd.Client(), f.accounts[0], "by a node that fits")
	f.wantNoViolations(0)
}

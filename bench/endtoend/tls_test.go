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

// The peer ports have TLS with certificates on both sides: requests go round, an owner's end is
// seen, a stranger is refused, and a renewal is noticed by nodes that run on.
func TestPeersByTLS(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	a.Issue(cert, key, time.Hour)
	w := begin(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{
		"--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", a.File}})

	for _, c := range w.clientes {
		owner := w.owner(c)
		for _, n := range w.Nodes() {
			sent := w.send(n.Client(), c, "by "+n.Name())
			if sent.Owner != owner.Name() {
				t.Errorf("cliente %s by %s was served by %s, want %s", c, n.Name(), sent.Owner, owner.Name())
			}
		}
		w.arrivedOnce(c, "by node1", "by node2", "by node3")
	}

	// peer calls a peer port as somebody with these certificates would.
	peer := func(n *cluster.Node, certificates ...tls.Certificate) (code int, serial *big.Int, err error) {
		client := &http.Client{Timeout: testwait.Timeout, Transport: &http.Transport{DisableKeepAlives: true,
			TLSClientConfig: &tls.Config{RootCAs: a.Pool(), Certificates: certificates, MinVersion: tls.VersionTLS13}}}
		answer, err := client.Get(strings.Replace(n.PeerURL(), "http://", "https://", 1) + "/readyz")
		if err != nil {
			return 0, nil, err
		}
		defer answer.Body.Close()
		return answer.StatusCode, answer.TLS.PeerCertificates[0].SerialNumber, nil
	}
	pair := func(a *ca.Authority) tls.Certificate {
		cert, key := filepath.Join(dir, "caller"), filepath.Join(dir, "caller-key")
		a.Issue(cert, key, time.Hour, x509.ExtKeyUsageClientAuth)
		loaded, err := tls.LoadX509KeyPair(cert, key)
		w.must(err)
		return loaded
	}
	n := w.Nodes()[0]
	// A certificate of the authority lets a caller speak, and no more: nodes know a secret besides.
	if code, _, err := peer(n, pair(a)); code != http.StatusForbidden {
		t.Errorf("a certificate of the authority: %d, %v", code, err)
	}
	if _, _, err := peer(n); err == nil {
		t.Error("a caller without a certificate was served")
	}
	if _, _, err := peer(n, pair(ca.New(t))); err == nil {
		t.Error("a caller with a certificate of another authority was served")
	}
	if answer, err := http.Get(n.PeerURL() + "/readyz"); err == nil {
		answer.Body.Close()
		t.Errorf("plain HTTP was served: %s", answer.Status)
	}

	serial := a.Issue(cert, key, time.Hour)
	mine := pair(a)
	begun := time.Now()
	for _, n := range w.Nodes() {
		w.must(testkit.Await(waitCtx(t), n.Name()+" with the renewed certificate",
			func(context.Context) (bool, string, error) {
				_, shown, err := peer(n, mine)
				return err == nil && shown.Cmp(serial) == 0, fmt.Sprint("the old one, ", err), nil
			}))
	}
	t.Logf("all nodes show the renewed certificate after %v", time.Since(begun).Round(time.Millisecond))

	victim := w.owner(w.clientes[0])
	its := w.ownedBy(victim)
	victim.Kill()
	w.back(its, victim)
	testwait.Eventually(t, "a node has seen the end by its standing connection", func() bool {
		return slices.ContainsFunc(w.Nodes(), func(n *cluster.Node) bool {
			return n != victim && strings.Contains(n.Log(), "peer process exited")
		})
	})
	for _, c := range its {
		w.send(w.Client(victim), c, "after the failover")
		w.arrivedOnce(c, "after the failover")
	}

	leaver := w.owner(w.clientes[0])
	begun = time.Now()
	code, err := leaver.Terminate(waitCtx(t))
	w.must(err)
	if code != 0 {
		t.Errorf("%s ended with code %d", leaver.Name(), code)
	}
	t.Logf("%s left within %v", leaver.Name(), time.Since(begun).Round(time.Millisecond))
	w.clean(0)
}

// A node that alone requires TLS between nodes gets no accounts and says why. Callers notice nothing. It takes its share once it fits.
func TestPeerTLSOnOneNode(t *testing.T) {
	t.Parallel()
	w := begin(t, 6, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	odd := w.Nodes()[2]
	if _, err := odd.Terminate(waitCtx(t)); err != nil {
		t.Fatal(err)
	}
	a := ca.New(t)
	cert, key := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
	a.Issue(cert, key, time.Hour)
	files := []string{"--peer-tls-cert-file", cert, "--peer-tls-key-file", key, "--peer-tls-ca-file", a.File}
	odd.Add(files...)
	if err := odd.Start(withTimeout(t, time.Second)); err == nil {
		t.Fatal("it says that it is ready")
	}
	readiness := func(context.Context) (bool, string, error) {
		answer, err := http.Get(odd.URL() + "/readyz")
		if err != nil {
			return false, err.Error(), nil
		}
		defer answer.Body.Close()
		text, err := io.ReadAll(answer.Body)
		return answer.StatusCode == http.StatusServiceUnavailable && strings.Contains(string(text), "--peer-tls"), string(text), err
	}
	w.must(testkit.Await(waitCtx(t), "the reason in /readyz", readiness))
	w.must(testkit.Await(waitCtx(t), "the reason at the other nodes", func(ctx context.Context) (bool, string, error) {
		info, err := w.Nodes()[0].Client().ClusterInfo(ctx)
		names := func(s string) bool { return strings.HasPrefix(s, odd.Name()+": its TLS") }
		return slices.ContainsFunc(info.Troubles, names), fmt.Sprintf("%q, %v", info.Troubles, err), nil
	}))
	for _, c := range w.clientes {
		for _, n := range w.Nodes()[:2] {
			if sent := w.send(n.Client(), c, "by "+n.Name()); sent.Owner == odd.Name() {
				t.Errorf("cliente %s is at %s", c, sent.Owner)
			}
		}
	}
	_, err := odd.Terminate(waitCtx(t))
	w.must(err)
	odd.Add(append(files, "--peer-tls", "accept")...)
	w.must(odd.Start(waitCtx(t)))
	w.send(odd.Client(), w.clientes[0], "by a node that fits")
	w.clean(0)
}

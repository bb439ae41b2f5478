package router

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/node/account"
	"session-manager/node/lib/certificate"
	"session-manager/node/lib/testwait"
	"session-manager/router/peer"
)

// tlsConfigs are the TLS configurations of one node.
type tlsConfigs struct{ server, client *tls.Config }

// newTLS returns the configurations of a node that has a new certificate from issuer, and accepts certificates from
// trusted.
func newTLS(t *testing.T, issuer, trusted *ca.Authority) tlsConfigs {
	t.Helper()
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert"), filepath.Join(dir, "key")
	issuer.Issue(cert, key, time.Hour)
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	check := func(usage x509.ExtKeyUsage) func(tls.ConnectionState) error {
		return func(s tls.ConnectionState) error {
			_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: trusted.Pool(), KeyUsages: []x509.ExtKeyUsage{usage}})
			return err
		}
	}
	return tlsConfigs{
		server: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert,
			VerifyConnection: check(x509.ExtKeyUsageClientAuth)},
		client: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, InsecureSkipVerify: true,
			VerifyConnection: check(x509.ExtKeyUsageServerAuth)},
	}
}

// startTLSOwner starts a router that owns account 51, with TLS on its peer port.
func startTLSOwner(t *testing.T, s tlsConfigs, p *peer.Authenticator) *testNode {
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	return startSecure(t, w, func(c *Config) { c.Node, c.Incarnation, c.Peers = "n2", "i2", p }, withTLS(s.server))
}

func withTLS(c *tls.Config) func(net.Listener) net.Listener {
	return func(l net.Listener) net.Listener { return tls.NewListener(l, c) }
}

// timeFor returns the timeout for a request that should get this status. A failing request is retried until then, so
// its timeout is short.
func timeFor(code int) time.Duration {
	if code == 200 {
		return never
	}
	return 5 * time.Second
}

// While TLS is being rolled out, the peer port accepts nodes with and without it, but not certificates of another
// authority.
func TestForwardWhileTLSIsTurnedOn(t *testing.T) {
	t.Parallel()
	a, b := ca.New(t), ca.New(t)
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	second := startSecure(t, w, func(c *Config) { c.Node, c.Incarnation, c.Peers = "n2", "i2", peerAuth("n2", "s") },
		func(l net.Listener) net.Listener { return certificate.Optional(l, newTLS(t, a, a).server) })
	for name, row := range map[string]struct {
		client *tls.Config
		code   int
	}{"plain": {nil, 200}, "TLS": {newTLS(t, a, a).client, 200}, "TLS of another authority": {newTLS(t, b, b).client, 503}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first := start(t, ownedBy(second.peer), func(c *Config) {
				c.PeerTLS, c.Peers = row.client, peerAuth("n1", "s", peer.Node{Name: "n2", Address: second.peer})
				c.Limits.SendTimeout = timeFor(row.code)
			})
			if got := fetch(t, "POST", "http://"+first.public+"/send", body, cliente); got.code != row.code {
				t.Errorf("got %d %s; want %d", got.code, got.body, row.code)
			}
		})
	}
}

func TestForwardOverTLS(t *testing.T) {
	t.Parallel()
	a, b := ca.New(t), ca.New(t)
	second, plain := startTLSOwner(t, newTLS(t, a, a), nil), startOwner(t, nil)
	t.Cleanup(func() {
		if sent := len(second.fixture.session.(*fakeSession).messages()); sent != 1 {
			t.Errorf("%d messages were sent, want only that of the trusted client", sent)
		}
	})
	for name, row := range map[string]struct {
		to     string
		client *tls.Config // nil disables TLS
		code   int
		lost   bool // 504 is also valid, because the request may appear to have been read
	}{
		"same authority": {second.peer, newTLS(t, a, a).client, 200, false},
		"client certificate of another authority": {second.peer, newTLS(t, b, a).client, 503, true},
		"client trusts another authority":         {second.peer, newTLS(t, a, b).client, 503, false},
		"no client certificate":                   {second.peer, &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13}, 503, true},
		"a plain client":                          {second.peer, nil, 503, true},
		"a plain port":                            {plain.peer, newTLS(t, a, a).client, 503, false},
		"connection refused":                      {reservedAddress(t), newTLS(t, a, a).client, 503, false},
		"server never responds":                   {silentAddress(t), newTLS(t, a, a).client, 503, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // rejected requests are retried until their timeout
			first := start(t, ownedBy(row.to), func(c *Config) { c.PeerTLS, c.Limits.SendTimeout = row.client, timeFor(row.code) })
			got := fetch(t, "POST", "http://"+first.public+"/send", body, cliente)
			if got.code != row.code && !(row.lost && got.code == 504) {
				t.Errorf("got %d %s; want %d", got.code, got.body, row.code)
			}
			// 503 promises that nothing was done, and its body gives the reason.
			if got.code == 503 && !strings.Contains(got.body, "OWNER_UNAVAILABLE") {
				t.Errorf("%s", got.body)
			}
		})
	}
}

// silentAddress returns the address of a server that accepts connections and never responds.
func silentAddress(t *testing.T) string {
	t.Helper()
	address, _ := stub(t, neverRespond)
	return address
}

// A liveness connection over TLS stays open until the router closes it.
func TestLivenessConnectionOverTLS(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	second := startTLSOwner(t, newTLS(t, a, a), peerAuth("n2", "s"))
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	watcher := peer.Watcher{Auth: peerAuth("n1", "s"), TLS: newTLS(t, a, a).client}
	if _, err := watcher.Open(ctx, peer.Node{Name: "n2", Address: second.peer}, "another process"); err == nil {
		t.Error("opened a connection to the wrong incarnation")
	}
	conn, err := watcher.Open(ctx, peer.Node{Name: "n2", Address: second.peer}, "i2")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ended := make(chan error, 1)
	go func() { _, err := conn.Read(make([]byte, 1)); ended <- err }()
	select {
	case err := <-ended:
		t.Fatalf("the connection ended early: %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	second.peerServer.Close()
	select {
	case err := <-ended:
		if err == nil {
			t.Error("read a byte, want an error")
		}
	case <-time.After(testwait.Timeout):
		t.Error("the connection is still open after the router closed")
	}
}

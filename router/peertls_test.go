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

// side is what one node shows and checks, made anew with every call.
type side struct{ server, client *tls.Config }

// sideOf is a node with a certificate of one authority that believes in another.
func sideOf(t *testing.T, issuer, believed *ca.Authority) side {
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
			_, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: believed.Pool(), KeyUsages: []x509.ExtKeyUsage{usage}})
			return err
		}
	}
	return side{
		server: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert,
			VerifyConnection: check(x509.ExtKeyUsageClientAuth)},
		client: &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, InsecureSkipVerify: true,
			VerifyConnection: check(x509.ExtKeyUsageServerAuth)},
	}
}

// secureOwner is a router that owns cliente 51, with TLS on its peer port.
func secureOwner(t *testing.T, s side, p *peer.Proof) *running {
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	return startSecure(t, w, func(c *Config) { c.Node, c.Incarnation, c.Peers = "n2", "i2", p }, byTLS(s.server))
}

func byTLS(c *tls.Config) func(net.Listener) net.Listener {
	return func(l net.Listener) net.Listener { return tls.NewListener(l, c) }
}

// timeFor returns the time limit of a request. One that can't succeed is retried until then, so its limit is short.
func timeFor(code int) time.Duration {
	if code == 200 {
		return 20 * time.Second
	}
	return 5 * time.Second
}

// While TLS is turned on between nodes, a port serves nodes with it and without, and no other authority's.
func TestForwardWhileTLSIsTurnedOn(t *testing.T) {
	t.Parallel()
	a, b := ca.New(t), ca.New(t)
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.at[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	two := startSecure(t, w, func(c *Config) { c.Node, c.Incarnation, c.Peers = "n2", "i2", proving("n2", "s") },
		func(l net.Listener) net.Listener { return certificate.Optional(l, sideOf(t, a, a).server) })
	for name, row := range map[string]struct {
		client *tls.Config
		code   int
	}{"plain": {nil, 200}, "TLS": {sideOf(t, a, a).client, 200}, "TLS of another authority": {sideOf(t, b, b).client, 503}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			one := start(t, elsewhere(two.peer), func(c *Config) {
				c.PeerTLS, c.Peers = row.client, proving("n1", "s", peer.Other{Name: "n2", Address: two.peer})
				c.Limits.Answer = timeFor(row.code)
			})
			if got := ask(t, "POST", "http://"+one.public+"/send", body, cliente); got.code != row.code {
				t.Errorf("%d %s; want %d", got.code, got.body, row.code)
			}
		})
	}
}

func TestForwardByTLS(t *testing.T) {
	t.Parallel()
	a, b := ca.New(t), ca.New(t)
	two, plain := secureOwner(t, sideOf(t, a, a), nil), owner(t, nil)
	t.Cleanup(func() {
		if sent := len(two.world.session.(*fakeSession).messages()); sent != 1 {
			t.Errorf("%d messages were sent, want that of the one who may", sent)
		}
	})
	for name, row := range map[string]struct {
		to     string
		client *tls.Config // nil: plain
		code   int
		lost   bool // or it looks as if bytes of the request had been read: 504
	}{
		"both of one authority":                   {two.peer, sideOf(t, a, a).client, 200, false},
		"the client's of another":                 {two.peer, sideOf(t, b, a).client, 503, true},
		"the client believes in another":          {two.peer, sideOf(t, a, b).client, 503, false},
		"the client has none":                     {two.peer, &tls.Config{InsecureSkipVerify: true, MinVersion: tls.VersionTLS13}, 503, true},
		"a plain client":                          {two.peer, nil, 503, true},
		"a plain port":                            {plain.peer, sideOf(t, a, a).client, 503, false},
		"nobody there":                            {reservedAddress(t), sideOf(t, a, a).client, 503, false},
		"a port that accepts and says not a word": {mute(t), sideOf(t, a, a).client, 503, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // those that are refused wait for what may come
			one := start(t, elsewhere(row.to), func(c *Config) { c.PeerTLS, c.Limits.Answer = row.client, timeFor(row.code) })
			got := ask(t, "POST", "http://"+one.public+"/send", body, cliente)
			if got.code != row.code && !(row.lost && got.code == 504) {
				t.Errorf("%d %s; want %d", got.code, got.body, row.code)
			}
			// 503 is a promise that nothing was done; and whoever reads it learns what is wrong.
			if got.code == 503 && !strings.Contains(got.body, "OWNER_UNAVAILABLE") {
				t.Errorf("%s", got.body)
			}
		})
	}
}

// mute is a port that accepts connections and does nothing with them.
func mute(t *testing.T) string {
	t.Helper()
	address, _ := stub(t, silence)
	return address
}

// A keep-alive connection lasts by TLS too, and ends with the router.
func TestKeepAliveByTLS(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	two := secureOwner(t, sideOf(t, a, a), proving("n2", "s"))
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	watcher := peer.Watcher{Proof: proving("n1", "s"), TLS: sideOf(t, a, a).client}
	if _, err := watcher.Open(ctx, peer.Other{Name: "n2", Address: two.peer}, "another process"); err == nil {
		t.Error("another process is taken for the one that was meant")
	}
	conn, err := watcher.Open(ctx, peer.Other{Name: "n2", Address: two.peer}, "i2")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	ended := make(chan error, 1)
	go func() { _, err := conn.Read(make([]byte, 1)); ended <- err }()
	select {
	case err := <-ended:
		t.Fatalf("it does not last: %v", err)
	case <-time.After(50 * time.Millisecond):
	}
	two.fromNodes.Close()
	select {
	case err := <-ended:
		if err == nil {
			t.Error("a byte came")
		}
	case <-time.After(testwait.Timeout):
		t.Error("it outlived its router")
	}
}

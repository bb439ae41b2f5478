package router

import (
	"bufio"
	"bytes"
	"io"
	"log/slog"
	"net"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/router/peer"
)

// peerAuth returns the authenticator of a node that knows the given other nodes. Its secret is the one-letter string
// secret, repeated.
func peerAuth(node, secret string, others ...peer.Node) *peer.Authenticator {
	p := &peer.Authenticator{Node: node}
	p.SetSecrets(peer.Secrets{Keys: [][]byte{bytes.Repeat([]byte(secret), peer.SecretSize)}})
	p.SetNodes(func() []peer.Node { return others })
	return p
}

// If a node's record points to a server that can't authenticate, that server receives no part of the request.
func TestPeerIsAuthenticatedBeforeTheRequestIsSent(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	received := make(chan []byte, 1)
	go func() {
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		_ = c.SetDeadline(time.Now().Add(testwait.Timeout))
		first := make([]byte, 4096)
		n, _ := c.Read(first)
		_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}")
		rest, _ := io.ReadAll(bufio.NewReader(c))
		received <- append(first[:n], rest...)
	}()
	r := start(t, ownedBy(l.Addr().String()), func(c *Config) {
		c.Peers = peerAuth("n1", "s", peer.Node{Name: "n2", Address: l.Addr().String()})
		c.Limits.SendTimeout = 3 * time.Second
	})
	if got := fetch(t, "POST", "http://"+r.public+"/send", body, cliente, "Content-Type: application/json"); got.code != 503 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	var text string
	select {
	case data := <-received:
		text = string(data)
	case <-time.After(testwait.Timeout):
		t.Fatal("the router never connected")
	}
	if strings.Contains(text, "hola") || strings.Contains(text, "POST") {
		t.Errorf("the unauthenticated server received %q", text)
	}
}

// A node that hangs during the handshake isn't an authentication failure. Nothing was sent, and the log doesn't blame
// the secret.
func TestHungHandshakeIsNotAnAuthFailure(t *testing.T) {
	t.Parallel()
	address, _ := stub(t, neverRespond)
	var log syncbuffer.Buffer
	r := start(t, ownedBy(address), func(c *Config) {
		c.Peers, c.Log = peerAuth("n1", "s", peer.Node{Name: "n2", Address: address}), slog.New(slog.NewTextHandler(&log, nil))
		c.Limits.SendTimeout = 200 * time.Millisecond
	})
	if got := fetch(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 503 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	if text := log.String(); strings.Contains(text, "secret") {
		t.Error(text)
	}
}

// The cluster secret is required over TLS too, including for streams.
func TestPeerAuthOverTLS(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	own := newFixture()
	own.session = newFakeSession(account.Snapshot{State: account.Ready})
	own.locations[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	second := startSecure(t, own, func(c *Config) { c.Node = "n2"; c.Peers = peerAuth("n2", "s") }, withTLS(newTLS(t, a, a).server))
	w := ownedBy(second.peer)
	to := peer.Node{Name: "n2", Address: second.peer}
	member := start(t, w, func(c *Config) { c.PeerTLS = newTLS(t, a, a).client; c.Peers = peerAuth("n1", "s", to) })
	if got := fetch(t, "GET", "http://"+member.public+"/status", "", cliente); got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	testwait.Eventually(t, "a stream to the owner", func() bool { return member.peerClient.HasStream(second.peer) })
	outsider := start(t, w, func(c *Config) {
		c.PeerTLS = newTLS(t, a, a).client
		c.Peers = peerAuth("n1", "x", to)
		c.Limits.SendTimeout = 200 * time.Millisecond
	})
	if got := fetch(t, "GET", "http://"+outsider.public+"/status", "", cliente); got.code != 503 {
		t.Errorf("wrong secret: got %d %s, want 503", got.code, got.body)
	}
}

func TestPeersMustKnowTheClusterSecret(t *testing.T) {
	t.Parallel()
	var log syncbuffer.Buffer
	second := startOwner(t, func(c *Config) { c.Peers, c.Log = peerAuth(c.Node, "s"), slog.New(slog.NewTextHandler(&log, nil)) })
	member := start(t, ownedBy(second.peer), func(c *Config) {
		c.Peers = peerAuth(c.Node, "s",
			peer.Node{Name: "n2", Address: second.peer})
	})
	if got := fetch(t, "GET", "http://"+member.public+"/status", "", cliente); got.code != 200 {
		t.Errorf("right secret: got %d %s, want 200", got.code, got.body)
	}
	outsider := start(t, ownedBy(second.peer), func(c *Config) {
		c.Peers = peerAuth(c.Node, "x", peer.Node{Name: "n2", Address: second.peer})
		c.Limits.SendTimeout = 200 * time.Millisecond
	})
	if got := fetch(t, "GET", "http://"+outsider.public+"/status", "", cliente); got.code != 503 {
		t.Errorf("wrong secret: got %d %s, want 503", got.code, got.body)
	}
	// The receiving node records the failure too. Repeat the request, because on a slow machine the client may give up
	// first.
	testwait.Eventually(t, "the rejection to be counted and logged", func() bool {
		_ = fetch(t, "GET", "http://"+outsider.public+"/status", "", cliente)
		metrics := fetch(t, "GET", "http://"+second.public+"/metrics", "").body
		return !strings.Contains(metrics, "session_manager_peers_refused_total 0") && strings.Count(log.String(),
			"rejected an unauthenticated connection") == 1
	})
	if got := fetch(t, "GET", "http://"+second.peer+"/status", "", cliente); got.code != 403 {
		t.Errorf("unauthenticated request to the peer port: got %d %s, want 403", got.code, got.body)
	}
}

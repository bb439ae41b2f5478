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

// proving is the proof of a node that knows the secret which the letter stands for, and those others.
func proving(node, secret string, others ...peer.Other) *peer.Proof {
	p := &peer.Proof{Node: node}
	p.Use(peer.Secrets{Keys: [][]byte{bytes.Repeat([]byte(secret), peer.SecretSize)}})
	p.Know(func() []peer.Other { return others })
	return p
}

// A stranger at the address of a forged record hears nothing of a request, neither a text nor a token.
func TestFaultC5CalleeIsAuthenticatedFirst(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	heard := make(chan []byte, 1)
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
		heard <- append(first[:n], rest...)
	}()
	r := start(t, elsewhere(l.Addr().String()), func(c *Config) {
		c.Peers = proving("n1", "s", peer.Other{Name: "n2", Address: l.Addr().String()})
		c.Limits.Answer = 3 * time.Second
	})
	if got := ask(t, "POST", "http://"+r.public+"/send", body, cliente, "Content-Type: application/json"); got.code != 503 {
		t.Errorf("%d %s", got.code, got.body)
	}
	var text string
	select {
	case said := <-heard:
		text = string(said)
	case <-time.After(testwait.Timeout):
		t.Fatal("nobody has called")
	}
	if strings.Contains(text, "hola") || strings.Contains(text, "POST") {
		t.Errorf("the stranger heard %q", text)
	}
}

// A node that stands still while it is introduced to is no stranger: nothing was sent, and nobody is told to look at secrets.
func TestFaultC6ANodeThatStandsStill(t *testing.T) {
	t.Parallel()
	address, _ := stub(t, silence)
	var log syncbuffer.Buffer
	r := start(t, elsewhere(address), func(c *Config) {
		c.Peers, c.Log = proving("n1", "s", peer.Other{Name: "n2", Address: address}), slog.New(slog.NewTextHandler(&log, nil))
		c.Limits.Answer = 200 * time.Millisecond
	})
	if got := ask(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 503 {
		t.Errorf("%d %s", got.code, got.body)
	}
	if text := log.String(); strings.Contains(text, "secret") {
		t.Error(text)
	}
}

// By TLS too, streams included; and with TLS the secret is still asked for.
func TestFaultC6WithTLS(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	own := newWorld()
	own.session = newFakeSession(account.Snapshot{State: account.Ready})
	own.at[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	two := startSecure(t, own, func(c *Config) { c.Node = "n2"; c.Peers = proving("n2", "s") }, byTLS(sideOf(t, a, a).server))
	w := elsewhere(two.peer)
	to := peer.Other{Name: "n2", Address: two.peer}
	friend := start(t, w, func(c *Config) { c.PeerTLS = sideOf(t, a, a).client; c.Peers = proving("n1", "s", to) })
	if got := ask(t, "GET", "http://"+friend.public+"/status", "", cliente); got.code != 200 {
		t.Errorf("%d %s", got.code, got.body)
	}
	testwait.Eventually(t, "a stream", func() bool { return friend.toNodes.Streams(two.peer) })
	stranger := start(t, w, func(c *Config) {
		c.PeerTLS = sideOf(t, a, a).client
		c.Peers = proving("n1", "x", to)
		c.Limits.Answer = 200 * time.Millisecond
	})
	if got := ask(t, "GET", "http://"+stranger.public+"/status", "", cliente); got.code != 503 {
		t.Errorf("another secret: %d %s", got.code, got.body)
	}
}

func TestPeersProveThemselves(t *testing.T) {
	t.Parallel()
	var log syncbuffer.Buffer
	two := owner(t, func(c *Config) { c.Peers, c.Log = proving(c.Node, "s"), slog.New(slog.NewTextHandler(&log, nil)) })
	friend := start(t, elsewhere(two.peer), func(c *Config) {
		c.Peers = proving(c.Node, "s",
			peer.Other{Name: "n2", Address: two.peer})
	})
	if got := ask(t, "GET", "http://"+friend.public+"/status", "", cliente); got.code != 200 {
		t.Errorf("a node with the secret: %d %s", got.code, got.body)
	}
	stranger := start(t, elsewhere(two.peer), func(c *Config) {
		c.Peers = proving(c.Node, "x", peer.Other{Name: "n2", Address: two.peer})
		c.Limits.Answer = 200 * time.Millisecond
	})
	if got := ask(t, "GET", "http://"+stranger.public+"/status", "", cliente); got.code != 503 {
		t.Errorf("a node with another secret: %d %s", got.code, got.body)
	}
	// The side that was asked says so, too: in the end, as the stranger gives up before it on a slow machine.
	testwait.Eventually(t, "the refusal is counted and logged", func() bool {
		_ = ask(t, "GET", "http://"+stranger.public+"/status", "", cliente)
		metrics := ask(t, "GET", "http://"+two.public+"/metrics", "").body
		return !strings.Contains(metrics, "session_manager_peers_refused_total 0") && strings.Count(log.String(), "the peer port refuses") == 1
	})
	if got := ask(t, "GET", "http://"+two.peer+"/status", "", cliente); got.code != 403 {
		t.Errorf("a stranger at the peer port: %d %s", got.code, got.body)
	}
}

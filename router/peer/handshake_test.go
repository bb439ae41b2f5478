package peer

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
)

func secret(letter string) []byte { return bytes.Repeat([]byte(letter), SecretSize) }

func newAuthenticator(name string, secrets ...string) *Authenticator {
	p := &Authenticator{Node: name, Address: name + ":7001"}
	var keys [][]byte
	for _, s := range secrets {
		keys = append(keys, secret(s))
	}
	p.SetSecrets(Secrets{Keys: keys})
	return p
}

// recordingConn records what is written to a connection.
type recordingConn struct {
	net.Conn
	mu  sync.Mutex // guards out
	out bytes.Buffer
}

func (r *recordingConn) Write(b []byte) (int, error) {
	r.mu.Lock()
	r.out.Write(b)
	r.mu.Unlock()
	return r.Conn.Write(b)
}

// runHandshake runs a handshake and returns the name that the callee authenticated, the bytes that the caller sent, and
// both errors.
func runHandshake(t *testing.T, caller, callee *Authenticator, to Node) (from string, encoded []byte, callerErr, calleeErr error) {
	t.Helper()
	here, there := net.Pipe()
	defer here.Close()
	defer there.Close()
	serverConn := &ServerConn{Conn: there, auth: callee}
	done := make(chan error, 1)
	go func() {
		_, err := io.ReadFull(serverConn, make([]byte, 5))
		if err != nil {
			_ = there.Close()
		}
		done <- err
	}()
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	defer cancel()
	out := &recordingConn{Conn: here}
	if callerErr = caller.Handshake(ctx, out, to); callerErr == nil {
		_, _ = io.WriteString(here, "hello")
	}
	_ = here.SetDeadline(time.Now().Add(testwait.Timeout))
	calleeErr = <-done
	return serverConn.From(), out.out.Bytes(), callerErr, calleeErr
}

// A handshake with the wrong node or secret is rejected, and the caller learns why.
func TestHandshake(t *testing.T) {
	to := Node{Name: "n2", Address: "n2:7001"}
	for name, row := range map[string]struct {
		caller, callee *Authenticator
		to             Node
		wantErr        error
		wantText       string
	}{
		"same secret":              {newAuthenticator("n1", "a"), newAuthenticator("n2", "a"), to, nil, ""},
		"rotation, before":         {newAuthenticator("n1", "a"), newAuthenticator("n2", "a", "b"), to, nil, ""},
		"rotation, between":        {newAuthenticator("n1", "a", "b"), newAuthenticator("n2", "b", "a"), to, nil, ""},
		"rotation, after":          {newAuthenticator("n1", "b"), newAuthenticator("n2", "b", "a"), to, nil, ""},
		"different secret":         {newAuthenticator("n1", "x"), newAuthenticator("n2", "a"), to, ErrRejected, "secrets differ"},
		"a callee without secrets": {newAuthenticator("n1", "a"), newAuthenticator("n2"), to, ErrRejected, "starting"},
		"a caller without secrets": {newAuthenticator("n1"), newAuthenticator("n2", "a"), to, ErrRejected, "secrets differ"},
		"wrong node":               {newAuthenticator("n1", "a"), newAuthenticator("n3", "a"), to, ErrRejected, `node "n3"`},
		"relayed from another address": {newAuthenticator("n1", "a"), newAuthenticator("n2", "a"),
			Node{Name: "n2", Address: "evil:7001"}, ErrRejected, "n2:7001"},
	} {
		t.Run(name, func(t *testing.T) {
			from, _, err, calleeErr := runHandshake(t, row.caller, row.callee, row.to)
			if !errors.Is(err, row.wantErr) || err != nil && !strings.Contains(err.Error(), row.wantText) {
				t.Errorf("caller: got %v, want %v with %q", err, row.wantErr, row.wantText)
			}
			if (row.wantErr == nil) != (from == "n1") || (row.wantErr == nil) != (calleeErr == nil) {
				t.Errorf("callee: authenticated %q, error %v", from, calleeErr)
			}
		})
	}
}

// A recorded handshake can't be replayed, because the callee picks a new nonce.
func TestHandshakeCannotBeReplayed(t *testing.T) {
	to := Node{Name: "n2", Address: "n2:7001"}
	callee := newAuthenticator("n2", "a")
	from, encoded, err, _ := runHandshake(t, newAuthenticator("n1", "a"), callee, to)
	if from != "n1" || err != nil {
		t.Fatal(from, err)
	}
	here, there := net.Pipe()
	defer here.Close()
	defer there.Close()
	serverConn := &ServerConn{Conn: there, auth: callee}
	done := make(chan error, 1)
	go func() {
		_, err := serverConn.Read(make([]byte, 4096))
		done <- err
	}()
	go func() { _, _ = io.Copy(io.Discard, here) }() // discards the callee's replies until the connection closes
	hello := encoded[:bytes.LastIndex(encoded, []byte(magic))]
	for _, part := range [][]byte{hello, encoded[len(hello):]} {
		if _, err := here.Write(part); err != nil {
			t.Fatal(err)
		}
	}
	go func() { _, _ = io.WriteString(here, "GET") }() // a fooled callee would read this; the write ends when the connection closes
	if err := <-done; err == nil || serverConn.From() != "" {
		t.Errorf("replayed handshake: error %v, authenticated %q", err, serverConn.From())
	}
}

// The caller sends nothing after its hello to a callee that can't prove that it knows the secret.
func TestHandshakeRejectsImpostorCallee(t *testing.T) {
	to := Node{Name: "n2", Address: "n2:7001"}
	silent := map[string]bool{"nothing": true} // not an authentication failure: a node that exits does the same
	for name, response := range map[string]func(c net.Conn){
		"wrong MAC": func(c net.Conn) {
			_, _ = writeMessage(c, reply{Nonce: nonce(), Key: Fingerprint(secret("a")), MAC: make([]byte, 32)})
		},
		"different secret": func(c net.Conn) { _, _ = writeMessage(c, reply{Nonce: nonce(), Key: Fingerprint(secret("x"))}) },
		"HTTP":             func(c net.Conn) { _, _ = io.WriteString(c, "HTTP/1.1 400 Bad Request\r\n\r\n") },
		"nothing":          func(c net.Conn) { _ = c.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			here, there := net.Pipe()
			received := make(chan []byte, 1)
			go func() {
				defer there.Close()
				var h hello
				if _, err := readMessage(there, &h); err == nil {
					response(there)
				}
				rest, _ := io.ReadAll(there)
				received <- rest
			}()
			ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
			defer cancel()
			want := map[bool]error{false: ErrPeerAuth, true: ErrHandshakeAborted}[silent[name]]
			if err := newAuthenticator("n1", "a").Handshake(ctx, here, to); !errors.Is(err, want) {
				t.Errorf("got %v, want %v", err, want)
			}
			if rest := <-received; len(rest) > 0 {
				t.Errorf("the impostor received %q", rest)
			}
		})
	}
}

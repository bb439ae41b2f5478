package peer

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"path/filepath"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/node/lib/testwait"
	"session-manager/router/call"
)

// nodeTLS returns a mutual TLS configuration with its own certificate authority.
func nodeTLS(t *testing.T) *tls.Config {
	t.Helper()
	authority := ca.New(t)
	cert, key := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
	authority.Issue(cert, key, time.Hour)
	pair, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair},
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: authority.Pool(), InsecureSkipVerify: true,
	}
}

// The server rejects a client certificate with an alert that arrives after the client's handshake. That is not a lost
// request.
func TestRejectedCertificateCountsAsUnsent(t *testing.T) {
	address, _, stop := startStoppableServer(t, ServerConfig{}, nodeTLS(t))
	defer stop()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	secure, err := startTLS(t.Context(), conn, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})
	if err == nil {
		_, err = secure.Read(make([]byte, 1))
	}
	if err == nil || !isTLSFailure(err) {
		t.Errorf("%v (%T) is not recognized as a TLS failure", err, err)
	}
	if err := classify(err); !errors.Is(err, ErrInsecure) || !errors.Is(err, ErrUnsent) {
		t.Errorf("got %v, want ErrInsecure and ErrUnsent", err)
	}
	if isTLSFailure(io.EOF) || isTLSFailure(&net.OpError{Op: "read", Err: io.EOF}) {
		t.Error("a lost connection counts as a TLS failure")
	}
}

// An address is unreachable from a failed dial until a successful one, and a connection is tracked until it closes.
func TestDialerTracksConnections(t *testing.T) {
	address := startServer(t, ServerConfig{Serve: func(*call.Request) call.Response { return okResponse("") }})
	c := newTestClient(t, ClientConfig{})
	c.dialer.conns.recordDial(address, errors.New("cut off"))
	if c.Unreachable(address, 0) == nil || c.Unreachable(address, time.Hour) != nil {
		t.Error("after a failed dial: want the address unreachable with a limit of 0, but not with a limit of an hour")
	}
	if _, err := c.Do(address, newRequest(testwait.Timeout)); err != nil {
		t.Fatal(err)
	}
	if err := c.Unreachable(address, 0); err != nil {
		t.Errorf("Unreachable after a successful request = %v, want nil", err)
	}
	testwait.Eventually(t, "a stream", func() bool { return c.HasStream(address) })
	c.Disconnect(address)
	testwait.Eventually(t, "the stream to close", func() bool { return !c.HasStream(address) })
	c.dialer.conns.mu.Lock()
	defer c.dialer.conns.mu.Unlock()
	if n := len(c.dialer.conns.open); n != 0 {
		t.Errorf("%d addresses have connections after Disconnect, want 0", n)
	}
}

package peer

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"

	"session-manager/node/lib/platform"
)

// DialTimeout limits connecting to another node. It applies once to TCP, and once to TLS and the handshake together.
// Nodes share a network, on which a second is a thousand round trips.
const DialTimeout = time.Second

// ackTimeout is how long sent data may go unacknowledged before the connection is closed, so that requests in flight
// can be retried. A process that is only paused keeps its connections, because its kernel still acknowledges.
const ackTimeout = 5 * time.Second

// ErrInsecure marks a failure to establish TLS with another node.
var ErrInsecure = errors.New("TLS handshake failed")

// dialer connects to other nodes. TLS and the handshake are part of the dial, so they fail before any byte of a request
// is written.
type dialer struct {
	tls   *tls.Config    // nil means unencrypted
	auth  *Authenticator // nil skips the handshake
	conns connTracker
}

func (d *dialer) dial(address string) (net.Conn, error) { return d.open(address, ackTimeout) }

// open is like dial with a custom timeout for data that the other side doesn't acknowledge or read.
func (d *dialer) open(address string, ackTimeout time.Duration) (net.Conn, error) {
	network := net.Dialer{
		Timeout: DialTimeout,
		Control: func(_, _ string, c syscall.RawConn) error { return platform.SetUserTimeout(c, ackTimeout) },
	}
	conn, err := network.Dial("tcp", address)
	d.conns.recordDial(address, err)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), DialTimeout)
	defer cancel()
	if conn, err = startTLS(ctx, conn, d.tls); err != nil {
		return nil, err
	}
	if d.auth != nil {
		to, err := d.auth.Find(address)
		if err != nil {
			_ = conn.Close()
			return nil, err
		}
		if err := d.auth.Handshake(ctx, conn, to); err != nil {
			return nil, err
		}
	}
	return d.conns.track(conn, address), nil
}

// startTLS runs the client's TLS handshake on conn, unless c is nil. On failure it closes conn and returns ErrInsecure.
func startTLS(ctx context.Context, conn net.Conn, c *tls.Config) (net.Conn, error) {
	if c == nil {
		return conn, nil
	}
	secure := tls.Client(conn, c)
	if err := secure.HandshakeContext(ctx); err != nil {
		_ = conn.Close()
		return nil, fmt.Errorf("%w: %w", ErrInsecure, err)
	}
	return secure, nil
}

// isTLSFailure reports whether err shows that TLS was not established, so that the other node read no request. In TLS
// 1.3, the server rejects a client certificate after the client has finished its handshake, with an alert instead of a
// response. Nodes send no other alerts.
func isTLSFailure(err error) bool {
	var op *net.OpError
	return errors.Is(err, ErrInsecure) || errors.As(err, &op) && op.Op == "remote error"
}

// upgrade requests a path that switches a new connection from HTTP to another protocol. Further data must be read from
// in.
func upgrade(conn net.Conn, in *bufio.Reader, address, path string) error {
	_ = conn.SetDeadline(time.Now().Add(DialTimeout)) // if this fails, so does the next write
	if _, err := io.WriteString(conn, "GET "+path+" HTTP/1.1\r\nHost: "+address+"\r\n\r\n"); err != nil {
		return err
	}
	response, err := http.ReadResponse(in, nil)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		_, err := io.Copy(io.Discard, response.Body)
		return errors.Join(fmt.Errorf("%s returned %d", path, response.StatusCode), err)
	}
	return conn.SetDeadline(time.Time{})
}

// connTracker records outgoing connections by address, so that those to a departed node can be closed. A partitioned
// host or a paused process closes nothing, and requests to it would otherwise wait for their deadlines.
type connTracker struct {
	mu   sync.Mutex // guards the fields below
	open map[string]map[*trackedConn]bool
	down map[string]time.Time // when dialing each unreachable address began to fail
}

type trackedConn struct {
	net.Conn
	tracker *connTracker
	address string
}

// track records a connection until it is closed.
func (p *connTracker) track(c net.Conn, address string) net.Conn {
	tracked := &trackedConn{Conn: c, tracker: p, address: address}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.open == nil {
		p.open = make(map[string]map[*trackedConn]bool)
	}
	if p.open[address] == nil {
		p.open[address] = make(map[*trackedConn]bool)
	}
	p.open[address][tracked] = true
	return tracked
}

// recordDial records the result of a dial.
func (p *connTracker) recordDial(address string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, down := p.down[address]
	switch {
	case err == nil:
		delete(p.down, address)
	case !down:
		if p.down == nil {
			p.down = make(map[string]time.Time)
		}
		p.down[address] = time.Now()
	}
}

func (p *connTracker) unreachable(address string, limit time.Duration) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	since, down := p.down[address]
	if !down || time.Since(since) < limit {
		return nil
	}
	return fmt.Errorf("this node has not reached the owner at %s for %s, and the owner still holds its lease: "+
		"check the network between the two nodes", address, time.Since(since).Round(time.Second))
}

// disconnect closes the connections to the address and returns their number.
func (p *connTracker) disconnect(address string) int {
	p.mu.Lock()
	open := p.open[address]
	delete(p.open, address)
	delete(p.down, address)
	p.mu.Unlock()
	for c := range open {
		_ = c.Conn.Close()
	}
	return len(open)
}

// Close closes the connection and stops tracking it.
func (c *trackedConn) Close() error {
	c.tracker.mu.Lock()
	delete(c.tracker.open[c.address], c)
	if len(c.tracker.open[c.address]) == 0 {
		delete(c.tracker.open, c.address)
	}
	c.tracker.mu.Unlock()
	return c.Conn.Close()
}

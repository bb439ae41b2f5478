package edge

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"session-manager/node/codes"
	"session-manager/node/lib/platform"
	"session-manager/router/call"
)

// afterWrite holds callbacks that run once a response is on the wire. They run on the writing goroutine.
type afterWrite struct {
	raw       syscall.Conn // the TCP connection
	callbacks []func()
}

// onceWritten adds a callback for the next response. It runs only if the write succeeds and the caller hasn't hung up.
func (a *afterWrite) onceWritten(call func()) { a.callbacks = append(a.callbacks, call) }

// writeAndNotify writes b to the connection and runs the callbacks.
func (a *afterWrite) writeAndNotify(to net.Conn, b []byte) (int, error) {
	if len(a.callbacks) == 0 {
		return to.Write(b)
	}
	calls := a.callbacks
	a.callbacks = nil
	connected := !hungUp(a.raw) // check first: a caller may hang up as soon as it has the response
	n, err := to.Write(b)
	if connected && err == nil {
		for _, call := range calls {
			call()
		}
	}
	return n, err
}

// hungUp reports whether the other side has closed the connection, which a write doesn't detect. It works even if data
// such as a TLS close alert is still unread.
func hungUp(c syscall.Conn) (gone bool) {
	raw, err := c.SyscallConn()
	if err != nil {
		return true
	}
	err = raw.Control(func(fd uintptr) {
		fds := []unix.PollFd{{Fd: int32(fd), Events: platform.PollHangUp}}
		_, err := unix.Poll(fds, 0)
		gone = fds[0].Revents != 0 || err != nil && err != unix.EINTR
	})
	return gone || err != nil
}

// setStallTimeout makes the kernel close the connection if the other side reads nothing for limit. A write deadline
// wouldn't detect that, because infrequent writes fit in the kernel's buffer.
func (a *afterWrite) setStallTimeout(limit time.Duration) error {
	raw, err := a.raw.SyscallConn()
	if err != nil {
		return err
	}
	return platform.SetUserTimeout(raw, limit)
}

// plainConn is a caller's connection without TLS.
type plainConn struct {
	net.Conn
	afterWrite
}

// Write implements net.Conn and runs the pending callbacks.
func (c *plainConn) Write(b []byte) (int, error) { return c.writeAndNotify(c.Conn, b) }

// tlsConn is a caller's connection with TLS.
type tlsConn struct {
	*tls.Conn
	afterWrite
}

// Write implements net.Conn and runs the pending callbacks.
func (c *tlsConn) Write(b []byte) (int, error) { return c.writeAndNotify(c.Conn, b) }

// Read implements net.Conn. A caller that sends plain HTTP gets a response that tells it to use HTTPS.
func (c *tlsConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if plain, ok := errors.AsType[tls.RecordHeaderError](err); ok && plain.Conn != nil && isVisibleASCII(plain.RecordHeader[:3]) {
		body := new(call.Request).Reject(codes.BadRequest, "This port requires HTTPS; use https://").Body
		_ = plain.Conn.SetWriteDeadline(time.Now().Add(time.Second)) // if this fails, so does the write
		_, _ = fmt.Fprintf(plain.Conn, "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json; charset=utf-8\r\n"+
			"Connection: close\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	}
	return n, err
}

// listener adds an afterWrite to each connection.
type listener struct {
	net.Listener
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	switch c := c.(type) {
	case syscall.Conn:
		return &plainConn{c.(net.Conn), afterWrite{raw: c}}, nil
	case *tls.Conn:
		if raw, ok := c.NetConn().(syscall.Conn); ok {
			return &tlsConn{c, afterWrite{raw: raw}}, nil
		}
	}
	return c, nil
}

// linger makes closing the connection wait for the caller's remaining data. Otherwise the response to a partly read
// request would be lost.
func linger(c net.Conn) {
	switch c := c.(type) {
	case *plainConn:
		linger(c.Conn)
	case interface{ NetConn() net.Conn }: // TLS
		linger(c.NetConn())
	case interface{ Linger() }:
		c.Linger()
	}
}

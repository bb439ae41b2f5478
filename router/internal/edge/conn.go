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
	"session-manager/router/call"
)

// afterWrite holds callbacks to run once the answer is on the wire. They run on the goroutine that writes.
type afterWrite struct {
	raw   syscall.Conn // the TCP connection
	calls []func()
}

// onceWritten adds a callback for the next answer. It runs if the write succeeds, and the caller hasn't hung up.
func (a *afterWrite) onceWritten(call func()) { a.calls = append(a.calls, call) }

// pass writes b to the connection, and runs the callbacks.
func (a *afterWrite) pass(to net.Conn, b []byte) (int, error) {
	if len(a.calls) == 0 {
		return to.Write(b)
	}
	calls := a.calls
	a.calls = nil
	there := !hungUp(a.raw) // before the write: a caller that has its answer may hang up at once
	n, err := to.Write(b)
	if there && err == nil {
		for _, call := range calls {
			call()
		}
	}
	return n, err
}

// hungUp reports whether the other side has closed the connection, which a write doesn't notice. Bytes that it sent before, as TLS does at
// the end, may still be unread.
func hungUp(c syscall.Conn) (gone bool) {
	raw, err := c.SyscallConn()
	if err != nil {
		return true
	}
	err = raw.Control(func(fd uintptr) {
		about := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLRDHUP}}
		_, err := unix.Poll(about, 0)
		gone = about[0].Revents != 0 || err != nil && err != unix.EINTR
	})
	return gone || err != nil
}

// endStalled has the kernel end the connection if the other side takes nothing for limit. Writes that are rare fit the kernel's buffer, so
// none of them would notice.
func (a *afterWrite) endStalled(limit time.Duration) error {
	raw, err := a.raw.SyscallConn()
	if err != nil {
		return err
	}
	var failed error
	err = raw.Control(func(fd uintptr) {
		failed = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(limit.Milliseconds()))
	})
	return errors.Join(err, failed)
}

// plain is a caller's connection without TLS.
type plain struct {
	net.Conn
	afterWrite
}

// Write writes b.
func (c *plain) Write(b []byte) (int, error) { return c.pass(c.Conn, b) }

// encrypted is a caller's connection with TLS.
type encrypted struct {
	*tls.Conn
	afterWrite
}

// Write writes b.
func (c *encrypted) Write(b []byte) (int, error) { return c.pass(c.Conn, b) }

// Read reads into b. A caller who speaks HTTP without TLS gets an answer that says so.
func (c *encrypted) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if plain, ok := errors.AsType[tls.RecordHeaderError](err); ok && plain.Conn != nil && visible(plain.RecordHeader[:3]) {
		body := new(call.Call).Refuse(codes.BadRequest, "This port speaks HTTPS: call it by https://").Body
		_ = plain.Conn.SetWriteDeadline(time.Now().Add(time.Second)) // where it fails, so does the write
		_, _ = fmt.Fprintf(plain.Conn, "HTTP/1.1 400 Bad Request\r\nContent-Type: application/json; charset=utf-8\r\n"+
			"Connection: close\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
	}
	return n, err
}

// listener accepts connections with an afterWrite.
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
		return &plain{c.(net.Conn), afterWrite{raw: c}}, nil
	case *tls.Conn:
		if raw, ok := c.NetConn().(syscall.Conn); ok {
			return &encrypted{c, afterWrite{raw: raw}}, nil
		}
	}
	return c, nil
}

// linger has a close of the connection wait for what the caller still sends. Otherwise an answer to half a request would be lost.
func linger(c net.Conn) {
	switch c := c.(type) {
	case *plain:
		linger(c.Conn)
	case interface{ NetConn() net.Conn }: // of TLS
		linger(c.NetConn())
	case interface{ Linger() }:
		c.Linger()
	}
}

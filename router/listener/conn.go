package listener

import (
	"io"
	"math"
	"net"
	"net/netip"
	"sync/atomic"
	"time"
)

// Conn is a connection that counts against the limits of its Listener.
type Conn struct {
	*net.TCPConn
	listener *Listener
	source   netip.Addr
	admitted bool          // counts for its source; guarded by the listener's mu
	since    atomic.Uint32 // round in which it started to wait for the peer; 0: not waiting; or evicted
	hasRead  atomic.Bool   // the peer has sent something
	pinned   atomic.Bool   // taken over from the server; never evicted
	lingers  atomic.Bool
}

// evicted is the value of Conn.since after the connection was closed to make room.
const evicted = math.MaxUint32

const (
	lingerTime    = 2 * time.Second
	lingerBytes   = 4 << 20
	rejectTimeout = 10 * time.Millisecond
)

func sourceOf(c *net.TCPConn) netip.Addr {
	if a, ok := c.RemoteAddr().(*net.TCPAddr); ok {
		return a.AddrPort().Addr().Unmap().WithZone("")
	}
	return netip.Addr{}
}

// now returns the current round, which is never 0.
func (l *Listener) now() uint32 { return l.round.Load() + 1 }

// endWait marks the connection as busy. It returns false if the connection was evicted before data came.
func (c *Conn) endWait() bool {
	if !c.hasRead.Load() {
		c.hasRead.Store(true)
	}
	return c.since.Swap(0) != evicted
}

// Read implements net.Conn. It fails on an evicted connection even if data has come, because a response couldn't be delivered.
func (c *Conn) Read(b []byte) (int, error) {
	c.since.Store(c.listener.now())
	n, err := c.TCPConn.Read(b)
	if !c.endWait() {
		return 0, net.ErrClosed
	}
	return n, err
}

// SetDeadline sets both deadlines. Only code that takes over a connection calls it, so it also protects the connection from
// eviction.
func (c *Conn) SetDeadline(t time.Time) error {
	c.pinned.Store(true)
	return c.TCPConn.SetDeadline(t)
}

// Linger makes Close wait for the rest of the request. Call it when responding before the whole request has arrived: otherwise the
// kernel would discard the response.
func (c *Conn) Linger() { c.lingers.Store(true) }

// Close closes the connection and makes room for another.
func (c *Conn) Close() error {
	if c.lingers.Swap(false) && c.TCPConn.CloseWrite() == nil {
		_ = c.TCPConn.SetReadDeadline(time.Now().Add(lingerTime)) // if this fails, so do the calls below
		_, _ = io.CopyN(io.Discard, c.TCPConn, lingerBytes)
	}
	err := c.TCPConn.Close()
	c.listener.release(c)
	return err
}

// evictIfQuiet closes the connection if it has been waiting for the peer since the given round, and reports whether it did. A
// connection that has received data since then stays open.
func (c *Conn) evictIfQuiet(since uint32) bool {
	if !c.since.CompareAndSwap(since, evicted) {
		return false
	}
	c.closeNow()
	return true
}

// closeNow closes the connection without lingering.
func (c *Conn) closeNow() {
	_ = c.TCPConn.Close()
	c.listener.release(c)
}

// rejectNow rejects a connection that was just accepted, without waiting. The kernel may discard the response if the
// caller has already sent data.
func (c *Conn) rejectNow() {
	if !c.listener.limits.TLS {
		_, _ = io.WriteString(c.TCPConn, tooBusy) // doesn't block: the send buffer of a new connection is empty
	}
	_ = c.TCPConn.Close()
}

// reject closes the connection with a 503 response, unless the port uses TLS. It first reads what the caller has sent,
// because unread data would make the kernel discard the response.
func (c *Conn) reject() {
	if !c.listener.limits.TLS {
		_ = c.TCPConn.SetDeadline(time.Now().Add(rejectTimeout)) // if this fails, so do the calls below
		_, _ = c.TCPConn.Read(make([]byte, 16<<10))
		_, _ = io.WriteString(c.TCPConn, tooBusy)
	}
	c.closeNow()
}

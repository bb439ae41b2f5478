package certificate

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"sync/atomic"
)

// handshake is the first byte of a TLS connection.
const handshake = 22

// Optional returns a listener that accepts connections with TLS and without: the first byte from the client decides.
func Optional(l net.Listener, config *tls.Config) net.Listener { return optionalListener{l, config} }

type optionalListener struct {
	net.Listener
	config *tls.Config
}

func (l optionalListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &optional{Conn: c, config: l.config}, nil
}

// optional is a connection that may turn out to use TLS. The client speaks first: nothing is written before the first Read.
type optional struct {
	net.Conn
	config *tls.Config
	plain  io.Reader // of a connection without TLS; used only by Read
	secure atomic.Pointer[tls.Conn]
}

// replayed is a connection whose first byte has been read.
type replayed struct {
	net.Conn
	io.Reader
}

func (r replayed) Read(b []byte) (int, error) { return r.Reader.Read(b) }

// Read implements net.Conn.
func (c *optional) Read(b []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Read(b)
	}
	if c.plain == nil {
		first := make([]byte, 1)
		if _, err := io.ReadFull(c.Conn, first); err != nil {
			return 0, err
		}
		all := io.MultiReader(bytes.NewReader(first), c.Conn)
		if first[0] == handshake {
			c.secure.Store(tls.Server(replayed{c.Conn, all}, c.config))
			return c.Read(b)
		}
		c.plain = all
	}
	return c.plain.Read(b)
}

// Write implements net.Conn.
func (c *optional) Write(b []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Write(b)
	}
	return c.Conn.Write(b)
}

// Close implements net.Conn.
func (c *optional) Close() error {
	if secure := c.secure.Load(); secure != nil {
		return secure.Close()
	}
	return c.Conn.Close()
}

// ConnectionState returns the zero value for a connection without TLS.
func (c *optional) ConnectionState() (s tls.ConnectionState) {
	if secure := c.secure.Load(); secure != nil {
		s = secure.ConnectionState()
	}
	return s
}

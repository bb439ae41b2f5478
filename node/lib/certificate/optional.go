package certificate

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"sync/atomic"
)

// recordTypeHandshake is the first byte of a TLS connection.
const recordTypeHandshake = 22

// Optional returns a listener that accepts both TLS and unencrypted connections. It tells them apart by the client's
// first byte.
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
	return &optionalConn{Conn: c, config: l.config}, nil
}

// optionalConn is a connection that may turn out to use TLS. The client must send first: nothing may be written before
// the first Read.
type optionalConn struct {
	net.Conn
	config *tls.Config
	plain  io.Reader // set for an unencrypted connection; used only by Read
	secure atomic.Pointer[tls.Conn]
}

// replayConn is a connection that replays the first byte, which has already been read.
type replayConn struct {
	net.Conn
	io.Reader
}

func (r replayConn) Read(b []byte) (int, error) { return r.Reader.Read(b) }

// Read implements net.Conn.
func (c *optionalConn) Read(b []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Read(b)
	}
	if c.plain == nil {
		first := make([]byte, 1)
		if _, err := io.ReadFull(c.Conn, first); err != nil {
			return 0, err
		}
		all := io.MultiReader(bytes.NewReader(first), c.Conn)
		if first[0] == recordTypeHandshake {
			c.secure.Store(tls.Server(replayConn{c.Conn, all}, c.config))
			return c.Read(b)
		}
		c.plain = all
	}
	return c.plain.Read(b)
}

// Write implements net.Conn.
func (c *optionalConn) Write(b []byte) (int, error) {
	if secure := c.secure.Load(); secure != nil {
		return secure.Write(b)
	}
	return c.Conn.Write(b)
}

// Close implements net.Conn.
func (c *optionalConn) Close() error {
	if secure := c.secure.Load(); secure != nil {
		return secure.Close()
	}
	return c.Conn.Close()
}

// ConnectionState returns the zero value for a connection without TLS.
func (c *optionalConn) ConnectionState() (s tls.ConnectionState) {
	if secure := c.secure.Load(); secure != nil {
		s = secure.ConnectionState()
	}
	return s
}

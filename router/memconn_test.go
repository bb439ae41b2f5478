package router

import (
	"io"
	"net"
	"time"
)

// repeated is a caller's connection in memory, over which one request comes again and again.
type repeated struct {
	net.Conn // nil: nobody asks for more
	request  []byte
	left     int // requests
}

func (c *repeated) Read(b []byte) (int, error) {
	if c.left == 0 {
		return 0, io.EOF
	}
	c.left--
	return copy(b, c.request), nil
}

func (c *repeated) Write(b []byte) (int, error)      { return len(b), nil }
func (c *repeated) Close() error                     { return nil }
func (c *repeated) SetReadDeadline(time.Time) error  { return nil }
func (c *repeated) SetWriteDeadline(time.Time) error { return nil }
func (c *repeated) SetDeadline(time.Time) error      { return nil }
func (c *repeated) RemoteAddr() net.Addr             { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }
func (c *repeated) LocalAddr() net.Addr              { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 2} }

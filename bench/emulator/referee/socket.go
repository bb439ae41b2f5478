package referee

import (
	"context"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"syscall"
	"time"
)

// Listener wraps connections so that they can report whether the peer is still connected. When a device logs in again,
// its old socket may still be registered although the peer's close has reached the kernel. Only a socket that is really
// open at that moment counts as an overlap.
type Listener struct{ net.Listener }

// Accept returns the next connection as a *Socket.
func (l Listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &Socket{Conn: c}, nil
}

// Socket is a connection that can report whether its peer is still connected.
type Socket struct {
	net.Conn
	reading atomic.Bool // a Read is in progress, so all earlier data was processed
}

func (c *Socket) Read(b []byte) (int, error) {
	c.reading.Store(true)
	n, err := c.Conn.Read(b)
	c.reading.Store(false)
	return n, err
}

type peekState int

const (
	peekOpen    peekState = iota // no data is pending, and the peer is connected
	peekPending                  // data is pending, possibly a close frame
	peekClosed                   // the peer has closed
)

func (c *Socket) peek() peekState {
	sc, ok := c.Conn.(syscall.Conn)
	if !ok {
		return peekOpen
	}
	raw, err := sc.SyscallConn()
	if err != nil {
		return peekClosed
	}
	state := peekClosed
	err = raw.Control(func(fd uintptr) {
		var one [1]byte
		n, _, err := syscall.Recvfrom(int(fd), one[:], syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
		switch {
		case errors.Is(err, syscall.EAGAIN):
			state = peekOpen
		case err == nil && n > 0:
			state = peekPending
		}
	})
	if err != nil {
		return peekClosed
	}
	return state
}

// Open reports whether the peer is still connected. Pending data may include a close frame, so Open gives the reader
// time to process it. ended reports whether the reader has stopped.
func (c *Socket) Open(ended func() bool) bool {
	const maxAttempts = 500 // count attempts instead of time, since a busy machine may stall the reader or the whole process
	for range maxAttempts {
		if ended() {
			return false
		}
		if c.reading.Load() {
			switch c.peek() {
			case peekClosed:
				return false
			case peekOpen:
				return true
			}
		}
		time.Sleep(time.Millisecond)
	}
	return !ended()
}

type socketKey struct{}

// ConnContext stores a connection in its context for SocketOf. Use it as http.Server.ConnContext.
func ConnContext(ctx context.Context, c net.Conn) context.Context {
	return context.WithValue(ctx, socketKey{}, c)
}

// SocketOf returns the Socket on which a request arrived, or nil.
func SocketOf(r *http.Request) *Socket {
	c, _ := r.Context().Value(socketKey{}).(*Socket)
	return c
}

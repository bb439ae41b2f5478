package peer

import (
	"context"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

// connKey is the context key for a request's connection.
type connKey struct{}

// lingerTime is how long a caller may keep sending after the response. Closing immediately would reset the connection,
// and the caller would lose the response.
const lingerTime = 5 * time.Second

// newExchangeServer returns a server that needs no shutdown. If a handler returns without reading the whole request,
// net/http flushes the response before closing the connection, but only if the request still has its original Body and
// no "Connection: close".
func newExchangeServer(c ServerConfig) *http.Server {
	return &http.Server{
		ReadHeaderTimeout: c.StallTimeout,
		ErrorLog:          log.New(io.Discard, "", 0), // per-connection errors are noise
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			control := http.NewResponseController(w)
			_ = control.EnableFullDuplex() // lets the response start before the request ends; cannot fail for HTTP/1.1
			conn, handled := r.Context().Value(connKey{}).(*singleConn), r.WithContext(r.Context())
			if r.Body != http.NoBody {
				handled.Body = newIncomingBody(r.Body, c.StallTimeout, func() { _ = conn.Close() }, func() {})
			}
			c.Exchange.ServeHTTP(w, handled)
			_ = control.SetReadDeadline(time.Now().Add(c.StallTimeout)) // limits draining the unread part of the body
			conn.responded.Store(true)
		}),
	}
}

// serveExchange serves HTTP on one connection until it closes.
func (s *Server) serveExchange(c net.Conn) {
	l := &singleConn{Conn: &timeoutConn{c, s.cfg.StallTimeout}, closed: make(chan struct{})}
	_ = s.exchange.Serve(l) // always fails with the listener's EOF
	_ = l.Close()
	_ = c.SetDeadline(time.Now().Add(lingerTime)) // if this fails, so does the read
	_, _ = io.Copy(io.Discard, c)                 // until the caller disconnects
	_ = c.Close()
}

// singleConn is both a connection and a listener that accepts only that connection.
type singleConn struct {
	net.Conn
	accepted  bool
	responded atomic.Bool // the handler has returned
	once      sync.Once
	closed    chan struct{}
}

// Accept returns the connection the first time. Later calls wait for Close and return io.EOF.
func (s *singleConn) Accept() (net.Conn, error) {
	if !s.accepted {
		s.accepted = true
		return s, nil
	}
	<-s.closed
	return nil, io.EOF
}

// Addr returns the connection's local address.
func (s *singleConn) Addr() net.Addr { return s.LocalAddr() }

// Close closes the listener. It also closes the connection, unless the caller may still need to read a response;
// serveExchange closes it in that case.
func (s *singleConn) Close() error {
	err := net.ErrClosed
	s.once.Do(func() {
		if s.responded.Load() {
			err = s.SetReadDeadline(time.Unix(1, 0))
		} else {
			err = s.Conn.Close()
		}
		close(s.closed)
	})
	return err
}

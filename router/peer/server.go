package peer

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"sync"
	"time"

	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// streamPath upgrades a connection to a stream.
const streamPath = "/calls"

// ServerConfig configures a Server.
type ServerConfig struct {
	Auth        *Authenticator // nil accepts every caller
	Incarnation string         // identifies this process
	Actions     *call.Table
	// Serve handles a request from a stream. It is called concurrently, and the request body is valid only until it
	// returns.
	Serve    func(req *call.Request) call.Response
	OnReport func(c ownership.Cliente, key string) // receives Client.Report; must not block
	// Exchange handles the HTTP requests of Client.Exchange. A request's context is canceled when the other
	// node disconnects.
	Exchange     http.Handler
	OnRejected   func()        // optional; called for each unauthenticated request
	StallTimeout time.Duration // see ClientConfig
	ReadTimeout  time.Duration // for reading an HTTP request, and for writing its response; 0 means a minute
	IdleTimeout  time.Duration // for idle connections; 0 means none
	MaxHeader    int           // maximum size of request headers; 0 means net/http's default
}

// Server serves the peer port.
type Server struct {
	cfg       ServerConfig
	port      *http.Server
	alive     connSet
	streams   connSet
	exchanges connSet
	exchange  *http.Server
	received  sync.Pool // of *incoming

	contacted    chan struct{}
	firstContact sync.Once
}

// NewServer returns a server for the given configuration.
func NewServer(c ServerConfig) *Server {
	c.StallTimeout, c.ReadTimeout = cmp.Or(c.StallTimeout, defaultStallTimeout), cmp.Or(c.ReadTimeout, time.Minute)
	s := &Server{cfg: c, exchange: newExchangeServer(c), received: sync.Pool{New: func() any { return new(incoming) }}}
	s.contacted = make(chan struct{})
	s.port = &http.Server{
		Handler: s, ReadTimeout: c.ReadTimeout, WriteTimeout: max(c.ReadTimeout, time.Minute), IdleTimeout: c.IdleTimeout,
		MaxHeaderBytes: c.MaxHeader,
		ErrorLog:       log.New(io.Discard, "", 0), // per-connection errors are noise
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
	}
	return s
}

// Serve accepts connections until Shutdown, and then returns http.ErrServerClosed.
func (s *Server) Serve(l net.Listener) error { return s.port.Serve(l) }

// Shutdown closes the listener and waits for plain HTTP requests, or until ctx is done. Streams and exchanges continue
// until Drain.
func (s *Server) Shutdown(ctx context.Context) error { return s.port.Shutdown(ctx) }

// Contacted returns a channel that is closed when another node has opened a keep-alive connection.
func (s *Server) Contacted() <-chan struct{} { return s.contacted }

// ServeHTTP handles an upgrade or a report from another node.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer func() { // the response is flushed after this returns; a hijacked connection is already closed
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(s.cfg.ReadTimeout))
	}()
	if serverConn, ok := r.Context().Value(connKey{}).(*ServerConn); s.cfg.Auth != nil && (!ok || serverConn.From() == "") {
		if s.cfg.OnRejected != nil {
			s.cfg.OnRejected()
		}
		resp := new(call.Request).Reject(codes.Forbidden, "Not a node of this cluster")
		_ = resp.WriteTo(w) // best effort
		return
	}
	if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
		// net/http keeps a read pending while a request is served, which would make the connection look idle (see
		// listener.Conn).
		_ = conn.SetDeadline(time.Time{})
		_ = conn.SetReadDeadline(time.Now().Add(s.cfg.ReadTimeout)) // for the body; if either call fails, so does the response
	}
	switch r.URL.Path {
	case alivePath:
		s.firstContact.Do(func() { close(s.contacted) })
		w.Header().Set(HeaderIncarnation, s.cfg.Incarnation)
		s.hijack(w, &s.alive, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	case streamPath:
		s.hijack(w, &s.streams, s.serveFrames)
	case reportPath:
		if c, err := ownership.ParseCliente(r.Header.Get(headerCliente)); err == nil {
			s.cfg.OnReport(c, r.Header.Get(headerKey))
		}
		w.WriteHeader(http.StatusNoContent)
	case exchangePath:
		s.hijack(w, &s.exchanges, s.serveExchange)
	default:
		http.NotFound(w, r)
	}
}

// hijack responds with 200, adds the connection to in, and passes it to serve.
func (s *Server) hijack(w http.ResponseWriter, in *connSet, serve func(net.Conn)) {
	c, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // only HTTP/1.x can be hijacked, and nodes use nothing else
	}
	defer c.Close()
	response := http.Response{StatusCode: http.StatusOK, ProtoMajor: 1, ProtoMinor: 1, Header: w.Header(), ContentLength: 0}
	if buffered.Reader.Buffered() > 0 || !in.add(c) { // a node sends nothing until it has the response
		return
	}
	defer in.remove(c)
	if response.Write(c) == nil {
		serve(c)
	}
}

// Drain stops accepting stream requests and exchanges, and waits for those in flight or until ctx is done.
func (s *Server) Drain(ctx context.Context) error {
	s.streams.close()
	s.exchanges.stopAccepting()
	return errors.Join(s.streams.wait(ctx), s.exchanges.wait(ctx))
}

// Close aborts the remaining exchanges and closes the keep-alive connections. Other nodes then consider this process
// dead, so Close must be the last step of a shutdown.
func (s *Server) Close() {
	_ = s.exchange.Close() // the connections may be closed already
	_ = s.port.Close()
	s.alive.close()
}

// incoming is a request read from a stream. Values are pooled to reuse their buffers.
type incoming struct {
	wireRequest
	frame  []byte // payload
	number uint32
}

// serveFrames serves requests until the connection closes or connSet.close is called. Requests in flight still get
// their responses.
func (s *Server) serveFrames(c net.Conn) {
	out := newBatcher(c)
	var writing, serving sync.WaitGroup
	writing.Go(func() {
		if out.run() != nil {
			_ = c.SetReadDeadline(time.Unix(1, 0)) // responses can't be written, so stop reading
		}
	})
	in := bufio.NewReaderSize(c, streamBuffer)
	for slots := make(chan struct{}, maxInFlight); ; {
		q, err := s.read(in)
		if err != nil {
			break
		}
		if q.wireRequest.number == reportNumber {
			s.cfg.OnReport(q.Cliente, q.Key)
			s.received.Put(q)
			continue
		}
		slots <- struct{}{}
		serving.Go(func() {
			q.Action, q.Deadline = s.cfg.Actions.ByNumber(q.wireRequest.number), time.Now().Add(q.left)
			resp := call.Response{Status: http.StatusNotFound} // no Owner header: this release doesn't know the action
			if q.Action != nil {
				resp = s.cfg.Serve(&q.Request)
			}
			out.add(len(slots) == 1, func(b []byte) []byte { return appendResponse(b, q.number, &resp) }) // on failure the response is dropped
			s.received.Put(q)
			<-slots
		})
	}
	serving.Wait()
	out.close()
	writing.Wait()
}

// read reads the next request.
func (s *Server) read(in *bufio.Reader) (*incoming, error) {
	number, length, err := readHeader(in, requestHeaderSize+2*maxShortField+maxArgsSize+maxBufferSize)
	if err != nil {
		return nil, err
	}
	q := s.received.Get().(*incoming)
	if cap(q.frame) > maxBufferSize {
		q.frame = nil
	}
	q.number = number
	if q.frame, err = readPayload(in, length, q.frame); err != nil {
		return nil, err
	}
	q.wireRequest, err = parseRequest(q.frame)
	return q, err
}

// connSet tracks hijacked connections, which the HTTP server no longer manages.
type connSet struct {
	open sync.WaitGroup

	mu     sync.Mutex // guards the fields below
	conns  map[net.Conn]bool
	closed bool
}

func (h *connSet) add(c net.Conn) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.closed {
		return false
	}
	if h.conns == nil {
		h.conns = make(map[net.Conn]bool)
	}
	h.conns[c] = true
	h.open.Add(1)
	return true
}

func (h *connSet) remove(c net.Conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.conns, c)
	h.open.Done()
}

// close interrupts reads on all connections. Pending responses are still written.
func (h *connSet) close() {
	h.stopAccepting()
	h.mu.Lock()
	defer h.mu.Unlock()
	for c := range h.conns {
		_ = c.SetReadDeadline(time.Unix(1, 0))
	}
}

// stopAccepting makes further calls to add fail.
func (h *connSet) stopAccepting() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
}

// wait blocks until all connections are removed or ctx is done.
func (h *connSet) wait(ctx context.Context) error {
	ended := make(chan struct{})
	go func() { // exits with the last connection
		defer close(ended)
		h.open.Wait()
	}()
	select {
	case <-ended:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Listen wraps l so that the first Read on each connection runs the handshake. If a caller fails to authenticate,
// onFailure is called with the reason, unless it is nil.
func Listen(l net.Listener, p *Authenticator, onFailure func(error)) net.Listener {
	return listener{l, p, onFailure}
}

type listener struct {
	net.Listener
	auth      *Authenticator
	onFailure func(error)
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &ServerConn{Conn: c, auth: l.auth, onFailure: l.onFailure}, nil
}

// ServerConn is an accepted connection that runs the handshake on its first Read. Reads must not be concurrent.
type ServerConn struct {
	net.Conn
	auth      *Authenticator
	onFailure func(error)
	started   bool
	from      string
}

// From returns the name of the authenticated node, or "" if there is none.
func (m *ServerConn) From() string { return m.from }

// Read reads the data that follows the handshake.
func (m *ServerConn) Read(b []byte) (int, error) {
	if m.started {
		return m.Conn.Read(b)
	}
	m.started = true
	n, err := m.Conn.Read(b)
	if n == 0 || b[0] != magic[0] {
		return n, err // no handshake; Server rejects the request
	}
	first := bytes.NewReader(bytes.Clone(b[:n]))
	if m.from, err = m.auth.acceptHandshake(m.Conn, io.MultiReader(first, m.Conn)); err != nil {
		if m.onFailure != nil && errors.Is(err, ErrPeerAuth) {
			m.onFailure(err)
		}
		return 0, err
	}
	if first.Len() > 0 {
		m.from = ""
		return 0, errors.New("received data before the handshake finished")
	}
	return m.Conn.Read(b)
}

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

// streamPath is where another node opens a stream.
const streamPath = "/calls"

// ServerConfig is what a Server is made of.
type ServerConfig struct {
	Proof       *Proof // nil: everybody is taken for a node
	Incarnation string // of this process
	Actions     *call.Table
	// Serve answers a call that came by a stream. The call's body is valid until it returns. It is called by many goroutines at once.
	Serve    func(q *call.Call) call.Answer
	Reported func(c ownership.Cliente, key string) // another node has called Client.Report; it must not wait
	// Exchange serves requests by HTTP, of Client.Exchange among others. Their context ends when the other node leaves. nil: this node
	// says that it serves none.
	Exchange http.Handler
	Refused  func()        // a request came from what is no node of this cluster; nil: nobody wants to know
	Stalled  time.Duration // as in ClientConfig
	Read     time.Duration // for a whole request by HTTP to arrive, and for its answer to be taken; 0: a minute
	Idle     time.Duration // after which a silent connection is closed; 0: never
	Head     int           // bytes of a request's head; 0: net/http's limit
}

// Server is the peer port: it serves what other nodes ask.
type Server struct {
	cfg       ServerConfig
	port      *http.Server
	alive     held
	streams   held
	exchanges held
	exchange  *http.Server
	received  sync.Pool // of *received
}

// NewServer returns a server without connections.
func NewServer(c ServerConfig) *Server {
	c.Stalled, c.Read = cmp.Or(c.Stalled, mostStalled), cmp.Or(c.Read, time.Minute)
	s := &Server{cfg: c, exchange: newExchangeServer(c), received: sync.Pool{New: func() any { return new(received) }}}
	s.port = &http.Server{
		Handler: s, ReadTimeout: c.Read, WriteTimeout: max(c.Read, time.Minute), IdleTimeout: c.Idle, MaxHeaderBytes: c.Head,
		ErrorLog: log.New(io.Discard, "", 0), // its lines are about single connections
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
	}
	return s
}

// Serve serves the connections of a listener until Shutdown, and then returns http.ErrServerClosed.
func (s *Server) Serve(l net.Listener) error { return s.port.Serve(l) }

// Shutdown closes the port, and returns when its requests have ended, or with ctx. Streams and exchanges go on until Drain.
func (s *Server) Shutdown(ctx context.Context) error { return s.port.Shutdown(ctx) }

// ServeHTTP serves a request of another node: for its connection, or by HTTP.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer func() { // the answer is written once this returns; a connection that was taken over has no such deadline
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(s.cfg.Read))
	}()
	if met, ok := r.Context().Value(connKey{}).(*Met); s.cfg.Proof != nil && (!ok || met.From() == "") {
		if s.cfg.Refused != nil {
			s.cfg.Refused()
		}
		a := new(call.Call).Refuse(codes.Forbidden, "Not a node of this cluster")
		_ = a.WriteTo(w) // it is a stranger's
		return
	}
	if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
		// net/http reads on while a request is served, so that the port would take the connection for an idle one (entrance.Conn).
		_ = conn.SetDeadline(time.Time{})
		_ = conn.SetReadDeadline(time.Now().Add(s.cfg.Read)) // of the request; where either fails, so does the answer
	}
	switch r.URL.Path {
	case alivePath:
		w.Header().Set(HeaderIncarnation, s.cfg.Incarnation)
		s.takeOver(w, &s.alive, func(c net.Conn) { _, _ = io.Copy(io.Discard, c) })
	case streamPath:
		s.takeOver(w, &s.streams, s.serveFrames)
	case reportPath:
		if c, err := ownership.ParseCliente(r.Header.Get(headerCliente)); err == nil {
			s.cfg.Reported(c, r.Header.Get(headerKey))
		}
		w.WriteHeader(http.StatusNoContent)
	case exchangePath:
		if s.cfg.Exchange != nil {
			s.takeOver(w, &s.exchanges, s.serveExchange)
			return
		}
		fallthrough
	default: // nodes of 03a8744c send long calls as plain requests, without opening an exchange
		if s.cfg.Exchange == nil {
			http.NotFound(w, r)
			return
		}
		s.cfg.Exchange.ServeHTTP(w, r)
	}
}

// takeOver answers 200, and has the connection served by something else than HTTP, as one of in.
func (s *Server) takeOver(w http.ResponseWriter, in *held, serve func(net.Conn)) {
	c, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return // HTTP/1.0, which no node speaks
	}
	defer c.Close()
	answer := http.Response{StatusCode: http.StatusOK, ProtoMajor: 1, ProtoMinor: 1, Header: w.Header(), ContentLength: 0}
	if buffered.Reader.Buffered() > 0 || !in.add(c) { // a node waits for the answer before it says more
		return
	}
	defer in.remove(c)
	if answer.Write(c) == nil {
		serve(c)
	}
}

// Drain takes no further calls by streams and no further exchanges, and returns when those under way have ended,
// or with ctx.
func (s *Server) Drain(ctx context.Context) error {
	s.streams.close()
	s.exchanges.refuse()
	return errors.Join(s.streams.wait(ctx), s.exchanges.wait(ctx))
}

// Close ends the exchanges that are still under way, and the connections by which other nodes know that this process
// lives: it is the last thing that a node does which drains.
func (s *Server) Close() {
	_ = s.exchange.Close() // of connections that may have ended
	_ = s.port.Close()
	s.alive.close()
}

// received is a call that came by a stream. They are pooled for the space of their frames.
type received struct {
	asked
	frame  []byte // without its head
	number uint32
}

// serveFrames serves calls until the connection ends, or until held.close; calls under way are still answered.
func (s *Server) serveFrames(c net.Conn) {
	out := newBatcher(c)
	var writing, serving sync.WaitGroup
	writing.Go(func() {
		if out.run() != nil {
			_ = c.SetReadDeadline(time.Unix(1, 0)) // nobody hears the answers
		}
	})
	in := bufio.NewReaderSize(c, streamBuffer)
	for slots := make(chan struct{}, mostCalls); ; {
		q, err := s.read(in)
		if err != nil {
			break
		}
		if q.asked.number == report {
			s.cfg.Reported(q.Cliente, q.Key)
			s.received.Put(q)
			continue
		}
		slots <- struct{}{}
		serving.Go(func() {
			q.Action, q.Deadline = s.cfg.Actions.Numbered(q.asked.number), time.Now().Add(q.left)
			a := call.Answer{Status: http.StatusNotFound} // without an owner: this release doesn't know the action
			if q.Action != nil {
				a = s.cfg.Serve(&q.Call)
			}
			out.add(len(slots) == 1, func(b []byte) []byte { return appendAnswer(b, q.number, &a) }) // false: nobody hears it
			s.received.Put(q)
			<-slots
		})
	}
	serving.Wait()
	out.close()
	writing.Wait()
}

// read reads the next call.
func (s *Server) read(in *bufio.Reader) (*received, error) {
	number, length, err := readHead(in, callHead+2*mostShort+mostArgs+mostSpare)
	if err != nil {
		return nil, err
	}
	q := s.received.Get().(*received)
	if cap(q.frame) > mostSpare {
		q.frame = nil
	}
	q.number = number
	if q.frame, err = readRest(in, length, q.frame); err != nil {
		return nil, err
	}
	q.asked, err = parseCall(q.frame)
	return q, err
}

// held are connections that other nodes keep open to this one, and that are no part of the HTTP server any more.
type held struct {
	open sync.WaitGroup

	mu     sync.Mutex // guards what follows
	conns  map[net.Conn]bool
	closed bool
}

func (h *held) add(c net.Conn) bool {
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

func (h *held) remove(c net.Conn) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.conns, c)
	h.open.Done()
}

// close has nothing more read from any of them. What is being answered still is.
func (h *held) close() {
	h.refuse()
	h.mu.Lock()
	defer h.mu.Unlock()
	for c := range h.conns {
		_ = c.SetReadDeadline(time.Unix(1, 0))
	}
}

// refuse has add take no further ones.
func (h *held) refuse() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
}

// wait returns when all of them have ended, or with ctx.
func (h *held) wait(ctx context.Context) error {
	ended := make(chan struct{})
	go func() { // ends with the last connection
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

// Listen returns a listener whose connections are met by p: an introduction is part of the first Read. Where that does
// not take a caller for a node of the cluster, it calls refused with the reason.
func Listen(l net.Listener, p *Proof, refused func(error)) net.Listener {
	return listener{l, p, refused}
}

type listener struct {
	net.Listener
	proof   *Proof
	refused func(error)
}

func (l listener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &Met{Conn: c, proof: l.proof, refused: l.refused}, nil
}

// Met is a connection on which another node may have introduced itself. One goroutine reads at a time.
type Met struct {
	net.Conn
	proof   *Proof
	refused func(error)
	begun   bool
	from    string
}

// From returns the name of the node that has introduced itself, or "".
func (m *Met) From() string { return m.from }

// Read reads what comes after the introduction.
func (m *Met) Read(b []byte) (int, error) {
	if m.begun {
		return m.Conn.Read(b)
	}
	m.begun = true
	n, err := m.Conn.Read(b)
	if n == 0 || b[0] != magic[0] {
		return n, err // no introduction: the caller is refused
	}
	first := bytes.NewReader(bytes.Clone(b[:n]))
	if m.from, err = m.proof.meet(m.Conn, io.MultiReader(first, m.Conn)); err != nil {
		if m.refused != nil && errors.Is(err, ErrStranger) {
			m.refused(err)
		}
		return 0, err
	}
	if first.Len() > 0 {
		m.from = ""
		return 0, errors.New("something came before the verdict")
	}
	return m.Conn.Read(b)
}

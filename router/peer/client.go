package peer

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptrace"
	"sync"
	"time"

	"session-manager/router/call"
)

// ErrUnsent marks errors after which the other node has certainly not started on the request.
var ErrUnsent = errors.New("the request was not sent")

// ErrOverdue marks a timeout. The other node may still be running the request.
var ErrOverdue = errors.New("timed out waiting for a response")

// ClientConfig configures a Client.
type ClientConfig struct {
	Auth               *Authenticator // nil skips the handshake
	TLS                *tls.Config    // nil means unencrypted
	MaxConns           int            // limit per node, for requests that don't go in a frame
	MaxHeader, MaxBody int            // size limits of a response, in bytes
	Reserve            time.Duration  // time for the response to travel back; subtracted from the forwarded deadline
	StallTimeout       time.Duration  // how long an exchange may make no progress; 0 means 30 s
	Log                *slog.Logger
}

// Client sends requests to other nodes. It never retries; its caller decides what is safe to retry.
type Client struct {
	cfg       ClientConfig
	dialer    *dialer
	pool      *pool
	calls     *http.Transport // exchanges for requests that don't go in a frame
	exchanges *http.Transport
	follows   *http.Transport
	reports   reports
}

// NewClient returns a client that connects on demand. The caller must call Close.
func NewClient(c ClientConfig) *Client {
	c.StallTimeout = cmp.Or(c.StallTimeout, defaultStallTimeout)
	d := &dialer{tls: c.TLS, auth: c.Auth}
	calls := newTransport(d, c.MaxHeader, followBuffer, ackTimeout)
	calls.MaxConnsPerHost = c.MaxConns
	return &Client{
		cfg: c, dialer: d, pool: newPool(d, c.MaxHeader+c.MaxBody),
		exchanges: newTransport(d, c.MaxHeader, exchangeBuffer, c.StallTimeout),
		follows:   newTransport(d, c.MaxHeader, followBuffer, c.StallTimeout),
		calls:     calls,
	}
}

// Do sends a request to the node at address and waits for the response until the request's deadline. An error other
// than ErrUnsent or ErrOverdue means that the connection was lost and the request may have run.
func (c *Client) Do(address string, req *call.Request) (call.Response, error) {
	if !fitsFrame(req) {
		return c.doExchange(address, req)
	}
	to, err := c.pool.stream(address)
	if err != nil {
		return call.Response{}, &classifiedError{classify(err), ErrUnsent}
	}
	p := c.pool.calls.Get().(*pending)
	defer c.pool.putBack(p)
	switch err := to.roundTrip(p, req, time.Until(req.Deadline)-c.cfg.Reserve); err {
	case nil:
		return parseResponse(p.response)
	case errNoStream: // the stream is full or has just closed
		return c.doExchange(address, req)
	case errUnsent:
		return call.Response{}, &classifiedError{err, ErrUnsent}
	case errOverdue:
		return call.Response{}, &classifiedError{err, ErrOverdue}
	default:
		return call.Response{}, err
	}
}

var (
	errResponseTooLong = errors.New("the response is too large")
	errNoConnection    = errors.New("timed out waiting for a connection")
)

// doExchange sends a request as an exchange, because it is too long for a frame or the stream is full.
func (c *Client) doExchange(address string, req *call.Request) (resp call.Response, err error) {
	if req.Action.Route == "" {
		return resp, &classifiedError{errNoStream, ErrUnsent}
	}
	connected := false
	ctx, cancel := context.WithDeadline(context.Background(), req.Deadline)
	defer cancel()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected = true }})
	request := req.HTTPRequest(time.Until(req.Deadline) - c.cfg.Reserve).WithContext(ctx)
	if len(req.Body) > 0 {
		request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(req.Body)), int64(len(req.Body))
	}
	response, err := c.exchange(c.calls, address, request)
	switch {
	case err != nil && !connected && !errors.Is(err, ErrUnsent): // the deadline passed while all connections were in use
		return resp, &classifiedError{errNoConnection, ErrUnsent}
	case err != nil:
		return resp, err
	}
	defer response.Body.Close()
	resp = call.FromResponse(response)
	switch resp.Body, err = io.ReadAll(io.LimitReader(response.Body, int64(c.cfg.MaxBody)+1)); {
	case err != nil && ctx.Err() != nil:
		err = &classifiedError{err, ErrOverdue}
	case len(resp.Body) > c.cfg.MaxBody:
		err = errResponseTooLong
	}
	return resp, err
}

// classifiedError wraps an error and also matches a sentinel that says what happened to the request.
type classifiedError struct {
	error
	class error // ErrUnsent, ErrOverdue or ErrInsecure
}

func (f *classifiedError) Is(target error) bool { return target == f.class }
func (f *classifiedError) Unwrap() error        { return f.error }

// classify marks a connection error as ErrUnsent if it shows that no request was sent.
func classify(err error) error {
	var op *net.OpError
	switch {
	case err == nil:
		return nil
	case isTLSFailure(err):
		return &classifiedError{&classifiedError{err, ErrInsecure}, ErrUnsent}
	case errors.As(err, &op) && op.Op == "dial",
		errors.Is(err, ErrRejected), errors.Is(err, ErrPeerAuth), errors.Is(err, ErrUnknownAddress), errors.Is(err, ErrHandshakeAborted):
		return &classifiedError{err, ErrUnsent}
	}
	return err
}

// HasStream reports whether a stream to the address is open.
func (c *Client) HasStream(address string) bool {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	l := c.pool.entries[address]
	return l != nil && l.stream != nil
}

// Unreachable returns an error if dialing the address has been failing for at least limit, and nil otherwise.
func (c *Client) Unreachable(address string, limit time.Duration) error {
	return c.dialer.conns.unreachable(address, limit)
}

// Disconnect closes all connections to a node that has left. Requests in flight fail as if the connection was lost.
func (c *Client) Disconnect(address string) {
	if n := c.dialer.conns.disconnect(address); n > 0 {
		c.cfg.Log.Warn("closed connections to a departed node", "peer", address, "connections", n)
	}
}

// Close closes the client's streams and waits for its goroutines. Exchanges must be closed by their callers.
func (c *Client) Close() {
	c.reports.close()
	c.pool.close()
}

// pool holds one outgoing stream per address.
type pool struct {
	dialer *dialer
	limit  int // maximum response size in bytes
	calls  sync.Pool
	work   sync.WaitGroup // streams that are opening or open

	mu      sync.Mutex // guards the fields below and each entry's stream
	entries map[string]*poolEntry
	closed  bool
}

// poolEntry is a stream, or a dial in progress that all requests to the address wait for.
type poolEntry struct {
	opened chan struct{}
	stream *stream // valid once opened is closed
	err    error   // valid once opened is closed
}

func newPool(d *dialer, limit int) *pool {
	return &pool{dialer: d, limit: limit, calls: sync.Pool{New: newPending}, entries: make(map[string]*poolEntry)}
}

var errClosed = errors.New("this node is shutting down")

// stream returns the stream to an address, opening it if necessary.
func (p *pool) stream(address string) (*stream, error) {
	p.mu.Lock()
	l := p.entries[address]
	if l == nil {
		if p.closed {
			p.mu.Unlock()
			return nil, errClosed
		}
		l = &poolEntry{opened: make(chan struct{})}
		p.entries[address] = l
		p.work.Go(func() { p.run(address, l) })
	}
	p.mu.Unlock()
	<-l.opened // the dial has its own timeouts
	return l.stream, l.err
}

// run opens a stream and runs it until it closes.
func (p *pool) run(address string, l *poolEntry) {
	s, err := p.connect(address)
	p.mu.Lock()
	if err == nil && p.closed {
		_ = s.conn.Close()
	}
	if l.stream, l.err = s, err; err != nil {
		delete(p.entries, address)
	}
	p.mu.Unlock()
	close(l.opened)
	if err != nil {
		return
	}
	s.run()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.entries, address)
}

func (p *pool) connect(address string) (*stream, error) {
	conn, err := p.dialer.dial(address)
	if err != nil {
		return nil, err
	}
	in := bufio.NewReaderSize(conn, streamBuffer)
	if err := upgrade(conn, in, address, streamPath); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return newStream(conn, in, p.limit), nil
}

// putBack recycles a pending request, dropping its buffer if that is large.
func (p *pool) putBack(c *pending) {
	if cap(c.response) > maxBufferSize {
		c.response = nil
	}
	p.calls.Put(c)
}

// close closes all streams and waits for them to finish.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	for _, l := range p.entries {
		if l.stream != nil {
			_ = l.stream.conn.Close()
		}
	}
	p.mu.Unlock()
	p.work.Wait()
}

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

// ErrUnsent marks an error after which the other node has certainly not begun with the call.
var ErrUnsent = errors.New("the request was not sent")

// ErrOverdue marks an error after which the other node may still be carrying the call out.
var ErrOverdue = errors.New("no answer in time")

// ClientConfig is what a Client is made of.
type ClientConfig struct {
	Proof       *Proof        // by which nodes introduce themselves; nil: they do not
	TLS         *tls.Config   // nil: plain
	Connections int           // to one node at a time, for calls that don't go in a frame
	Head, Body  int           // bytes of an answer
	Reserve     time.Duration // for an answer's way: the other node is told that so much less time is left
	Stalled     time.Duration // after which an exchange ends whose other side takes and gives nothing; 0: 30 s
	Log         *slog.Logger
}

// Client asks other nodes. It tries everything once: its user decides what may be tried again.
type Client struct {
	cfg       ClientConfig
	dialer    *dialer
	pool      *pool
	calls     *http.Transport // exchanges for calls that don't go in a frame
	exchanges *http.Transport
	follows   *http.Transport
	reports   reports
}

// NewClient returns a client without connections. Close ends it.
func NewClient(c ClientConfig) *Client {
	c.Stalled = cmp.Or(c.Stalled, mostStalled)
	d := &dialer{tls: c.TLS, proof: c.Proof}
	calls := newTransport(d, c.Head, followBuffer, unheard)
	calls.MaxConnsPerHost = c.Connections
	return &Client{
		cfg: c, dialer: d, pool: newPool(d, c.Head+c.Body),
		exchanges: newTransport(d, c.Head, exchangeBuffer, c.Stalled), follows: newTransport(d, c.Head, followBuffer, c.Stalled),
		calls: calls,
	}
}

// Ask has the node at the address answer a call by its deadline. An error that is neither ErrUnsent nor ErrOverdue means that the
// connection was lost: the call may have been carried out.
func (c *Client) Ask(address string, q *call.Call) (call.Answer, error) {
	if !fits(q) {
		return c.askByExchange(address, q)
	}
	to, err := c.pool.stream(address)
	if err != nil {
		return call.Answer{}, &failure{meaning(err), ErrUnsent}
	}
	p := c.pool.calls.Get().(*pending)
	defer c.pool.putBack(p)
	switch err := to.ask(p, q, time.Until(q.Deadline)-c.cfg.Reserve); err {
	case nil:
		return parseAnswer(p.answer)
	case errNoStream: // it is full, or has just ended
		return c.askByExchange(address, q)
	case errUnsent:
		return call.Answer{}, &failure{err, ErrUnsent}
	case errOverdue:
		return call.Answer{}, &failure{err, ErrOverdue}
	default:
		return call.Answer{}, err
	}
}

var (
	errLongAnswer   = errors.New("the answer is too long")
	errNoConnection = errors.New("timed out waiting for a connection")
)

// askByExchange sends a call as an exchange, because it is too long for a frame or the stream is full.
func (c *Client) askByExchange(address string, q *call.Call) (a call.Answer, err error) {
	if q.Action.Route == "" {
		return a, &failure{errNoStream, ErrUnsent}
	}
	connected := false
	ctx, cancel := context.WithDeadline(context.Background(), q.Deadline)
	defer cancel()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected = true }})
	request := q.Request(time.Until(q.Deadline) - c.cfg.Reserve).WithContext(ctx)
	if len(q.Body) > 0 {
		request.Body, request.ContentLength = io.NopCloser(bytes.NewReader(q.Body)), int64(len(q.Body))
	}
	response, err := c.exchange(c.calls, address, request)
	switch {
	case errors.Is(err, ErrUnsupported):
		return call.Answer{Status: http.StatusNotFound}, nil
	case err != nil && !connected && !errors.Is(err, ErrUnsent): // the deadline passed while all connections were in use
		return a, &failure{errNoConnection, ErrUnsent}
	case err != nil:
		return a, err
	}
	defer response.Body.Close()
	a = call.FromResponse(response)
	switch a.Body, err = io.ReadAll(io.LimitReader(response.Body, int64(c.cfg.Body)+1)); {
	case err != nil && ctx.Err() != nil:
		err = &failure{err, ErrOverdue}
	case len(a.Body) > c.cfg.Body:
		err = errLongAnswer
	}
	return a, err
}

// failure is an error and what it means for the call.
type failure struct {
	error
	means error // ErrUnsent, ErrOverdue, ErrInsecure
}

func (f *failure) Is(target error) bool { return target == f.means }
func (f *failure) Unwrap() error        { return f.error }

// meaning adds to an error of a connection what it means for the call.
func meaning(err error) error {
	var op *net.OpError
	switch {
	case err == nil:
		return nil
	case insecure(err):
		return &failure{&failure{err, ErrInsecure}, ErrUnsent}
	case errors.As(err, &op) && op.Op == "dial",
		errors.Is(err, ErrRefused), errors.Is(err, ErrStranger), errors.Is(err, ErrUnknown), errors.Is(err, ErrSilent):
		return &failure{err, ErrUnsent}
	}
	return err
}

// Streams reports whether calls to the address share a stream now.
func (c *Client) Streams(address string) bool {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	l := c.pool.links[address]
	return l != nil && l.stream != nil
}

// Unreachable returns why waiting for the node at the address is in vain, or nil: for longer than limit no
// connection to it could be opened.
func (c *Client) Unreachable(address string, limit time.Duration) error {
	return c.dialer.conns.unreachable(address, limit)
}

// Forsake ends the connections to a node that is gone. Calls that wait for it count as lost with their connection.
func (c *Client) Forsake(address string) {
	if n := c.dialer.conns.forsake(address); n > 0 {
		c.cfg.Log.Warn("connections to a node that is gone were ended", "peer", address, "connections", n)
	}
}

// Close ends the client's connections, and returns when nothing of it runs any more. Exchanges are ended by those who
// make them.
func (c *Client) Close() {
	c.reports.close()
	c.pool.close()
}

// pool holds the streams from this node to others, one for each address.
type pool struct {
	dialer *dialer
	limit  int // bytes of an answer
	calls  sync.Pool
	work   sync.WaitGroup // streams that are being opened, and those that are open

	mu     sync.Mutex // guards what follows, and the stream of each link
	links  map[string]*link
	closed bool
}

// link is a stream, or the attempt to open one, for which all calls to the address wait.
type link struct {
	opened chan struct{}
	stream *stream // valid once opened is closed
	err    error   // likewise
}

func newPool(d *dialer, limit int) *pool {
	return &pool{dialer: d, limit: limit, calls: sync.Pool{New: newPending}, links: make(map[string]*link)}
}

var errClosed = errors.New("this node is shutting down")

// stream returns the stream to an address, which it opens where there is none.
func (p *pool) stream(address string) (*stream, error) {
	p.mu.Lock()
	l := p.links[address]
	if l == nil {
		if p.closed {
			p.mu.Unlock()
			return nil, errClosed
		}
		l = &link{opened: make(chan struct{})}
		p.links[address] = l
		p.work.Go(func() { p.run(address, l) })
	}
	p.mu.Unlock()
	<-l.opened // a dial has its own limits
	return l.stream, l.err
}

// run opens a stream, and carries calls until it ends.
func (p *pool) run(address string, l *link) {
	s, err := p.connect(address)
	p.mu.Lock()
	if err == nil && p.closed {
		_ = s.conn.Close()
	}
	if l.stream, l.err = s, err; err != nil {
		delete(p.links, address)
	}
	p.mu.Unlock()
	close(l.opened)
	if err != nil {
		return
	}
	s.run()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.links, address)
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

// putBack keeps a pending call for another one, without the space of a large answer.
func (p *pool) putBack(c *pending) {
	if cap(c.answer) > mostSpare {
		c.answer = nil
	}
	p.calls.Put(c)
}

// close ends all streams, and returns when they have ended.
func (p *pool) close() {
	p.mu.Lock()
	p.closed = true
	for _, l := range p.links {
		if l.stream != nil {
			_ = l.stream.conn.Close()
		}
	}
	p.mu.Unlock()
	p.work.Wait()
}

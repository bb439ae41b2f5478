package peer

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"time"
)

// An exchange streams a request body and a response body of any length, such as media or an event stream. Each exchange
// is HTTP/1.1 on its own connection. TCP flow control therefore makes a slow receiver block only its own sender, and
// either side notices immediately when the other closes the connection.

const (
	// exchangePath upgrades a connection for an exchange.
	exchangePath = "/exchange"

	// defaultStallTimeout is how long one side of an exchange may neither read nor write. A response that is idle for
	// longer must send keep-alives, as event streams do with a comment every 15 s.
	defaultStallTimeout = 30 * time.Second

	exchangeBuffer = 64 << 10 // bytes per read or write
	followBuffer   = 2 << 10  // the same, for low-volume responses
)

var (
	// ErrStalled means that the other side of an exchange sent nothing for too long.
	ErrStalled = errors.New("the other node stalled")

	errExchangeClosed = errors.New("the exchange has ended")
)

// newTransport returns a transport for exchanges. Each open exchange holds two buffers of the given size.
func newTransport(d *dialer, head, buffer int, stallTimeout time.Duration) *http.Transport {
	return &http.Transport{
		MaxIdleConnsPerHost: -1, // no reuse, but also no "Connection: close"; see newExchangeServer
		DisableCompression:  true, MaxResponseHeaderBytes: int64(head),
		ReadBufferSize: buffer, WriteBufferSize: buffer,
		DialContext: func(_ context.Context, _, address string) (net.Conn, error) { return d.exchange(address, stallTimeout) },
	}
}

// exchange opens a connection for an exchange.
func (d *dialer) exchange(address string, stallTimeout time.Duration) (net.Conn, error) {
	conn, err := d.open(address, stallTimeout)
	if err != nil {
		return nil, classify(err)
	}
	if err := upgrade(conn, bufio.NewReader(conn), address, exchangePath); err != nil {
		_ = conn.Close()
		return nil, &classifiedError{classify(err), ErrUnsent}
	}
	return &timeoutConn{conn, stallTimeout}, nil
}

// Exchange sends an HTTP request to the node at address. Canceling the request's context or closing the response body
// ends the exchange. After that Close, or after an error, the request body is no longer read: both wait for a read in
// progress. Errors mean the same as for Do.
func (c *Client) Exchange(address string, request *http.Request) (*http.Response, error) {
	return c.exchange(c.exchanges, address, request)
}

// Follow is like Exchange with small buffers. It suits event streams, of which thousands may be open.
func (c *Client) Follow(address string, request *http.Request) (*http.Response, error) {
	return c.exchange(c.follows, address, request)
}

func (c *Client) exchange(by *http.Transport, address string, request *http.Request) (*http.Response, error) {
	ctx, end := context.WithCancelCause(request.Context())
	request = request.Clone(ctx)
	request.URL.Scheme, request.URL.Host = "http", address
	sent := newOutgoingBody(request.Body)
	if request.Body != nil && request.Body != http.NoBody {
		request.Body = sent
	}
	response, err := by.RoundTrip(request)
	if err == nil && ctx.Err() != nil { // over TLS, the response of a handler that was canceled may still arrive
		_ = response.Body.Close()
		err = ctx.Err()
	}
	if err != nil {
		if errors.Is(request.Context().Err(), context.DeadlineExceeded) && !errors.Is(err, ErrUnsent) {
			err = &classifiedError{err, ErrOverdue}
		}
		end(errExchangeClosed)
		sent.end()
		return nil, err
	}
	response.Body = newIncomingBody(response.Body, c.cfg.StallTimeout, func() { end(ErrStalled) }, func() {
		end(errExchangeClosed)
		sent.end()
	})
	return response, nil
}

// outgoingBody is a request body that is never read after end returns.
type outgoingBody struct {
	io.ReadCloser
	token chan struct{} // holds a token while no read is in progress; closed by end
}

func newOutgoingBody(body io.ReadCloser) *outgoingBody {
	s := &outgoingBody{body, make(chan struct{}, 1)}
	s.token <- struct{}{}
	return s
}

// Read must not be called concurrently.
func (s *outgoingBody) Read(b []byte) (int, error) {
	if _, ok := <-s.token; !ok {
		return 0, errExchangeClosed
	}
	defer func() { s.token <- struct{}{} }()
	return s.ReadCloser.Read(b)
}

func (s *outgoingBody) end() {
	if _, ok := <-s.token; ok {
		close(s.token)
	}
}

// incomingBody is a body from another node, with a timeout on each read.
type incomingBody struct {
	io.ReadCloser
	limit  time.Duration // for one Read
	timer  *time.Timer   // ends the exchange
	closed func()
}

func newIncomingBody(body io.ReadCloser, limit time.Duration, onStall, closed func()) *incomingBody {
	r := &incomingBody{ReadCloser: body, limit: limit, timer: time.AfterFunc(limit, onStall), closed: closed}
	r.timer.Stop()
	return r
}

func (r *incomingBody) Read(b []byte) (int, error) {
	r.timer.Reset(r.limit)
	n, err := r.ReadCloser.Read(b)
	if !r.timer.Stop() && err != nil && err != io.EOF {
		err = ErrStalled
	}
	return n, err
}

func (r *incomingBody) Close() error {
	err := r.ReadCloser.Close()
	r.closed()
	return err
}

// timeoutConn is a connection whose writes fail when the other side stops reading.
type timeoutConn struct {
	net.Conn
	limit time.Duration
}

// Write writes b in chunks and applies the timeout to each, so that a slow receiver is not cut off.
func (c *timeoutConn) Write(b []byte) (written int, err error) {
	for len(b) > 0 && err == nil {
		if err = c.SetWriteDeadline(time.Now().Add(c.limit)); err != nil {
			return written, err
		}
		var n int
		n, err = c.Conn.Write(b[:min(len(b), exchangeBuffer)])
		written, b = written+n, b[n:]
	}
	return written, err
}

package webhook

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

const (
	// maxResponseBytes is how much of a response body is read and discarded so that the connection can be reused.
	maxResponseBytes = 64 << 10
	// drainTimeout limits the time for draining one body.
	drainTimeout = time.Second
	// maxErrorText is how many bytes of an error response are kept, and errorTextTimeout is how long a call waits for them.
	maxErrorText     = 256
	errorTextTimeout = 250 * time.Millisecond
	// dialTimeout is the timeout for connecting, and for the TLS handshake.
	dialTimeout = 5 * time.Second
	// idleTimeout is how long an idle connection is kept open.
	idleTimeout = 30 * time.Second
)

// NewTransport returns the HTTP client transport for webhooks. It uses no proxy, because a proxy would resolve names
// without the guard's check. All calls to an endpoint share an HTTP/2 connection, so a silent connection is pinged
// before all of them time out. idle limits the idle connections.
func NewTransport(g netguard.Guard, idle int) *http.Transport {
	return &http.Transport{
		DialContext: g.Dialer(net.Dialer{Timeout: dialTimeout}), TLSHandshakeTimeout: dialTimeout,
		ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{SendPingTimeout: dialTimeout, PingTimeout: dialTimeout},
		MaxIdleConnsPerHost: idle, MaxIdleConns: idle, DisableKeepAlives: idle == 0, IdleConnTimeout: idleTimeout, DisableCompression: true,
		MaxResponseHeaderBytes: maxResponseBytes,
	}
}

// timeout returns how long the endpoint has to respond.
func (h *hook) timeout(t Timing) time.Duration {
	if h.Timeout > 0 {
		return time.Duration(h.Timeout) * time.Second
	}
	return t.Call
}

// httpTarget is a target that posts a signed JSON body.
type httpTarget struct {
	accepts func(*account.Webhook, *account.Event) bool // nil: all events
	encode  func(*account.Webhook, ownership.Cliente, *account.Event) ([]byte, error)
	// testMessage returns the payload of the message that a test sends. If it is nil, the format has an event for tests.
	testMessage func(id, phone string) []byte
}

var (
	eventTarget = &httpTarget{encode: encodeEvent}
	hubTarget   = &httpTarget{accepts: hubAccepts, encode: encodeHub, testMessage: hubTestPayload}
	cloudTarget = &httpTarget{accepts: cloudapi.Wants, encode: cloudapi.Body, testMessage: cloudTestPayload}
)

func (t *httpTarget) wants(h *hook, e *account.Event) bool {
	return t.accepts == nil || t.accepts(&h.Webhook, e)
}

func (*httpTarget) keepsOrder() bool { return false }

func (t *httpTarget) test(ctx context.Context, d *Dispatcher, r request, phone string) result {
	if t.testMessage != nil {
		r.event.Name = account.EventMessage
		r.event.Payload = t.testMessage(r.event.ID, phone)
	}
	return t.deliver(ctx, d, r)
}

func (t *httpTarget) deliver(ctx context.Context, d *Dispatcher, r request) result {
	h := r.hook
	body, err := t.encode(&h.Webhook, r.cliente, r.event)
	if err != nil {
		return result{outcome: unavailable, err: err}
	}
	request, err := h.newRequest(ctx, http.MethodPost, bytes.NewReader(body))
	if err != nil {
		return result{outcome: unavailable, err: err}
	}

	// The transport silently retries a written request that has one of these headers, which would bypass the attempt
	// limits. It only looks for the canonical spelling.
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if value, ok := request.Header[name]; ok {
			delete(request.Header, name)
			request.Header[strings.ToLower(name)] = value
		}
	}
	request.Header.Set("Content-Type", "application/json")
	if err := sign(request.Header, &h.Webhook, r.event.ID, time.Now(), body, r.tries); err != nil {
		return result{outcome: unavailable, err: err}
	}
	return d.send(ctx, h, request)
}

// newRequest returns a request to the endpoint, with the webhook's custom headers.
func (h *hook) newRequest(ctx context.Context, method string, body io.Reader) (*http.Request, error) {
	request, err := http.NewRequestWithContext(ctx, method, h.URL, body)
	if err != nil {
		return nil, err
	}
	request.URL.RawQuery = account.EscapeQuery(request.URL.RawQuery)
	if user := request.URL.User; user != nil {
		password, _ := user.Password()
		request.SetBasicAuth(user.Username(), password)
	}
	request.Header.Set("User-Agent", "session-manager")
	for name, value := range h.Headers {
		request.Header.Set(name, value)
	}
	return request, nil
}

// send sends a request. After a success, it returns without waiting for the body.
func (d *Dispatcher) send(ctx context.Context, h *hook, request *http.Request) result {
	callCtx, cancel := context.WithTimeout(d.ctx, h.timeout(d.timing)) // draining the body may outlast ctx
	defer context.AfterFunc(ctx, cancel)()

	var conn connection
	response, err := d.transport.RoundTrip(request.WithContext(conn.trace(callCtx))) // RoundTrip doesn't follow redirects
	if err != nil {
		cancel()
		if conn.Load() == nil {
			return result{outcome: unavailable, err: cmp.Or(ctx.Err(), err)}
		}
		return result{outcome: rejected, err: cmp.Or(ctx.Err(), err)}
	}
	defer d.drain(h.holder(), response.Body, cancel)

	res := resultOf(response.StatusCode, response.Header.Get("Retry-After"))
	if res.outcome != done {
		defer time.AfterFunc(errorTextTimeout, cancel).Stop()
		body, _ := io.ReadAll(io.LimitReader(response.Body, maxErrorText)) // a part of it is useful too
		res.response = conn.errorResponse(body)
		res.header = response.Header
	}
	return res
}

// resultOf returns the result for a response with this status and Retry-After header.
func resultOf(status int, retryAfter string) result {
	res := result{outcome: rejected, status: status, retryAfter: parseRetryAfter(retryAfter, time.Now())}
	switch {
	case status/100 == 2:
		res.outcome = done
	case status == http.StatusServiceUnavailable:
		res.outcome = unavailable
	case status == http.StatusTooManyRequests:
		res.pausesAccount = res.retryAfter > 0
	}
	return res
}

// connection holds the connection of the latest request that it has traced, or nil if that request got none.
type connection struct {
	atomic.Pointer[httptrace.GotConnInfo]
}

func (c *connection) trace(ctx context.Context) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GetConn: func(string) { c.Store(nil) }, // the transport retries if it has written nothing
		GotConn: func(info httptrace.GotConnInfo) { c.Store(&info) },
	})
}

// errorResponse returns the start of a body that has arrived on the connection, as one line of plain text.
func (c *connection) errorResponse(body []byte) account.ErrorResponse {
	text := strings.ToValidUTF8(string(body[:min(len(body), maxErrorText)]), " ")
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ' ' || !unicode.IsPrint(r) })

	info := c.Load()
	isPublic := info != nil && info.Conn != nil && netguard.IsPublic(info.Conn.RemoteAddr())
	return account.ErrorResponse{Text: strings.Join(words, " "), IsPublic: isPublic}
}

// drain reads a body in the background, so that its connection can be reused, and closes it. Then it calls done.
func (d *Dispatcher) drain(holder fair.Holder, body io.ReadCloser, done func()) {
	if !d.pools.drains.TryAcquire(holder, 1) {
		_ = body.Close()
		done()
		return
	}
	go func() { // Run waits for its slot
		defer d.pools.drains.Release(holder, 1)
		defer done()
		defer body.Close()
		defer time.AfterFunc(drainTimeout, done).Stop()
		_, _ = io.CopyN(io.Discard, body, maxResponseBytes)
	}()
}

// parseRetryAfter parses a Retry-After header, in seconds or as a date. It returns 0 if the value is invalid.
func parseRetryAfter(value string, now time.Time) time.Duration {
	if seconds, err := strconv.Atoi(value); err == nil {
		return time.Duration(min(max(seconds, 0), 1<<30)) * time.Second
	}
	if at, err := http.ParseTime(value); err == nil {
		return max(at.Sub(now), 0)
	}
	return 0
}

package webhook

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

const (
	// maxResponseBytes is how much of a response body is read and discarded so that the connection can be reused.
	maxResponseBytes = 64 << 10
	// drainTimeout limits the time for draining one body.
	drainTimeout = time.Second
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

// outcome classifies the result of a call.
type outcome uint8

const (
	delivered outcome = iota
	failed            // either the event or the endpoint is at fault
	gone              // the endpoint has been removed permanently (410)
	aborted           // this node canceled the call
)

// callResult is the result of an HTTP call to an endpoint.
type callResult struct {
	status     int           // 0: no response
	retryAfter time.Duration // the endpoint's Retry-After; 0: none
	err        error
	// unsent is true if the call failed before it had a connection, so that no byte of the request was written.
	unsent bool
}

// isAttempt reports whether the receiver may have processed the event in a failed call. Only such calls count toward an
// event's limits. A 503 means that the receiver did nothing.
func (res callResult) isAttempt() bool {
	return !res.unsent && res.status != http.StatusServiceUnavailable
}

func (res callResult) outcome() outcome {
	switch {
	case errors.Is(res.err, context.Canceled):
		return aborted
	case res.err != nil:
		return failed
	case res.status/100 == 2:
		return delivered
	case res.status == http.StatusGone:
		return gone
	}
	return failed
}

// reason describes the failure, or returns "" after a success. It omits the URL, which may contain a secret, and details meant for
// this node's operator. The text is safe to store in the database, even if the peer sent invalid UTF-8 or NUL.
func (res callResult) reason() string {
	var netErr net.Error
	switch {
	case errors.As(res.err, &netErr) && netErr.Timeout():
		return "the request timed out"
	case res.err != nil:
		return strings.ReplaceAll(strings.ToValidUTF8(netguard.SafeMessage(res.err), "?"), "\x00", "?")
	case res.status/100 == 3:
		return "the endpoint returned " + strconv.Itoa(res.status) + "; redirects are not followed, so update the webhook's url"
	case res.status/100 != 2:
		return "the endpoint returned " + strconv.Itoa(res.status)
	}
	return ""
}

// timeout returns how long the endpoint has to respond.
func (h *hook) timeout(t Timing) time.Duration {
	if h.Timeout > 0 {
		return time.Duration(h.Timeout) * time.Second
	}
	return t.Call
}

// post sends an event once. tries is the number of earlier attempts.
func (d *Dispatcher) post(ctx context.Context, h *hook, id ownership.Cliente, e *account.Event, tries int) callResult {
	if h.Format == account.FormatChatwoot {
		return bridgeResult(d.bridge.Deliver(ctx, &h.Webhook, e, tries), tries)
	}

	body, err := encodeBody(h, id, e)
	if err != nil {
		return callResult{err: err, unsent: true}
	}
	request, err := h.newRequest(ctx, http.MethodPost, bytes.NewReader(body))
	if err != nil {
		return callResult{err: err, unsent: true}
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
	if err := sign(request.Header, &h.Webhook, e.ID, time.Now(), body, tries); err != nil {
		return callResult{err: err, unsent: true}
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

// send sends a request. It returns as soon as the status arrives, without waiting for the body.
func (d *Dispatcher) send(ctx context.Context, h *hook, request *http.Request) callResult {
	callCtx, cancel := context.WithTimeout(d.ctx, h.timeout(d.timing)) // draining the body may outlast ctx
	defer context.AfterFunc(ctx, cancel)()
	var connected atomic.Bool
	traced := httptrace.WithClientTrace(callCtx, &httptrace.ClientTrace{
		GetConn: func(string) { connected.Store(false) }, // the transport retries if it has written nothing
		GotConn: func(httptrace.GotConnInfo) { connected.Store(true) },
	})
	response, err := d.transport.RoundTrip(request.WithContext(traced)) // RoundTrip doesn't follow redirects
	if err != nil {
		cancel()
		return callResult{err: cmp.Or(ctx.Err(), err), unsent: !connected.Load()}
	}
	d.drain(h.holder(), response.Body, cancel)
	return callResult{status: response.StatusCode, retryAfter: parseRetryAfter(response.Header.Get("Retry-After"), time.Now())}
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

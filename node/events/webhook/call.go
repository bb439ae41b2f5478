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
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

const (
	// maxAnswer is how many bytes of a response body are read and discarded so that the connection can be reused.
	maxAnswer = 64 << 10
	// drainTime is how long that may take, and maxDrains how many bodies are read at once. The others are closed with their connection.
	drainTime, maxDrains = time.Second, 64
	// dialTime is the timeout for connecting, and for the TLS handshake.
	dialTime = 5 * time.Second
	// idleTime is how long an idle connection is kept open.
	idleTime = 30 * time.Second
)

// transport returns the HTTP client transport for webhooks. It uses no proxy, because a proxy would resolve names without the
// gate's check. All calls to an endpoint share an HTTP/2 connection, so a silent one is pinged before all of them time out. idle
// limits the idle connections.
func transport(g netguard.Gate, idle int) *http.Transport {
	return &http.Transport{
		DialContext: g.Dialer(net.Dialer{Timeout: dialTime}), TLSHandshakeTimeout: dialTime,
		ForceAttemptHTTP2: true, HTTP2: &http.HTTP2Config{SendPingTimeout: dialTime, PingTimeout: dialTime},
		MaxIdleConnsPerHost: idle, MaxIdleConns: idle, DisableKeepAlives: idle == 0, IdleConnTimeout: idleTime, DisableCompression: true,
		MaxResponseHeaderBytes: maxAnswer,
	}
}

// verdict classifies the outcome of a call.
type verdict uint8

const (
	delivered verdict = iota
	failed            // the event or the endpoint is at fault: the answer doesn't tell
	gone              // the endpoint has been removed for good (410)
	aborted           // we canceled the call
)

// answer is the outcome of a call.
type answer struct {
	status int           // 0: no response
	wait   time.Duration // the endpoint's Retry-After; 0: none
	err    error
	// isUnsent says that the call failed before it had a connection, so no byte of the request was written.
	isUnsent bool
}

// isAttempt reports whether the receiver may have processed the event in a call that failed. Only such calls count toward the limits of
// an event. A 503 says that the receiver did nothing.
func (a answer) isAttempt() bool { return !a.isUnsent && a.status != http.StatusServiceUnavailable }

func (a answer) verdict() verdict {
	switch {
	case errors.Is(a.err, context.Canceled):
		return aborted
	case a.err != nil:
		return failed
	case a.status/100 == 2:
		return delivered
	case a.status == http.StatusGone:
		return gone
	}
	return failed
}

// reason describes the failure, or returns "" after a success. It omits the URL, which may contain a secret, and details meant for
// this node's operator. The text is safe to store in the database, even if the peer sent invalid UTF-8 or NUL.
func (a answer) reason() string {
	var network net.Error
	switch {
	case errors.As(a.err, &network) && network.Timeout():
		return "no answer in time"
	case a.err != nil:
		return strings.ReplaceAll(strings.ToValidUTF8(netguard.Text(a.err), "?"), "\x00", "?")
	case a.status/100 == 3:
		return "it answered " + strconv.Itoa(a.status) + ", and redirects are not followed: give the webhook the new url"
	case a.status/100 != 2:
		return "it answered " + strconv.Itoa(a.status)
	}
	return ""
}

// timeout returns how long the endpoint has to answer.
func (h *hook) timeout(t Timing) time.Duration {
	if h.Timeout > 0 {
		return time.Duration(h.Timeout) * time.Second
	}
	return t.Call
}

// post sends an event once. tries is the number of earlier attempts.
func (c *Courier) post(ctx context.Context, h *hook, id ownership.Cliente, e *account.Event, tries int) answer {
	body, err := bodyOf(h, id, e)
	if err != nil {
		return answer{err: err, isUnsent: true}
	}
	request, err := h.request(ctx, http.MethodPost, bytes.NewReader(body))
	if err != nil {
		return answer{err: err, isUnsent: true}
	}
	// The transport silently repeats a written request that has one of these headers, and such a call would escape the limits. It
	// looks only for the canonical spelling.
	for _, name := range []string{"Idempotency-Key", "X-Idempotency-Key"} {
		if value, ok := request.Header[name]; ok {
			delete(request.Header, name)
			request.Header[strings.ToLower(name)] = value
		}
	}
	request.Header.Set("Content-Type", "application/json")
	if err := sign(request.Header, &h.Webhook, e.ID, time.Now(), body, tries); err != nil {
		return answer{err: err, isUnsent: true}
	}
	return c.send(ctx, request, h.timeout(c.timing))
}

// request returns a request to the endpoint, with the webhook's own headers.
func (h *hook) request(ctx context.Context, method string, body io.Reader) (*http.Request, error) {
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

// send sends a request. It returns with the status, however long the body takes.
func (c *Courier) send(ctx context.Context, request *http.Request, timeout time.Duration) answer {
	lasting, cancel := context.WithTimeout(c.ctx, timeout) // the body may outlast ctx
	defer context.AfterFunc(ctx, cancel)()
	var isConnected atomic.Bool
	traced := httptrace.WithClientTrace(lasting, &httptrace.ClientTrace{
		GetConn: func(string) { isConnected.Store(false) }, // the transport starts again if it has written nothing
		GotConn: func(httptrace.GotConnInfo) { isConnected.Store(true) },
	})
	response, err := c.transport.RoundTrip(request.WithContext(traced)) // RoundTrip doesn't follow redirects
	if err != nil {
		cancel()
		return answer{err: cmp.Or(ctx.Err(), err), isUnsent: !isConnected.Load()}
	}
	c.drain(response.Body, cancel)
	return answer{status: response.StatusCode, wait: waitOf(response.Header.Get("Retry-After"), time.Now())}
}

// drain reads a body in the background, so that its connection can be reused, and closes it. Then it calls done.
func (c *Courier) drain(body io.ReadCloser, done func()) {
	select {
	case c.drains <- struct{}{}:
	default:
		_ = body.Close()
		done()
		return
	}
	go func() { // Run waits for its slot
		defer func() { <-c.drains }()
		defer done()
		defer body.Close()
		defer time.AfterFunc(drainTime, done).Stop()
		_, _ = io.CopyN(io.Discard, body, maxAnswer)
	}()
}

// waitOf parses a Retry-After header, in seconds or as a date. It returns 0 if the value is invalid.
func waitOf(value string, now time.Time) time.Duration {
	if seconds, err := strconv.Atoi(value); err == nil {
		return time.Duration(min(max(seconds, 0), 1<<30)) * time.Second
	}
	if at, err := http.ParseTime(value); err == nil {
		return max(at.Sub(now), 0)
	}
	return 0
}

package testbed

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/ownership"
)

// Client calls one node over persistent connections, as a backend behind a load balancer does. It uses a tenth of the
// CPU of net/http's client, and unlike fasthttp's client it leaves no goroutines behind.
type Client struct {
	base, Host string
	APIKey     string // sent as X-API-Key unless empty

	mu   sync.Mutex // guards idle
	idle []*pooledConn
}

// pooledConn is a buffered connection.
type pooledConn struct {
	net.Conn
	r    *bufio.Reader
	w    *bufio.Writer
	used time.Time
}

const (
	CallTimeout = 60 * time.Second
	// keepIdle is shorter than any server's idle timeout.
	keepIdle = 5 * time.Second
)

// NewClient returns a client with its own connections to the node at the given URL.
func NewClient(base string) *Client {
	return &Client{base: base, Host: strings.TrimPrefix(base, "http://")}
}

// Close closes the idle connections. The client remains usable.
func (c *Client) Close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, pc := range c.idle {
		_ = pc.Close()
	}
	c.idle = nil
}

// getConn returns the most recently used connection, or dials a new one.
func (c *Client) getConn() (*pooledConn, error) {
	c.mu.Lock()
	for n := len(c.idle); n > 0; n = len(c.idle) {
		pc := c.idle[n-1]
		c.idle = c.idle[:n-1]
		if time.Since(pc.used) < keepIdle {
			c.mu.Unlock()
			return pc, nil
		}
		_ = pc.Close()
	}
	c.mu.Unlock()
	conn, err := net.DialTimeout("tcp", c.Host, CallTimeout)
	if err != nil {
		return nil, err
	}
	return &pooledConn{Conn: conn, r: bufio.NewReader(conn), w: bufio.NewWriter(conn)}, nil
}

func (c *Client) putConn(pc *pooledConn) {
	pc.used = time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = append(c.idle, pc)
}

// Do sends a request and returns the body of a 200, 201 or 202 response. key is an optional idempotency key.
func (c *Client) Do(method, path string, account ownership.Cliente, key string, body []byte) ([]byte, error) {
	req, resp := fasthttp.AcquireRequest(), fasthttp.AcquireResponse()
	defer fasthttp.ReleaseRequest(req)
	defer fasthttp.ReleaseResponse(resp)
	req.Header.SetMethod(method)
	req.SetRequestURI(c.base + path)
	if account != 0 {
		req.Header.Set("X-Cliente-Id", strconv.FormatInt(int64(account), 10))
	}
	if c.APIKey != "" {
		req.Header.Set("X-API-Key", c.APIKey)
	}
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	if body != nil {
		req.Header.SetContentType("application/json")
		req.SetBodyRaw(body)
	}
	if err := c.exchange(req, resp); err != nil {
		return nil, fmt.Errorf("%s %s: %w", method, path, err)
	}
	if resp.StatusCode() < fasthttp.StatusOK || resp.StatusCode() > fasthttp.StatusAccepted {
		return nil, fmt.Errorf("%s %s: %d %s", method, path, resp.StatusCode(), resp.Body()[:min(len(resp.Body()), 200)])
	}
	return bytes.Clone(resp.Body()), nil
}

func (c *Client) exchange(req *fasthttp.Request, resp *fasthttp.Response) error {
	pc, err := c.getConn()
	if err != nil {
		return err
	}
	err = errors.Join(pc.SetDeadline(time.Now().Add(CallTimeout)), req.Write(pc.w), pc.w.Flush())
	if err == nil {
		err = resp.Read(pc.r)
	}
	if err != nil || resp.ConnectionClose() {
		_ = pc.Close()
		return err
	}
	c.putConn(pc)
	return nil
}

// Send sends a text with an idempotency key and returns the latency.
func (c *Client) Send(account ownership.Cliente, to, text, key string) (time.Duration, error) {
	body, err := json.Marshal(map[string]string{"to": to, "message": text})
	if err != nil {
		return 0, err
	}
	start := time.Now()
	_, err = c.Do(fasthttp.MethodPost, "/send", account, key, body)
	return time.Since(start), err
}

// State returns a session's state. The request starts the session if necessary.
func (c *Client) State(account ownership.Cliente) (string, error) {
	raw, err := c.Do(fasthttp.MethodGet, "/status", account, "", nil)
	if err != nil {
		return "", err
	}
	var out struct {
		State string `json:"state"`
	}
	return out.State, json.Unmarshal(raw, &out)
}

// QRCode returns the image of a session's QR code, or "" if there is none yet.
func (c *Client) QRCode(account ownership.Cliente) string {
	raw, err := c.Do(fasthttp.MethodGet, "/qr-code", account, "", nil)
	if err != nil {
		return ""
	}
	var out struct{ QR string }
	if json.Unmarshal(raw, &out) != nil {
		return ""
	}
	return out.QR
}

var errNoMetric = errors.New("no such metric")

// Metric returns the value of one of the node's metrics. A missing series with labels counts as 0.
func (c *Client) Metric(name string) (float64, error) {
	raw, err := c.Do(fasthttp.MethodGet, "/metrics", 0, "", nil)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(string(raw)) {
		if value, ok := strings.CutPrefix(line, name+" "); ok {
			return strconv.ParseFloat(strings.TrimSpace(value), 64)
		}
	}
	if strings.Contains(name, "{") {
		return 0, nil
	}
	return 0, fmt.Errorf("%s: %w", name, errNoMetric)
}

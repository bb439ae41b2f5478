package upload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	responseTimeout = 5*time.Minute + 10*time.Second // a send may take up to 5 minutes
	dialTimeout     = 5 * time.Second
	idleTimeout     = 5 * time.Second // shorter than any server's idle timeout
	bufferSize      = 64 << 10
	maxResponseSize = 64 << 10
)

// Client sends files. It is safe for concurrent use.
type Client struct {
	http *http.Client
}

// NewClient returns a client that keeps up to maxIdle idle connections to each node. With 0, every request opens its
// own connection, so that none fails because the node has restarted.
func NewClient(maxIdle int) *Client {
	return &Client{http: &http.Client{Timeout: responseTimeout, Transport: &http.Transport{
		DialContext:       (&net.Dialer{Timeout: dialTimeout}).DialContext,
		DisableKeepAlives: maxIdle == 0, MaxIdleConnsPerHost: maxIdle, IdleConnTimeout: idleTimeout, WriteBufferSize: bufferSize,
		DisableCompression: true,
	}}}
}

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Request is a request to POST /send.
type Request struct {
	Cliente ownership.Cliente
	Key     string // Idempotency-Key
	Body    *Body
}

// Send sends a request to the first node that accepts a connection, and returns the message ID. It doesn't retry. For a
// status other than 200, the error is a *cluster.APIError.
func (c *Client) Send(ctx context.Context, r Request, nodes ...string) (id string, err error) {
	err = errors.New("no node is running")
	for _, base := range nodes {
		var dial *net.OpError
		if id, err = c.send(ctx, r, base); !errors.As(err, &dial) || dial.Op != "dial" {
			break
		}
	}
	return id, err
}

func (c *Client) send(ctx context.Context, r Request, base string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, base+"/send", r.Body.Open())
	if err != nil {
		return "", err
	}
	req.ContentLength = r.Body.Size
	req.Header.Set("Content-Type", r.Body.Type)
	req.Header.Set("X-Cliente-Id", r.Cliente.String())
	req.Header.Set("Idempotency-Key", r.Key)
	response, err := c.http.Do(req)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponseSize))
	if err != nil {
		return "", fmt.Errorf("POST /send: %w", err)
	}
	var result struct {
		ID      string `json:"message_id"`
		Code    string `json:"code"`
		Message string `json:"message"`
	}
	err = json.Unmarshal(text, &result)
	if response.StatusCode != http.StatusOK {
		seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
		return "", &cluster.APIError{Call: "POST /send", Status: response.StatusCode, Code: result.Code, Message: result.Message,
			RetryAfter: time.Duration(seconds) * time.Second}
	}
	if err == nil && result.ID == "" {
		err = errors.New("the response has no message_id")
	}
	return result.ID, err
}

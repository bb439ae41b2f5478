package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"session-manager/node/ownership"
)

// The timeouts are those that the API contract assumes of callers.
const (
	dialTimeout     = 5 * time.Second
	responseTimeout = 30 * time.Second
	maxResponseSize = 1 << 20 // bytes; a QR code image is about 10 KB
)

// Client calls the HTTP API as the hub does. With several base URLs it acts as a round-robin load balancer, and tries
// the next node if it can't connect. It is safe for concurrent use.
type Client struct {
	APIKey string // sent as X-API-Key unless empty

	bases []string
	next  atomic.Uint32
	http  *http.Client
}

// NewClient returns a client for the nodes at the given base URLs. It needs at least one.
func NewClient(bases ...string) *Client {
	return &Client{bases: bases, http: &http.Client{
		Timeout: responseTimeout,
		Transport: &http.Transport{
			DialContext: (&net.Dialer{Timeout: dialTimeout}).DialContext,
			// Each request gets its own connection. Otherwise a connection that a killed node left half open would
			// delay the client, and distort measurements of the cluster.
			DisableKeepAlives: true,
		},
	}}
}

// Client returns a client for all nodes that are running, except the given ones.
func (c *Cluster) Client(without ...*Node) *Client {
	var bases []string
	for _, n := range c.Nodes() {
		if n.Running() && n.readyField("listen") != "" && !slices.Contains(without, n) {
			bases = append(bases, n.URL())
		}
	}
	return NewClient(bases...)
}

// Status is the response to GET /status.
type Status struct {
	Cliente  ownership.Cliente `json:"cliente_id"`
	State    string            `json:"state"`
	CanSend  bool              `json:"can_send_messages"`
	NeedsQR  bool              `json:"needs_qr"`
	Attempts int               `json:"reconnection_attempts"`
	Served
}

// Served identifies the owner that served a request. It comes from the response headers.
type Served struct {
	Owner string `json:"-"` // node name, from X-Session-Owner
	Epoch string `json:"-"` // ownership token, from X-Session-Epoch
}

// Status returns the state of a session. The request starts the session if it isn't running.
func (c *Client) Status(ctx context.Context, cliente ownership.Cliente) (out Status, err error) {
	out.Served, err = c.call(ctx, request{method: http.MethodGet, path: "/status", cliente: cliente, into: &out})
	return out, err
}

// QRCode returns the QR code image as a data URL. The error is an APIError with status 404 while the code is being
// generated, and with status 409 if the account doesn't need one.
func (c *Client) QRCode(ctx context.Context, cliente ownership.Cliente) (string, error) {
	var out struct{ QR string }
	_, err := c.call(ctx, request{method: http.MethodGet, path: "/qr-code", cliente: cliente, into: &out})
	return out.QR, err
}

// Message is a text to send. Key is the optional Idempotency-Key.
type Message struct{ To, Text, Key string }

// Sent is the response to a send that WhatsApp has acknowledged.
type Sent struct {
	MessageID string `json:"message_id"`
	Served
}

// Send sends a message without retrying.
func (c *Client) Send(ctx context.Context, cliente ownership.Cliente, m Message) (out Sent, err error) {
	body := map[string]any{"to": m.To, "message": m.Text, "cliente_id": cliente}
	out.Served, err = c.call(ctx, request{method: http.MethodPost, path: "/send", cliente: cliente, body: body, key: m.Key, into: &out})
	return out, err
}

// Owner is the response to GET /owners/{cliente}. Null fields are empty.
type Owner struct {
	Owner     string `json:"owner"`
	Epoch     string `json:"epoch"`
	Placement string `json:"placement"`
	VouchedBy string `json:"vouched_by"`
}

// Owner returns the owner of an account without starting its session.
func (c *Client) Owner(ctx context.Context, cliente ownership.Cliente) (out Owner, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/owners/" + cliente.String(), into: &out})
	return out, err
}

// Info is the response to GET /cluster.
type Info struct {
	Nodes []NodeInfo `json:"nodes"`
	Ring  struct {
		Members []string `json:"members"`
	} `json:"ring"`
	Troubles   []string  `json:"troubles"`
	Findings   []Finding `json:"findings"`
	Redundancy struct {
		SurvivesMachineLoss bool     `json:"survives_machine_loss"` // also false if it is unknown
		Problems            []string `json:"problems"`
	} `json:"redundancy"`
}

// Finding is a health check that a node fails.
type Finding struct {
	Node    string `json:"node"`
	Check   string `json:"check"`
	Effect  string `json:"effect"`
	Message string `json:"message"`
}

// NodeInfo describes a node as the responding node sees it.
type NodeInfo struct {
	Name      string `json:"name"`
	State     string `json:"state"`
	Address   string `json:"address"`
	Sessions  int    `json:"sessions"`
	Owned     int    `json:"owned"`
	VouchedBy string `json:"vouched_by"`
}

// ClusterInfo returns the members of the cluster and the number of accounts that each one owns.
func (c *Client) ClusterInfo(ctx context.Context) (out Info, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/cluster", into: &out})
	return out, err
}

// Do sends any request, with an optional body that it encodes as JSON, and returns the JSON of the response.
func (c *Client) Do(ctx context.Context, method, path string, cliente ownership.Cliente, body any) (string, error) {
	var out json.RawMessage
	_, err := c.call(ctx, request{method: method, path: path, cliente: cliente, body: body, into: &out})
	return string(out), err
}

type request struct {
	method, path string
	cliente      ownership.Cliente // 0 omits the X-Cliente-Id header
	body         any
	key          string
	into         any // receives the decoded response, unless nil
}

// call sends a request to the next node in turn, and skips nodes that refuse the connection.
func (c *Client) call(ctx context.Context, r request) (Served, error) {
	if len(c.bases) == 0 {
		return Served{}, errors.New("no node is running")
	}
	var body []byte
	if r.body != nil {
		var err error
		if body, err = json.Marshal(r.body); err != nil {
			return Served{}, err
		}
	}
	first := int(c.next.Add(1))
	var served Served
	var err error
	for i := range c.bases {
		served, err = c.callOne(ctx, c.bases[(first+i)%len(c.bases)], r, body)
		if err == nil || !isDialError(err) {
			return served, err
		}
	}
	return served, err
}

func (c *Client) callOne(ctx context.Context, base string, r request, body []byte) (Served, error) {
	req, err := http.NewRequestWithContext(ctx, r.method, base+r.path, bytes.NewReader(body))
	if err != nil {
		return Served{}, err
	}
	if r.cliente != 0 {
		req.Header.Set("X-Cliente-Id", strconv.FormatInt(int64(r.cliente), 10))
	}
	if r.body != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	if c.APIKey != "" {
		req.Header.Set("X-API-Key", c.APIKey)
	}
	if r.key != "" {
		req.Header.Set("Idempotency-Key", r.key)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return Served{}, err // already names the method and URL
	}
	defer resp.Body.Close()
	served := Served{Owner: resp.Header.Get("X-Session-Owner"), Epoch: resp.Header.Get("X-Session-Epoch")}
	raw, err := io.ReadAll(io.LimitReader(resp.Body, maxResponseSize))
	if err != nil {
		return served, fmt.Errorf("%s %s: %w", r.method, r.path, err)
	}
	if resp.StatusCode/100 != 2 {
		return served, newAPIError(r, resp.StatusCode, resp.Header, raw)
	}
	if r.into == nil {
		return served, nil
	}
	if err := json.Unmarshal(raw, r.into); err != nil {
		return served, fmt.Errorf("%s %s: decoding the response: %w", r.method, r.path, err)
	}
	return served, nil
}

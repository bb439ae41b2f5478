package endtoend_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// delivery is a request that an endpoint received.
type delivery struct {
	path   string
	header http.Header
	body   []byte
	event  struct {
		Event   string
		Payload struct{ Text string }
		Message string // the text, in the hub's format
	}
}

// endpoints is a server that records deliveries to any path. The test controls the responses of /main.
type endpoints struct {
	*httptest.Server
	t          *testing.T
	mu         sync.Mutex // guards the fields below
	status     int
	rejectText string // /main responds with 422 to a message with this text
	deliveries []delivery
}

func (e *endpoints) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p := delivery{path: r.URL.Path, header: r.Header}
	var err error
	if p.body, err = io.ReadAll(r.Body); err == nil && p.path != "/hub" { // the hub's format isn't an event
		checkEvent(e.t, p.body)
	}
	_ = json.Unmarshal(p.body, &p.event)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.deliveries = append(e.deliveries, p)
	switch {
	case r.URL.Path != "/main":
	case e.rejectText != "" && p.event.Payload.Text == e.rejectText:
		w.WriteHeader(http.StatusUnprocessableEntity)
	default:
		w.WriteHeader(e.status)
	}
}

// setRejectText makes /main reject messages with the given text.
func (e *endpoints) setRejectText(text string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.rejectText = text
}

// setStatus sets the status with which /main responds.
func (e *endpoints) setStatus(status int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.status = status
}

func (e *endpoints) all() []delivery {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.deliveries)
}

// got returns the deliveries to a path that carried the given text.
func (e *endpoints) got(path, text string) (calls []delivery) {
	for _, p := range e.all() {
		if p.path == path && (p.event.Payload.Text == text || p.event.Message == text) {
			calls = append(calls, p)
		}
	}
	return calls
}

// webhookResponse has the fields of the responses of all webhook routes.
type webhookResponse struct {
	ID         string
	Secret     string
	Enabled    bool
	Reason     string
	OK         bool
	Redriven   int
	Waiting    int
	Dead       int
	Deliveries []struct {
		EventID string `json:"event_id"`
		Status  int
		Tries   int
	}
}

// doWebhook sends a request to a path below /webhooks, checks the status, and decodes the response.
func (f *fixture) doWebhook(n *cluster.Node, method, path, body string, c ownership.Cliente, want int) (s webhookResponse) {
	f.t.Helper()
	request, err := http.NewRequestWithContext(waitCtx(f.t), method, n.URL()+"/webhooks"+path, strings.NewReader(body))
	f.must(err)
	request.Header.Set("X-Cliente-Id", c.String())
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	f.must(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != want {
		f.t.Fatalf("%s /webhooks%s: %s %s, %v", method, path, response.Status, text, err)
	}
	if len(bytes.TrimSpace(text)) > 0 {
		f.must(json.Unmarshal(text, &s))
	}
	return s
}

// Any node accepts a webhook command, and the node that delivers applies it.
func TestWebhookCommands(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1)
	c, nodes := f.accounts[0], f.Nodes()
	e := &endpoints{t: t, status: http.StatusNoContent}
	e.Server = httptest.NewServer(e)
	defer e.Close()
	created := f.doWebhook(nodes[0], "POST", "", fmt.Sprintf(`{"url":%q,"events":["message"]}`, e.URL+"/main"), c, http.StatusCreated)
	f.doWebhook(nodes[1], "POST", "", fmt.Sprintf(`{"url":%q,"format":"hub"}`, e.URL+"/hub"), c, http.StatusCreated)
	hookPath := "/" + created.ID
	waitDelivery := func(path, text string) delivery {
		t.Helper()
		testwait.Eventually(t, text+" at "+path, func() bool { return len(e.got(path, text)) > 0 })
		return e.got(path, text)[0]
	}

	if !f.doWebhook(nodes[1], "POST", hookPath+"/test", "", c, http.StatusOK).OK {
		t.Error("the test delivery failed")
	}

	// An event that is rejected while the next one is accepted becomes a dead letter. A redrive delivers it again.
	e.setRejectText("refused")
	f.sendInbound(c, "refused")
	f.sendInbound(c, "next")
	waitDelivery("/main", "next")
	var dead webhookResponse
	testwait.Eventually(t, "a dead letter", func() bool {
		dead = f.doWebhook(nodes[2], "GET", hookPath+"/deliveries?state=dead", "", c, http.StatusOK)
		return len(dead.Deliveries) == 1
	})
	first := waitDelivery("/main", "refused")
	if d := dead.Deliveries[0]; d.EventID != first.header.Get("webhook-id") || d.Status != http.StatusUnprocessableEntity ||
		d.Tries < 2 || d.Tries > 3 {
		t.Errorf("dead letter %+v", d)
	}
	if s := f.doWebhook(nodes[0], "GET", hookPath, "", c, http.StatusOK); s.Dead != 1 {
		t.Errorf("got %d dead letters, want 1", s.Dead)
	}
	e.setRejectText("")
	before := len(e.got("/main", "refused"))
	if n := f.doWebhook(nodes[1], "POST", hookPath+"/redrive", "", c, http.StatusOK).Redriven; n != 1 {
		t.Errorf("redrove %d dead letters, want 1", n)
	}
	testwait.Eventually(t, "the redriven event", func() bool { return len(e.got("/main", "refused")) > before })
	testwait.Eventually(t, "the queue to be empty", func() bool {
		s := f.doWebhook(nodes[0], "GET", hookPath, "", c, http.StatusOK)
		return s.Waiting+s.Dead == 0
	})

	// The hub format has exactly four fields.
	var hub map[string]any
	f.must(json.Unmarshal(waitDelivery("/hub", "next").body, &hub))
	if len(hub) != 4 || hub["cliente_id"] != float64(c) || hub["from"] != f.ana || hub["timestamp"] == nil {
		t.Errorf("the hub got %v", hub)
	}

	// A paused webhook keeps its events while another webhook gets them. After the pause they arrive in order.
	f.doWebhook(nodes[2], "POST", hookPath+"/pause", "", c, http.StatusOK)
	var texts []string
	f.must(testkit.Await(waitCtx(t), "a pause", func(context.Context) (bool, string, error) {
		texts = append(texts, fmt.Sprintf("while paused %d", len(texts)))
		last := texts[len(texts)-1]
		f.sendInbound(c, last)
		waitDelivery("/hub", last)
		return len(texts) > 1 && len(e.got("/main", texts[len(texts)-2])) == 0, last, nil
	}))
	f.doWebhook(nodes[1], "POST", hookPath+"/pause", `{"paused":false}`, c, http.StatusOK)
	waitDelivery("/main", texts[len(texts)-1])
	var order []string
	for _, p := range e.all() {
		if text := p.event.Payload.Text; p.path == "/main" && slices.Contains(texts, text) {
			order = append(order, text)
		}
	}
	if !slices.Equal(order, texts) {
		t.Errorf("after the pause: got %q, want %q", order, texts)
	}

	// After a rotation, both secrets verify a delivery.
	next := f.doWebhook(nodes[0], "POST", hookPath+"/rotate-secret", "", c, http.StatusOK)
	testwait.Eventually(t, "a delivery with both signatures", func() bool {
		text := fmt.Sprint("signed at ", time.Now().UnixNano())
		f.sendInbound(c, text)
		call := waitDelivery("/main", text)
		for _, secret := range []string{created.Secret, next.Secret} {
			verifier, err := standardwebhooks.NewWebhook(secret)
			f.must(err)
			if verifier.Verify(call.body, call.header) != nil {
				return false
			}
		}
		return true
	})

	// Status 410 disables the webhook without losing events.
	e.setStatus(http.StatusGone)
	f.sendInbound(c, "gone")
	testwait.Eventually(t, "the webhook to be disabled", func() bool {
		s := f.doWebhook(nodes[2], "GET", hookPath, "", c, http.StatusOK)
		return !s.Enabled && strings.Contains(s.Reason, "410")
	})
	e.setStatus(http.StatusNoContent)
	before = len(e.got("/main", "gone"))
	f.doWebhook(nodes[1], "PATCH", hookPath, `{"enabled":true}`, c, http.StatusOK)
	testwait.Eventually(t, "the pending event", func() bool { return len(e.got("/main", "gone")) > before })

	f.doWebhook(nodes[2], "DELETE", hookPath, "", c, http.StatusNoContent)
	f.doWebhook(nodes[0], "GET", hookPath, "", c, http.StatusNotFound)
	f.wantNoViolations(0)
}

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

// posted is a call that an endpoint got.
type posted struct {
	path   string
	header http.Header
	body   []byte
	event  struct {
		Event   string
		Payload struct{ Text string }
		Message string // in the hub's format
	}
}

// endpoints are all paths of one server on loopback, which answer at will.
type endpoints struct {
	*httptest.Server
	mu     sync.Mutex // guards what follows
	status int
	refuse string // the text that /main refuses with 422
	calls  []posted
}

func (e *endpoints) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p := posted{path: r.URL.Path, header: r.Header}
	p.body, _ = io.ReadAll(r.Body)
	_ = json.Unmarshal(p.body, &p.event)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.calls = append(e.calls, p)
	switch {
	case r.URL.Path != "/main":
	case e.refuse != "" && p.event.Payload.Text == e.refuse:
		w.WriteHeader(http.StatusUnprocessableEntity)
	default:
		w.WriteHeader(e.status)
	}
}

// refuses has /main refuse a text from now on.
func (e *endpoints) refuses(text string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.refuse = text
}

// answer has /main answer with a status from now on.
func (e *endpoints) answer(status int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.status = status
}

func (e *endpoints) all() []posted {
	e.mu.Lock()
	defer e.mu.Unlock()
	return slices.Clone(e.calls)
}

// got returns the calls of a path that brought a text.
func (e *endpoints) got(path, text string) (calls []posted) {
	for _, p := range e.all() {
		if p.path == path && (p.event.Payload.Text == text || p.event.Message == text) {
			calls = append(calls, p)
		}
	}
	return calls
}

// shown is a webhook, and whatever else its routes answer.
type shown struct {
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

// order sends a request for webhooks of a cliente to a node, and checks its status.
func (w *world) order(n *cluster.Node, method, path, body string, c ownership.Cliente, want int) (s shown) {
	w.t.Helper()
	request, err := http.NewRequestWithContext(waitCtx(w.t), method, n.URL()+"/webhooks"+path, strings.NewReader(body))
	w.must(err)
	request.Header.Set("X-Cliente-Id", c.String())
	answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	w.must(err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != want {
		w.t.Fatalf("%s /webhooks%s: %s %s, %v", method, path, answer.Status, text, err)
	}
	if len(bytes.TrimSpace(text)) > 0 {
		w.must(json.Unmarshal(text, &s))
	}
	return s
}

// Each order for a webhook is taken by any node, and heeded by the one that delivers.
func TestWebhookOrders(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.Postgres, 1)
	c, nodes := w.clientes[0], w.Nodes()
	e := &endpoints{status: http.StatusNoContent}
	e.Server = httptest.NewServer(e)
	defer e.Close()
	made := w.order(nodes[0], "POST", "", fmt.Sprintf(`{"url":%q,"events":["message"]}`, e.URL+"/main"), c, http.StatusCreated)
	w.order(nodes[1], "POST", "", fmt.Sprintf(`{"url":%q,"format":"hub"}`, e.URL+"/hub"), c, http.StatusCreated)
	at := "/" + made.ID
	taken := func(path, text string) posted {
		t.Helper()
		testwait.Eventually(t, text+" at "+path, func() bool { return len(e.got(path, text)) > 0 })
		return e.got(path, text)[0]
	}

	if !w.order(nodes[1], "POST", at+"/test", "", c, http.StatusOK).OK {
		t.Error("the test call was not taken")
	}

	// What is refused while the next one is taken becomes a dead letter. It comes once more when it is asked for.
	e.refuses("refused")
	w.write(c, "refused")
	w.write(c, "next")
	taken("/main", "next")
	var dead shown
	testwait.Eventually(t, "a dead letter", func() bool {
		dead = w.order(nodes[2], "GET", at+"/deliveries?state=dead", "", c, http.StatusOK)
		return len(dead.Deliveries) == 1
	})
	first := taken("/main", "refused")
	if d := dead.Deliveries[0]; d.EventID != first.header.Get("webhook-id") || d.Status != http.StatusUnprocessableEntity ||
		d.Tries < 2 || d.Tries > 3 {
		t.Errorf("dead letter %+v", d)
	}
	if s := w.order(nodes[0], "GET", at, "", c, http.StatusOK); s.Dead != 1 {
		t.Errorf("%d dead letters are shown", s.Dead)
	}
	e.refuses("")
	before := len(e.got("/main", "refused"))
	if n := w.order(nodes[1], "POST", at+"/redrive", "", c, http.StatusOK).Redriven; n != 1 {
		t.Errorf("%d dead letters are to be delivered once more", n)
	}
	testwait.Eventually(t, "the dead letter", func() bool { return len(e.got("/main", "refused")) > before })
	testwait.Eventually(t, "nothing left", func() bool {
		s := w.order(nodes[0], "GET", at, "", c, http.StatusOK)
		return s.Waiting+s.Dead == 0
	})

	// The hub gets its four fields.
	var hub map[string]any
	w.must(json.Unmarshal(taken("/hub", "next").body, &hub))
	if len(hub) != 4 || hub["cliente_id"] != float64(c) || hub["from"] != w.ana || hub["timestamp"] == nil {
		t.Errorf("the hub got %v", hub)
	}

	// While a webhook is paused its events wait, for as long as another one gets them; then they come in order.
	w.order(nodes[2], "POST", at+"/pause", "", c, http.StatusOK)
	var texts []string
	w.must(testkit.Await(waitCtx(t), "a pause", func(context.Context) (bool, string, error) {
		texts = append(texts, fmt.Sprintf("while paused %d", len(texts)))
		last := texts[len(texts)-1]
		w.write(c, last)
		taken("/hub", last)
		return len(texts) > 1 && len(e.got("/main", texts[len(texts)-2])) == 0, last, nil
	}))
	w.order(nodes[1], "POST", at+"/pause", `{"paused":false}`, c, http.StatusOK)
	taken("/main", texts[len(texts)-1])
	var order []string
	for _, p := range e.all() {
		if text := p.event.Payload.Text; p.path == "/main" && slices.Contains(texts, text) {
			order = append(order, text)
		}
	}
	if !slices.Equal(order, texts) {
		t.Errorf("after a pause came %q, want %q", order, texts)
	}

	// After a rotation either secret verifies a call.
	next := w.order(nodes[0], "POST", at+"/rotate-secret", "", c, http.StatusOK)
	testwait.Eventually(t, "a call with both signatures", func() bool {
		text := fmt.Sprint("signed at ", time.Now().UnixNano())
		w.write(c, text)
		call := taken("/main", text)
		for _, secret := range []string{made.Secret, next.Secret} {
			verifier, err := standardwebhooks.NewWebhook(secret)
			w.must(err)
			if verifier.Verify(call.body, call.header) != nil {
				return false
			}
		}
		return true
	})

	// An endpoint that is gone disables its webhook, and nothing is lost by that.
	e.answer(http.StatusGone)
	w.write(c, "gone")
	testwait.Eventually(t, "a disabled webhook", func() bool {
		s := w.order(nodes[2], "GET", at, "", c, http.StatusOK)
		return !s.Enabled && strings.Contains(s.Reason, "410")
	})
	e.answer(http.StatusNoContent)
	before = len(e.got("/main", "gone"))
	w.order(nodes[1], "PATCH", at, `{"enabled":true}`, c, http.StatusOK)
	testwait.Eventually(t, "what waited", func() bool { return len(e.got("/main", "gone")) > before })

	w.order(nodes[2], "DELETE", at, "", c, http.StatusNoContent)
	w.order(nodes[0], "GET", at, "", c, http.StatusNotFound)
	w.clean(0)
}

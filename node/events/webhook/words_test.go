package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

func TestCallOutcomes(t *testing.T) {
	for want, results := range map[outcome][]callResult{
		delivered: {{status: 200}, {status: 204}},
		failed: {{status: 400}, {status: 401}, {status: 404}, {status: 422}, {status: 500}, {status: 503}, {status: 429}, {status: 301},
			{err: errors.New("x")}, {err: context.DeadlineExceeded}},
		gone:    {{status: 410}},
		aborted: {{err: context.Canceled}},
	} {
		for _, res := range results {
			if got := res.outcome(); got != want {
				t.Errorf("%+v: got %d, want %d", res, got, want)
			}
		}
	}
}

func TestParseRetryAfter(t *testing.T) {
	now := time.Date(2026, 1, 4, 12, 0, 0, 0, time.UTC)
	for value, want := range map[string]time.Duration{
		"": 0, "7": 7 * time.Second, "-7": 0, "soon": 0, "Sun, 04 Jan 2026 12:00:30 GMT": 30 * time.Second, "Sun, 04 Jan 2026 11:00:00 GMT": 0,
	} {
		if got := parseRetryAfter(value, now); got != want {
			t.Errorf("%q: got %v, want %v", value, got, want)
		}
	}
}

func TestEventFilters(t *testing.T) {
	message := func(text string) *account.Event { return &account.Event{Name: "message", Payload: []byte(text)} }
	inGroup := message(`{"chat":"1@g.us","type":"text","text":"hola","is_group":true,"phone":"549"}`)
	private := message(`{"chat":"549@s.whatsapp.net","type":"text","text":"hola","phone":"549"}`)
	picture := message(`{"chat":"549@s.whatsapp.net","type":"image","text":null,"phone":"549"}`)
	for _, row := range []struct {
		name string
		w    account.Webhook
		e    *account.Event
		want bool
	}{
		{"all", account.Webhook{Events: []string{"*"}}, private, true},
		{"wildcard excludes QR codes", account.Webhook{Events: []string{"*"}}, &account.Event{Name: "session.qr"}, false},
		{"a QR code by name", account.Webhook{Events: []string{"*", "session.qr"}}, &account.Event{Name: "session.qr"}, true},
		{"another name", account.Webhook{Events: []string{"message.ack"}}, private, false},
		{"groups are ignored", account.Webhook{Events: []string{"*"}, Ignore: []string{"@g.us"}}, inGroup, false},
		{"groups are ignored, private chat", account.Webhook{Events: []string{"*"}, Ignore: []string{"@g.us"}}, private, true},
		{"the hub: a text", account.Webhook{Events: []string{"*"}, Format: "hub"}, private, true},
		{"the hub: a picture", account.Webhook{Events: []string{"*"}, Format: "hub"}, picture, false},
		{"the hub: a group", account.Webhook{Events: []string{"*"}, Format: "hub"}, inGroup, false},
		{"the hub: an outgoing message", account.Webhook{Events: []string{"*"}, Format: "hub"}, &account.Event{Name: "message.sent"}, false},
	} {
		if got := (&hook{Webhook: row.w}).wants(row.e); got != row.want {
			t.Errorf("%s: %v", row.name, got)
		}
	}
}

// The hub's body has exactly the four fields that central-hub reads.
func TestHubBody(t *testing.T) {
	for payload, from := range map[string]string{
		`{"type":"text","text":"¿hola?","from":"5491100000001@s.whatsapp.net","phone":"5491100000001"}`: "5491100000001",
		`{"type":"text","text":"¿hola?","from":"700000000000001@lid","phone":null}`:                     "700000000000001@lid",
	} {
		e := &account.Event{Name: "message", At: time.Unix(1767530096, 0), Payload: []byte(payload)}
		body, err := encodeBody(&hook{Webhook: account.Webhook{Format: "hub"}}, 51, e)
		want := `{"cliente_id":51,"from":"` + from + `","message":"¿hola?","timestamp":1767530096}`
		if err != nil || string(body) != want {
			t.Errorf("%s, %v, want %s", body, err, want)
		}
	}
}

func TestInvalidWebhooks(t *testing.T) {
	service := &Desk{Gate: netguard.New(false)}
	good := account.Webhook{URL: "https://1.1.1.1/x", Events: []string{"*"}, Signature: "standard", Format: "event", Media: "link"}
	if err := service.validate(&good, new(account.Webhook)); err != nil {
		t.Error(err)
	}
	for wantErr, change := range map[string]func(*account.Webhook){
		"url must":                func(w *account.Webhook) { w.URL = "ftp://x" },
		"no public address":       func(w *account.Webhook) { w.URL = "http://127.0.0.1:80/" },
		"public address - name":   func(w *account.Webhook) { w.URL = "http://localhost:3012/" },
		"--webhook-allow-private": func(w *account.Webhook) { w.URL = "http://[::ffff:10.0.0.1]/" },
		"leads to no public":      func(w *account.Webhook) { w.URL = "http://169.254.169.254/latest" },
		"url: it leads to no":     func(w *account.Webhook) { w.URL = "http://[fe80::1%25lo]/" },
		"events must":             func(w *account.Webhook) { w.Events = nil },
		"signature must":          func(w *account.Webhook) { w.Signature = "sha1" },
		"format must":             func(w *account.Webhook) { w.Format = "xml" },
		"set by session-manager":  func(w *account.Webhook) { w.Headers = map[string]string{"Webhook-Id": "1"} },
		"is no header":            func(w *account.Webhook) { w.Headers = map[string]string{"X": "a\r\nY: b"} },
	} {
		w := good
		change(&w)
		if err := service.validate(&w, new(account.Webhook)); !errors.Is(err, account.ErrInvalidWebhook) || !strings.Contains(err.Error(), wantErr) {
			t.Errorf("%q: %v", wantErr, err)
		}
	}
}

// Pausing a webhook doesn't resolve its URL again.
func TestUnchangedURLIsNotChecked(t *testing.T) {
	w := account.Webhook{URL: "http://127.0.0.1/", Events: []string{"*"}, Signature: "standard", Format: "event", Media: "link"}
	if err := (&Desk{Gate: netguard.New(false)}).validate(&w, &w); err != nil {
		t.Error(err)
	}
}

// The reason for a failure is valid text for the database, and reveals neither the URL nor the name server.
func TestFailureReasons(t *testing.T) {
	for want, err := range map[string]error{
		"a?b?":                        errors.New("a\x00b\xff"),
		"refused":                     &net.OpError{Op: "dial", Addr: &net.TCPAddr{IP: net.IPv4(10, 0, 0, 1)}, Err: errors.New("refused")},
		"the name x does not resolve": &net.OpError{Op: "dial", Err: &net.DNSError{Err: "no such host", Name: "x", Server: "10.0.0.1:53"}},
		"no answer in time":           context.DeadlineExceeded,
	} {
		if got := (callResult{err: err}).reason(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The guard checks the address at dial time, because a name may resolve differently by then. Redirects aren't followed.
func TestTransportBlocksPrivateAddressesAndRedirects(t *testing.T) {
	requests := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests++
		http.Redirect(w, r, "/elsewhere", http.StatusFound)
	}))
	defer server.Close()
	e := &account.Event{ID: "evt_1", Name: "message", Payload: json.RawMessage(`{}`)}
	for _, private := range []bool{false, true} {
		rt := newTransport(netguard.New(private), 1)
		c := New(Config{Transport: rt, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
		res := c.post(t.Context(), &hook{Webhook: account.Webhook{URL: server.URL, Signature: "none"}}, 51, e, 0)
		rt.CloseIdleConnections()
		var dial *net.OpError
		if !private && (!errors.Is(res.err, netguard.ErrPrivate) || !errors.As(res.err, &dial) || requests != 0) {
			t.Errorf("a private address was dialed: %+v", res)
		}
		if private && (res.status != 302 || requests != 1 || res.outcome() != failed) {
			t.Errorf("%+v after %d calls", res, requests)
		}
	}
}

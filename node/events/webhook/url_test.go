package webhook

import (
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

// An endpoint with a blank in its query gets its events, also if its webhook was stored by an earlier release. A port that doesn't exist
// is refused.
func TestEndpointsWithOddURLs(t *testing.T) {
	var got string
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got = r.URL.Query().Get("name") }))
	defer server.Close()
	tripper := transport(netguard.New(true), 0)
	c := New(Config{Transport: tripper, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	w := account.Webhook{URL: server.URL + "/?name=my hub", Events: []string{"*"}, Signature: "none", Format: "event", Media: "link"}
	e := &account.Event{ID: "evt_1", Name: "message", Payload: json.RawMessage(`{}`)}
	if a := c.post(t.Context(), &hook{Webhook: w}, 51, e, 0); a.status != 200 || got != "my hub" {
		t.Errorf("%+v, %q", a, got)
	}
	desk := &Desk{Gate: netguard.New(true)}
	if err := desk.check(&w, new(account.Webhook)); err != nil {
		t.Error(err)
	}
	for _, none := range []string{"", "http://127.0.0.1:99999/"} {
		w.URL = none
		if err := desk.check(&w, new(account.Webhook)); !errors.Is(err, account.ErrInvalidWebhook) {
			t.Errorf("%q: %v", none, err)
		}
	}
}

// The answer to a test doesn't tell which names exist in the nodes' network, and to which addresses they lead. That to a new webhook says
// only what stands in its URL.
func TestNamesInsideStayUnknown(t *testing.T) {
	private := netguard.New(false)
	c := New(Config{Transport: transport(private, 0), Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	desk := &Desk{Gate: private}
	var reasons []string
	for _, url := range []string{"http://localhost:1/", "http://no..name/"} {
		w := account.Webhook{URL: url, Events: []string{"*"}, Signature: "none", Format: "event", Media: "link"}
		if err := desk.check(&w, new(account.Webhook)); (err == nil) != strings.Contains(url, "no..name") {
			t.Errorf("%s: %v", url, err)
		}
		a := c.post(t.Context(), &hook{Webhook: w}, 51, &account.Event{ID: "evt_1", Name: "webhook.test", Payload: json.RawMessage(`{}`)}, 0)
		reasons = append(reasons, a.reason())
	}
	if reasons[0] != reasons[1] || reasons[0] != netguard.ErrPrivate.Error() {
		t.Errorf("%q", reasons)
	}
}

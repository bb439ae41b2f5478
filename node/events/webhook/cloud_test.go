package webhook

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

// cloudWebhook returns a webhook in the cloud format with default settings.
func cloudWebhook(url string) account.Webhook {
	return account.Webhook{
		Cliente: 51, URL: url, Events: []string{"message"}, Signature: "github", Format: account.FormatCloud, Media: "link", Enabled: true,
	}
}

func TestCloudFormatValidation(t *testing.T) {
	service := &Service{Guard: netguard.New(true)}
	for wantErr, change := range map[string]func(w, old *account.Webhook){
		"":                                   func(w, _ *account.Webhook) { w.Events = []string{"*", "message.sent"} },
		"group.joined is not available":      func(w, _ *account.Webhook) { w.Events = []string{"message", "group.joined"} },
		"signature must be github":           func(w, _ *account.Webhook) { w.Signature = "standard" },
		"secret must be 16 to 256":           func(w, _ *account.Webhook) { w.Secret = "fifteen letters" },
		"without leading or trailing spaces": func(w, _ *account.Webhook) { w.Secret = "a secret of some length\n" },
		"verify_token must be at most 1024":  func(w, _ *account.Webhook) { w.VerifyToken = strings.Repeat("a", 1025) },
		"verify_token requires":              func(w, _ *account.Webhook) { w.Format, w.VerifyToken = "event", "a" },
		"user_id_in_from requires":           func(w, _ *account.Webhook) { w.Format, w.UserIDInFrom = "hub", true },
		"max_attempts must be 1 to":          func(w, _ *account.Webhook) { w.MaxAttempts = 101 },
		"secret can be set only":             func(w, _ *account.Webhook) { w.Format, w.Secret = "hub", "a secret of some length" },
		"can't be changed to or":             func(_, old *account.Webhook) { old.Format = "event" },
		"or from cloud, which":               func(w, old *account.Webhook) { old.Format, w.Format = "cloud", "hub" },
		"format must be event, hub":          func(w, _ *account.Webhook) { w.Format = "meta" },
	} {
		w, old := cloudWebhook("http://127.0.0.1/"), account.Webhook{}
		change(&w, &old)
		err := service.validate(&w, &old)
		if wantErr == "" && err != nil ||
			wantErr != "" && (!errors.Is(err, account.ErrInvalidWebhook) || !strings.Contains(err.Error(), wantErr)) {
			t.Errorf("%q: %v", wantErr, err)
		}
	}
}

// cloudReceiver is a Cloud API receiver. The request path selects how it responds to a challenge.
func cloudReceiver(w http.ResponseWriter, r *http.Request) {
	query, _ := url.ParseQuery(r.URL.RawQuery)
	switch {
	case r.Method != http.MethodGet || query.Get("hub.mode") != "subscribe" || query.Get("inbox") != "7" || r.Header.Get("X-Own") != "1":
		w.WriteHeader(http.StatusBadRequest)
	case query.Get("hub.verify_token") != "my token&":
		w.WriteHeader(http.StatusForbidden)
	case r.URL.Path == "/longer":
		_, _ = io.WriteString(w, query.Get("hub.challenge")+"\n")
	case r.URL.Path == "/silent":
	case r.URL.Path == "/away":
		panic(http.ErrAbortHandler)
	default:
		_, _ = io.WriteString(w, query.Get("hub.challenge"))
	}
}

// An endpoint has to echo a challenge before its webhook is stored, and again when the URL or the token changes.
func TestCloudEndpointMustEchoChallenge(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(cloudReceiver))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, 0)
	defer server.Close()
	guard := netguard.New(true)
	store := newFakeStore()
	registry := NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler))
	rt := NewTransport(guard, 1)
	defer rt.CloseIdleConnections()
	dispatcher := New(Config{Registry: registry, Transport: rt, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	service := &Service{Registry: registry, DeadLetterStore: store, Dispatcher: dispatcher, Guard: guard}

	var created account.Webhook
	for path, wantErr := range map[string]string{
		"/?inbox=7": "", "/": "returned 400", "/longer?inbox=7": "not exactly hub.challenge", "/silent?inbox=7": "not exactly hub.challenge",
		"/away?inbox=7": "EOF",
	} {
		w := cloudWebhook(server.URL + path)
		w.VerifyToken, w.Headers = "my token&", map[string]string{"X-Own": "1"}
		w, err := service.Create(t.Context(), w, account.StartPoint{})
		if _, stored := store.webhooks[w.ID]; stored != (wantErr == "") {
			t.Errorf("%s: stored = %t", path, stored)
		}
		if wantErr == "" {
			created = w
		}
		if wantErr == "" && err != nil || wantErr != "" && (!errors.Is(err, account.ErrUnverified) || !strings.Contains(err.Error(), wantErr)) {
			t.Errorf("%s: got %v, want %q", path, err, wantErr)
		}
	}
	for wantErr, change := range map[string]func(w *account.Webhook){
		"returned 400": func(w *account.Webhook) { w.URL = server.URL + "/elsewhere" },
		"returned 403": func(w *account.Webhook) { w.VerifyToken = "another" },
	} {
		_, err := service.Change(t.Context(), 51, created.ID, change)
		if !errors.Is(err, account.ErrUnverified) || !strings.Contains(err.Error(), wantErr) {
			t.Errorf("Change: got %v, want %q", err, wantErr)
		}
	}
	server.Close() // other changes must not contact the endpoint
	const customSecret = "a secret of its own"
	changed, err := service.Change(t.Context(), 51, created.ID, func(w *account.Webhook) { w.Secret = customSecret })
	if err != nil || changed.Secret != customSecret || changed.PreviousSecret != created.Secret ||
		!changed.PreviousSecretExpires.After(time.Now()) {
		t.Errorf("changing the secret: got %+v, %v", changed, err)
	}
}

// The body is signed with the literal secret, and after a rotation with each secret in turn. There is no Standard
// Webhooks signature.
func TestCloudFormatSignature(t *testing.T) {
	w, now, body := cloudWebhook(""), time.Now(), []byte(`{"object":"whatsapp_business_account"}`)
	w.Secret, w.PreviousSecret, w.PreviousSecretExpires = "whsec_not base64", "the former secret", now.Add(time.Hour)
	for tries, secret := range []string{w.Secret, w.PreviousSecret, w.Secret} {
		header := make(http.Header)
		if err := sign(header, &w, "evt_1", now, body, tries); err != nil {
			t.Fatal(err)
		}
		mac := hmac.New(sha256.New, []byte(secret))
		mac.Write(body)
		got := header.Get("X-Hub-Signature-256")
		if got != "sha256="+hex.EncodeToString(mac.Sum(nil)) || strings.Contains(fmt.Sprint(header), "webhook-signature") {
			t.Errorf("try %d: %v", tries, header)
		}
	}
}

// In the cloud format, POST /webhooks/{id}/test sends a message.
func TestCloudFormatTestEvent(t *testing.T) {
	r := &receiver{}
	store := newFakeStore()
	store.webhooks["wh_1"] = cloudWebhook("http://127.0.0.1/")
	registry := NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler))
	dispatcher := New(Config{Registry: registry, Transport: r, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	service := &Service{Registry: registry, Dispatcher: dispatcher}
	if attempt, err := service.Test(t.Context(), 51, "wh_1", "5491100000051"); err != nil || attempt.Status != 200 {
		t.Fatal(attempt, err)
	}
	if body := string(r.received()[0].body); !strings.Contains(body, `{"display_phone_number":"5491100000051"`) ||
		!strings.Contains(body, `"from":"12025550100"`) || !strings.Contains(body, `"text":{"body":"webhook.test"}`) {
		t.Error(body)
	}
}

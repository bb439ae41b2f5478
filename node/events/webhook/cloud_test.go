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

// cloud returns a webhook of format cloud with the defaults.
func cloud(url string) account.Webhook {
	return account.Webhook{
		Cliente: 51, URL: url, Events: []string{"message"}, Signature: "github", Format: account.FormatCloud, Media: "link", Enabled: true,
	}
}

func TestSettingsOfFormatCloud(t *testing.T) {
	desk := &Desk{Gate: netguard.New(true)}
	for says, change := range map[string]func(w, was *account.Webhook){
		"":                          func(w, _ *account.Webhook) { w.Events = []string{"*", "message.sent"} },
		"group.joined has no form":  func(w, _ *account.Webhook) { w.Events = []string{"message", "group.joined"} },
		"signature must be github":  func(w, _ *account.Webhook) { w.Signature = "standard" },
		"secret has 16 to 256":      func(w, _ *account.Webhook) { w.Secret = "fifteen letters" },
		"no space around":           func(w, _ *account.Webhook) { w.Secret = "a secret of some length\n" },
		"verify_token has 1024":     func(w, _ *account.Webhook) { w.VerifyToken = strings.Repeat("a", 1025) },
		"verify_token is for":       func(w, _ *account.Webhook) { w.Format, w.VerifyToken = "event", "a" },
		"user_id_in_from requires":  func(w, _ *account.Webhook) { w.Format, w.UserIDInFrom = "hub", true },
		"max_attempts must be 1 to": func(w, _ *account.Webhook) { w.MaxAttempts = 101 },
		"secret can be chosen":      func(w, _ *account.Webhook) { w.Format, w.Secret = "hub", "a secret of some length" },
		"can't be changed to or":    func(_, was *account.Webhook) { was.Format = "event" },
		"or from cloud, whose":      func(w, was *account.Webhook) { was.Format, w.Format = "cloud", "hub" },
		"format must be event, hub": func(w, _ *account.Webhook) { w.Format = "meta" },
	} {
		w, was := cloud("http://127.0.0.1/"), account.Webhook{}
		change(&w, &was)
		err := desk.check(&w, &was)
		if says == "" && err != nil || says != "" && (!errors.Is(err, account.ErrInvalidWebhook) || !strings.Contains(err.Error(), says)) {
			t.Errorf("%q: %v", says, err)
		}
	}
}

// software is a program for the Cloud API. Its path says how it answers a challenge.
func software(w http.ResponseWriter, r *http.Request) {
	asks, _ := url.ParseQuery(r.URL.RawQuery)
	switch {
	case r.Method != http.MethodGet || asks.Get("hub.mode") != "subscribe" || asks.Get("inbox") != "7" || r.Header.Get("X-Own") != "1":
		w.WriteHeader(http.StatusBadRequest)
	case asks.Get("hub.verify_token") != "my token&":
		w.WriteHeader(http.StatusForbidden)
	case r.URL.Path == "/longer":
		_, _ = io.WriteString(w, asks.Get("hub.challenge")+"\n")
	case r.URL.Path == "/silent":
	case r.URL.Path == "/away":
		panic(http.ErrAbortHandler)
	default:
		_, _ = io.WriteString(w, asks.Get("hub.challenge"))
	}
}

// An endpoint has to echo a challenge before its webhook is stored, and again when the URL or the token changes.
func TestVerification(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(software))
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, 0)
	defer server.Close()
	open := netguard.New(true)
	store := newFakeStore()
	registry := NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler))
	tripper := transport(open, 1)
	defer tripper.CloseIdleConnections()
	courier := New(Config{Registry: registry, Transport: tripper, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	desk := &Desk{Registry: registry, Letters: store, Courier: courier, Gate: open}

	var made account.Webhook
	for path, says := range map[string]string{
		"/?inbox=7": "", "/": "answered 400", "/longer?inbox=7": "not with hub.challenge alone", "/silent?inbox=7": "not with hub.challenge",
		"/away?inbox=7": "EOF",
	} {
		w := cloud(server.URL + path)
		w.VerifyToken, w.Headers = "my token&", map[string]string{"X-Own": "1"}
		w, err := desk.Create(t.Context(), w, account.From{})
		if _, stored := store.webhooks[w.ID]; stored != (says == "") {
			t.Errorf("%s: stored: %t", path, stored)
		}
		if says == "" {
			made = w
		}
		if says == "" && err != nil || says != "" && (!errors.Is(err, account.ErrUnverified) || !strings.Contains(err.Error(), says)) {
			t.Errorf("%s: %v, want %q", path, err, says)
		}
	}
	for says, change := range map[string]func(w *account.Webhook){
		"answered 400": func(w *account.Webhook) { w.URL = server.URL + "/elsewhere" },
		"answered 403": func(w *account.Webhook) { w.VerifyToken = "another" },
	} {
		_, err := desk.Change(t.Context(), 51, made.ID, change)
		if !errors.Is(err, account.ErrUnverified) || !strings.Contains(err.Error(), says) {
			t.Errorf("a change: %v, want %q", err, says)
		}
	}
	server.Close() // nobody is asked for anything else
	const own = "a secret of its own"
	changed, err := desk.Change(t.Context(), 51, made.ID, func(w *account.Webhook) { w.Secret = own })
	if err != nil || changed.Secret != own || changed.Former != made.Secret || !changed.FormerEnds.After(time.Now()) {
		t.Errorf("another secret: %+v, %v", changed, err)
	}
}

// A body is signed with the secret as it stands, and after a rotation with each secret in turn. Nothing of Standard Webhooks is signed.
func TestSignatureOfFormatCloud(t *testing.T) {
	w, now, body := cloud(""), time.Now(), []byte(`{"object":"whatsapp_business_account"}`)
	w.Secret, w.Former, w.FormerEnds = "whsec_not base64", "the former secret", now.Add(time.Hour)
	for tries, secret := range []string{w.Secret, w.Former, w.Secret} {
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

// What POST /webhooks/{id}/test sends is a message.
func TestTestOfFormatCloud(t *testing.T) {
	r := &receiver{}
	store := newFakeStore()
	store.webhooks["wh_1"] = cloud("http://127.0.0.1/")
	registry := NewRegistry(store, store, store.publish, slog.New(slog.DiscardHandler))
	courier := New(Config{Registry: registry, Transport: r, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	desk := &Desk{Registry: registry, Courier: courier}
	if status, reason, err := desk.Test(t.Context(), 51, "wh_1", "5491100000051"); status != 200 || err != nil {
		t.Fatal(status, reason, err)
	}
	if body := string(r.got()[0].body); !strings.Contains(body, `{"display_phone_number":"5491100000051"`) ||
		!strings.Contains(body, `"from":"12025550100"`) || !strings.Contains(body, `"text":{"body":"webhook.test"}`) {
		t.Error(body)
	}
}

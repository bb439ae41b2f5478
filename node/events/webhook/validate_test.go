package webhook

import (
	"errors"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

func TestInvalidWebhooks(t *testing.T) {
	service := &Service{Guard: netguard.New(false)}
	good := account.Webhook{URL: "https://1.1.1.1/x", Events: []string{"*"}, Signature: "standard", Format: "event", Media: "link"}
	if err := service.validate(&good, new(account.Webhook)); err != nil {
		t.Error(err)
	}
	for wantErr, change := range map[string]func(*account.Webhook){
		"url must":                     func(w *account.Webhook) { w.URL = "ftp://x" },
		"no public address":            func(w *account.Webhook) { w.URL = "http://127.0.0.1:80/" },
		"public address; use":          func(w *account.Webhook) { w.URL = "http://localhost:3012/" },
		"--webhook-allow-private":      func(w *account.Webhook) { w.URL = "http://[::ffff:10.0.0.1]/" },
		"has no public":                func(w *account.Webhook) { w.URL = "http://169.254.169.254/latest" },
		"url: the host has no":         func(w *account.Webhook) { w.URL = "http://[fe80::1%25lo]/" },
		"events must":                  func(w *account.Webhook) { w.Events = nil },
		"signature must":               func(w *account.Webhook) { w.Signature = "sha1" },
		"format must":                  func(w *account.Webhook) { w.Format = "xml" },
		"X must be at most 1024":       func(w *account.Webhook) { w.Headers = map[string]string{"X": strings.Repeat("a", 1025)} },
		"ignore can have at most 50":   func(w *account.Webhook) { w.Ignore = strings.Fields(strings.Repeat("a ", 51)) },
		"is reserved":                  func(w *account.Webhook) { w.Headers = map[string]string{"Webhook-Id": "1"} },
		"has an invalid name or value": func(w *account.Webhook) { w.Headers = map[string]string{"X": "a\r\nY: b"} },
	} {
		w := good
		change(&w)
		if err := service.validate(&w, new(account.Webhook)); !errors.Is(err, account.ErrInvalidWebhook) ||
			!strings.Contains(err.Error(), wantErr) {
			t.Errorf("%q: %v", wantErr, err)
		}
	}
}

// Pausing a webhook doesn't resolve its URL again.
func TestUnchangedURLIsNotChecked(t *testing.T) {
	w := account.Webhook{URL: "http://127.0.0.1/", Events: []string{"*"}, Signature: "standard", Format: "event", Media: "link"}
	if err := (&Service{Guard: netguard.New(false)}).validate(&w, &w); err != nil {
		t.Error(err)
	}
}

package router

import (
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/api"
)

// The latest hub's page calls these three routes without naming an account.
func TestDefaultAccount(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.QRRequired, QR: "code"})
	w := newFixture()
	w.session = s
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, func(c *Config) { c.DefaultCliente = 51 })
	for _, call := range []struct{ method, path, want string }{
		{"GET", "/status", `"state":"QR_REQUIRED","status":"QR_REQUIRED"`},
		{"GET", "/qr-code", `{"qr":"data:image/png;base64,`},
		{"POST", "/connect", `{"success":true,"state":"QR_REQUIRED","alreadyConnected":false}`},
	} {
		if got := fetch(t, call.method, "http://"+r.public+call.path, ""); got.code != 200 || !strings.Contains(got.body, call.want) {
			t.Errorf("%s: %d %s", call.path, got.code, got.body)
		}
	}
	// An explicit header overrides the default.
	if got := fetch(t, "GET", "http://"+r.public+"/status", "", "X-Cliente-Id: 51x"); got.code != 400 {
		t.Errorf("invalid header: got %d %s, want 400", got.code, got.body)
	}
	without := start(t, w, nil)
	if got := fetch(t, "GET", "http://"+without.public+"/status", ""); got.code != 400 || !strings.Contains(got.body, "MISSING_HEADER") {
		t.Errorf("without a default: %d %s", got.code, got.body)
	}
}

func TestQRCodePageForBrowsers(t *testing.T) {
	t.Parallel()
	browser := "Accept: text/html,application/xhtml+xml,*/*;q=0.8"
	s := newFakeSession(account.Snapshot{State: account.Initializing})
	w := newFixture()
	w.session = s
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for _, step := range []struct {
		now  account.Snapshot
		want string
	}{
		{account.Snapshot{State: account.Initializing}, "Please wait"},
		{account.Snapshot{State: account.QRRequired, QR: "code"}, `<img src="data:image/png;base64,`},
		{account.Snapshot{State: account.Ready}, "Connected"},
	} {
		s.setSnapshot(step.now)
		got := fetch(t, "GET", "http://"+r.public+"/qr-code", "", cliente, browser)
		if got.code != 200 || !strings.Contains(got.body, step.want) || !strings.HasPrefix(got.header.Get("Content-Type"), "text/html") ||
			got.header.Get("Cache-Control") != "no-store" || !strings.Contains(got.header.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: %d %v %s", step.now.State, got.code, got.header, got.body)
		}
	}
	if got := fetch(t, "GET", "http://"+r.public+"/qr-code", "", "X-Cliente-Id: 0", browser); got.code != 400 ||
		!strings.Contains(got.body, "INVALID_HEADER") {
		t.Errorf("invalid account: got %d %s, want 400", got.code, got.body)
	}
	if got := fetch(t, "GET", "http://"+r.public+"/qr-code", "", cliente); got.code != 409 || !strings.Contains(got.body, "QR_NOT_REQUIRED") {
		t.Errorf("without Accept: got %d %s, want 409", got.code, got.body)
	}
}

// The QR code is available as an image, or as text for programs that render it themselves, both by frame and by HTTP
// between nodes.
func TestQRCodeFormats(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	second.fixture.session = newFakeSession(account.Snapshot{State: account.QRRequired, QR: "code"})
	first := start(t, ownedBy(second.peer), nil)
	picture, err := api.PNG("code")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct{ path, accept, kind, prefix string }{
		{"/qr-code", "image/png", "image/png", string(picture)},
		{"/qr?format=png", "*/*", "image/png", string(picture)},
		{"/qr", "text/plain", "text/plain", "code"},
		{"/qr-code?format=raw", "text/html", "text/plain", "code"},
		{"/qr-code", "application/json", "application/json", `{"qr":"data:image/png;base64,`},
		{"/qr", "text/html", "application/json", `{"state":"QR_REQUIRED"`},
	} {
		for _, header := range []string{"X-Of: none", "Prefer: wait=1"} { // Prefer makes the request use HTTP instead of a frame
			got := fetch(t, "GET", "http://"+first.public+row.path, "", cliente, "Accept: "+row.accept, header)
			if got.code != 200 || !strings.HasPrefix(got.header.Get("Content-Type"), row.kind) || !strings.HasPrefix(got.body, row.prefix) {
				t.Errorf("%s as %s, %s: %d %s %.40q", row.path, row.accept, header, got.code, got.header.Get("Content-Type"), got.body)
			}
		}
	}
	if got := fetch(t, "GET", "http://"+first.public+"/qr?format=gif", "", cliente); got.code != 400 {
		t.Errorf("unknown format: got %d, want 400", got.code)
	}
	second.fixture.session = newFakeSession(account.Snapshot{State: account.Ready})
	if got := fetch(t, "GET", "http://"+first.public+"/qr?format=png", "", cliente); got.code != 409 ||
		!strings.Contains(got.body, "QR_NOT_REQUIRED") {
		t.Errorf("paired account: got %d %s, want 409", got.code, got.body)
	}
}

package router

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/router/api"
)

// The newest hub's own page calls these three without naming a cliente.
func TestFaultD6DefaultCliente(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.QRRequired, QR: "code"})
	w := newWorld()
	w.session = s
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, func(c *Config) { c.DefaultCliente = 51 })
	for _, call := range []struct{ method, path, want string }{
		{"GET", "/status", `"state":"QR_REQUIRED","status":"QR_REQUIRED"`},
		{"GET", "/qr-code", `{"qr":"data:image/png;base64,`},
		{"POST", "/connect", `{"success":true,"state":"QR_REQUIRED","alreadyConnected":false}`},
	} {
		if got := ask(t, call.method, "http://"+r.public+call.path, ""); got.code != 200 || !strings.Contains(got.body, call.want) {
			t.Errorf("%s: %d %s", call.path, got.code, got.body)
		}
	}
	// Who names a cliente means that one.
	if got := ask(t, "GET", "http://"+r.public+"/status", "", "X-Cliente-Id: 51x"); got.code != 400 {
		t.Errorf("a header that is wrong: %d %s", got.code, got.body)
	}
	without := start(t, w, nil)
	if got := ask(t, "GET", "http://"+without.public+"/status", ""); got.code != 400 || !strings.Contains(got.body, "MISSING_HEADER") {
		t.Errorf("without a default: %d %s", got.code, got.body)
	}
}

func TestFaultD6PageForABrowser(t *testing.T) {
	t.Parallel()
	browser := "Accept: text/html,application/xhtml+xml,*/*;q=0.8"
	s := newFakeSession(account.Snapshot{State: account.Initializing})
	w := newWorld()
	w.session = s
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for _, step := range []struct {
		now  account.Snapshot
		want string
	}{
		{account.Snapshot{State: account.Initializing}, "Please wait"},
		{account.Snapshot{State: account.QRRequired, QR: "code"}, `<img src="data:image/png;base64,`},
		{account.Snapshot{State: account.Ready}, "Connected"},
	} {
		s.to(step.now)
		got := ask(t, "GET", "http://"+r.public+"/qr-code", "", cliente, browser)
		if got.code != 200 || !strings.Contains(got.body, step.want) || !strings.HasPrefix(got.header.Get("Content-Type"), "text/html") ||
			got.header.Get("Cache-Control") != "no-store" || !strings.Contains(got.header.Get("Content-Security-Policy"), "default-src 'none'") {
			t.Errorf("%s: %d %v %s", step.now.State, got.code, got.header, got.body)
		}
	}
	if got := ask(t, "GET", "http://"+r.public+"/qr-code", "", "X-Cliente-Id: 0", browser); got.code != 400 ||
		!strings.Contains(got.body, "INVALID_HEADER") {
		t.Errorf("a refusal: %d %s", got.code, got.body)
	}
	if got := ask(t, "GET", "http://"+r.public+"/qr-code", "", cliente); got.code != 409 || !strings.Contains(got.body, "QR_NOT_REQUIRED") {
		t.Errorf("a program: %d %s", got.code, got.body)
	}
}

// The code comes as a picture, or as text, for programs that show it themselves. A request that went by HTTP, as the first one to a node
// does, once got JSON in place of the text, and a picture of that JSON.
func TestQRCodeInAnyForm(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	two.world.session = newFakeSession(account.Snapshot{State: account.QRRequired, QR: "code"})
	one := start(t, elsewhere(two.peer), nil)
	picture, err := api.PNG("code")
	if err != nil {
		t.Fatal(err)
	}
	for _, row := range []struct{ path, accept, kind, begins string }{
		{"/qr-code", "image/png", "image/png", string(picture)},
		{"/qr?format=png", "*/*", "image/png", string(picture)},
		{"/qr", "text/plain", "text/plain", "code"},
		{"/qr-code?format=raw", "text/html", "text/plain", "code"},
		{"/qr-code", "application/json", "application/json", `{"qr":"data:image/png;base64,`},
		{"/qr", "text/html", "application/json", `{"state":"QR_REQUIRED"`},
	} {
		for _, more := range []string{"X-Of: none", "Prefer: wait=1"} { // with which a request goes by HTTP
			got := ask(t, "GET", "http://"+one.public+row.path, "", cliente, "Accept: "+row.accept, more)
			if got.code != 200 || !strings.HasPrefix(got.header.Get("Content-Type"), row.kind) || !strings.HasPrefix(got.body, row.begins) {
				t.Errorf("%s as %s, %s: %d %s %.40q", row.path, row.accept, more, got.code, got.header.Get("Content-Type"), got.body)
			}
		}
	}
	if got := ask(t, "GET", "http://"+one.public+"/qr?format=gif", "", cliente); got.code != 400 {
		t.Errorf("another form: %d", got.code)
	}
	two.world.session = newFakeSession(account.Snapshot{State: account.Ready})
	if got := ask(t, "GET", "http://"+one.public+"/qr?format=png", "", cliente); got.code != 409 ||
		!strings.Contains(got.body, "QR_NOT_REQUIRED") {
		t.Errorf("where none is due: %d %s", got.code, got.body)
	}
}

// An owner of the release before answers a request by HTTP with JSON, of which no picture is made.
func TestQRCodeOfAnOldNode(t *testing.T) {
	t.Parallel()
	old := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json; charset=utf-8")
		_, _ = io.WriteString(w, `{"qr":"data:image/png;base64,"}`)
	}))
	defer old.Close()
	r := start(t, elsewhere(old.Listener.Addr().String()), func(c *Config) { c.Limits.Look = 2 * time.Second })
	for _, format := range []string{"png", "raw"} {
		got := ask(t, "GET", "http://"+r.public+"/qr?format="+format, "", cliente)
		if got.code != 503 || got.header.Get("Retry-After") == "" || !strings.Contains(got.body, "OWNER_UNAVAILABLE") {
			t.Errorf("%s: %d %s", format, got.code, got.body)
		}
	}
}

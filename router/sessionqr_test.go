package router

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/peer"
)

func TestSessionQRFormats(t *testing.T) {
	t.Parallel()
	owner := startOwner(t, nil)
	owner.fixture.session = newFakeSession(account.Snapshot{
		State: account.QRRequired, QR: "code", QRExpires: time.Date(2026, 12, 20, 11, 2, 40, 0, time.UTC),
	})
	image, err := api.PNG("code")
	if err != nil {
		t.Fatal(err)
	}
	asJSON := `{"qr":"data:image/png;base64,` + base64.StdEncoding.EncodeToString(image) + `","expires_at":"2026-12-20T11:02:40.000Z"}`
	for _, r := range []*testNode{owner, start(t, ownedBy(owner.peer), nil)} {
		for _, row := range []struct{ query, kind, want string }{
			{"", "application/json", asJSON},
			{"?format=png", "image/png", string(image)},
			{"?format=raw", "text/plain", "code"},
		} {
			got := fetch(t, "GET", "http://"+r.public+"/session/qr"+row.query, "", cliente, "Accept: text/html")
			if got.code != 200 || got.body != row.want || !strings.HasPrefix(got.header.Get("Content-Type"), row.kind) ||
				got.header.Get("Cache-Control") != "no-store" {
				t.Errorf("%q at %s: got %d %v %.60q", row.query, r.cfg.Node, got.code, got.header, got.body)
			}
		}
		if got := fetch(t, "GET", "http://"+r.public+"/session/qr?format=gif", "", cliente); got.code != 400 {
			t.Errorf("unknown format: got %d, want 400", got.code)
		}
	}
}

func TestSessionQRExplainsAMissingCode(t *testing.T) {
	t.Parallel()
	passkey := account.Pairing{Method: account.ByPasskey, Stage: account.StageConfirm}
	for _, row := range []struct {
		snap   account.Snapshot
		status int
		code   string
	}{
		{account.Snapshot{State: account.QRRequired}, 404, "QR_NOT_AVAILABLE"},
		{account.Snapshot{State: account.Initializing, LastError: account.Interrupted}, 404, "QR_NOT_AVAILABLE"},
		{account.Snapshot{State: account.QRRequired, Pairing: passkey}, 409, "PASSKEY_REQUIRED"},
		{account.Snapshot{State: account.Ready}, 409, "QR_NOT_REQUIRED"},
		{account.Snapshot{State: account.NotInitialized, Stopped: true}, 409, "SESSION_STOPPED"},
		{account.Snapshot{State: account.DisconnectedBanned}, 409, "SESSION_NOT_READY"},
	} {
		owner := startOwner(t, nil)
		owner.fixture.session = newFakeSession(row.snap)
		r := start(t, ownedBy(owner.peer), nil)
		for _, query := range []string{"", "?format=png"} {
			got := fetch(t, "GET", "http://"+r.public+"/session/qr"+query, "", cliente, "X-Request-Id: r1")
			var body call.FullErrorBody
			temporary := row.status == 404
			if err := json.Unmarshal([]byte(got.body), &body); err != nil || got.code != row.status || body.Code != row.code ||
				body.RequestID != "r1" || body.Retryable != temporary || (got.header.Get("Retry-After") != "") != temporary {
				t.Errorf("%s: got %d %v %s, want %d %s", row.snap.State, got.code, got.header, got.body, row.status, row.code)
			}
		}
	}
}

// The owner lacks the route. Its 404 must not reach the caller, who would take it for QR_NOT_AVAILABLE.
func TestSessionQRIsRetryableWhileTheOwnerIsOlder(t *testing.T) {
	t.Parallel()
	current := startOwner(t, nil)
	older := peer.NewServer(peer.ServerConfig{
		Actions: call.NewTable(slices.DeleteFunc(current.actions(), func(a call.Action) bool { return a.Route == "GET /session/qr" })),
		Serve: func(req *call.Request) call.Response {
			req.Action = current.table.ByNumber(req.Action.Number)
			return current.serveNode(req)
		},
		Exchange: http.NotFoundHandler(), ReadTimeout: never, IdleTimeout: never, MaxHeader: 16 << 10,
	})
	l, err := net.Listen("tcp", reservedAddress(t))
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() { _ = older.Serve(l) }) // fails once the test closes the server
	t.Cleanup(func() {
		_ = older.Shutdown(context.Background())
		older.Close()
		_ = l.Close()
		serving.Wait()
	})
	r := start(t, ownedBy(l.Addr().String()), nil)
	if got := fetch(t, "GET", "http://"+r.public+"/qr-code", "", cliente); got.code != 409 {
		t.Errorf("/qr-code: got %d %s, want the owner's 409", got.code, got.body)
	}
	for _, query := range []string{"", "?format=png"} {
		got := fetch(t, "GET", "http://"+r.public+"/session/qr"+query, "", cliente)
		if got.code != 503 || !strings.Contains(got.body, `"retryable":true`) || got.header.Get("Retry-After") == "" {
			t.Errorf("%q: got %d %s, want a retryable 503", query, got.code, got.body)
		}
	}
}

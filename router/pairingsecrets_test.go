package router

import (
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// Subscribing a webhook to QR codes needs the scope of GET /qr. So does changing such a webhook, because a new URL
// would receive the codes.
func TestQRCodesForWebhooksNeedRead(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	hooks, err := keys.CreateWith(file, keys.Grant{Name: "hooks", All: true, Scopes: keys.Webhooks})
	if err != nil {
		t.Fatal(err)
	}
	reads, err := keys.CreateWith(file, keys.Grant{Name: "reads", All: true, Scopes: keys.Webhooks | keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	w.all = []account.Webhook{{ID: "wh_1", Cliente: 51, Events: []string{"session.qr"}}, {ID: "wh_2", Cliente: 51, Events: []string{"*"}}}
	r := start(t, w, func(c *Config) { c.Keys = set })
	for _, row := range []struct {
		method, path, body string
		rejected           bool
	}{
		{"POST", "/webhooks", `{"url":"https://hub.example","events":["message","session.qr"]}`, true},
		{"PATCH", "/webhooks/wh_1", `{"url":"https://hub.example"}`, true},
		{"PATCH", "/webhooks/wh_2", `{"url":"https://hub.example"}`, false},
		{"PATCH", "/webhooks/wh_2", `{"events":["session.qr"]}`, true},
		{"POST", "/webhooks", `{"url":"https://hub.example"}`, false},
	} {
		got := fetch(t, row.method, "http://"+r.public+row.path, row.body, cliente, "X-API-Key: "+hooks)
		if (got.code == 403) != row.rejected || row.rejected && !strings.Contains(got.body,
			"lacks the scope read, which is required for session.qr") {
			t.Errorf("%s %s %s: %d %s", row.method, row.path, row.body, got.code, got.body)
		}
		if got := fetch(t, row.method, "http://"+r.public+row.path, row.body, cliente, "X-API-Key: "+reads); got.code/100 != 2 {
			t.Errorf("with read: %s %s %s: %d %s", row.method, row.path, row.body, got.code, got.body)
		}
	}
}

// Passkey events need the scope control, like GET /passkey.
func TestPairingSecretsNeedControl(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	few, err := keys.CreateWith(file, keys.Grant{Name: "few", All: true, Scopes: keys.Read | keys.Webhooks})
	if err != nil {
		t.Fatal(err)
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	r := start(t, w, func(c *Config) { c.Keys = set })
	for _, row := range [][3]string{
		{"GET", "/events?types=message,session.passkey", ""}, {"GET", "/passkey", ""},
		{"POST", "/webhooks", `{"url":"https://example.com","events":["session.passkey"]}`},
	} {
		got := fetch(t, row[0], "http://"+r.public+row[1], row[2], cliente, "X-API-Key: "+few)
		if got.code != 403 || !strings.Contains(got.body, "lacks the scope control") {
			t.Errorf("%v: %d %s", row, got.code, got.body)
		}
	}
	for query, want := range map[string]string{
		"": "message", "types=*": "session.qr", "types=message&types=*": "session.qr", "types=message": "message",
	} {
		req := new(call.Request)
		for _, parameter := range strings.Split(query, "&") {
			_, value, _ := strings.Cut(parameter, "=")
			req.Args = append(req.Args, call.Arg{Name: "types", Value: value})
		}
		if !dropPasskeyEvents(req, typesOf(req)) {
			t.Errorf("%q was rejected", query)
		}
		if types := typesOf(req); types.Has(account.EventPasskey) || !types.Has(want) || types.Has(account.EventPresence) {
			t.Errorf("%q becomes %v", query, types)
		}
	}
}

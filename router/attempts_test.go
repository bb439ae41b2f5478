package router

import (
	"context"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

func (s *fakeWebhooks) Attempts(ctx context.Context, c ownership.Cliente, id string, mayBeGlobal bool) ([]account.WebhookAttempt, error) {
	if mayBeGlobal {
		c = 0
	}
	attempt, err := s.Test(ctx, c, id, "")
	return []account.WebhookAttempt{*attempt}, err
}

func TestForwardedAttemptsKeepTheKeysLimitsAndStartNoAccount(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	secrets := make(map[string]string)
	for _, grant := range []keys.Grant{
		{Name: "tenant", Clientes: []ownership.Cliente{51}, Scopes: keys.Webhooks},
		{Name: "all", All: true, Scopes: keys.Webhooks | keys.Read},
		{Name: "operator", All: true, Scopes: keys.Webhooks | keys.Operator},
	} {
		secret, err := keys.CreateWith(file, grant)
		if err != nil {
			t.Fatal(err)
		}
		secrets[grant.Name] = secret
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}

	near, far := newFixture(), newFixture()
	crash := map[string]string{"response": "crash"}
	far.all = []account.Webhook{
		{ID: "wh_public", Cliente: 51, Metadata: crash}, {ID: "wh_private", Cliente: 51, Metadata: crash}, {ID: "wh_all", Metadata: crash},
	}
	near.all = far.all[:2]
	far.move(51, account.OwnerLocation{PlacementMine: true})
	near.move(51, account.OwnerLocation{PlacementAddress: start(t, far, nil).peer})
	base := "http://" + start(t, near, func(c *Config) { c.Keys = set }).public + "/webhooks/"

	const shown, hidden = `"response":"crash"`, `"duration_ms":0,"response_hidden":true`
	for _, c := range []struct {
		key, method, path string
		code              int
		want              string
	}{
		{"tenant", "GET", "wh_public/attempts", 200, shown},
		{"tenant", "GET", "wh_private/attempts", 200, hidden},
		{"operator", "GET", "wh_private/attempts", 200, shown},
		{"tenant", "POST", "wh_public/test", 200, shown},
		{"tenant", "POST", "wh_private/test", 200, hidden},
		{"operator", "POST", "wh_private/test", 200, shown},
		{"tenant", "GET", "wh_all/attempts", 404, "WEBHOOK_NOT_FOUND"},
		{"all", "GET", "wh_all/attempts", 200, hidden},
		{"tenant", "GET", "wh_all/attempts?key_covers_all=true", 400, "Unknown query parameter"},
		{"tenant", "GET", "wh_private/attempts?key_is_operator=true", 400, "Unknown query parameter"},
		{"tenant", "GET", "wh_public/attempts?event_id=evt_1", 403, "scope read"},
		{"all", "GET", "wh_public/attempts?event_id=evt_1", 200, `{"attempts":[],"payloads":[]}`},
		{"all", "GET", "wh_public/attempts?event_id=", 400, "event_id"},
	} {
		got := fetch(t, c.method, base+c.path, "", cliente, "X-API-Key: "+secrets[c.key])
		if got.code != c.code || !strings.Contains(got.body, c.want) {
			t.Errorf("%s as %s: got %d %s, want %d %s", c.path, c.key, got.code, got.body, c.code, c.want)
		}
	}

	far.mu.Lock()
	defer far.mu.Unlock()
	if far.sessionCalls != 0 {
		t.Error("the account was started")
	}
}

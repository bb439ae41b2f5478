package router

import (
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// A key can read its own grants and the OpenAPI document, unless its only scope is metrics.
func TestKeyShowsWhatItAllows(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	grants := map[string]keys.Grant{
		`{"name":"shop","clientes":"51,52","scopes":"send","chats":null,"expires_at":null}`: {
			Name: "shop", Clientes: []ownership.Cliente{51, 52}, Scopes: keys.Send},
		`{"name":"ops","clientes":"*","scopes":"read,operator","chats":null,"expires_at":null}`: {
			Name: "ops", All: true, Scopes: keys.Read | keys.Operator},
		"": {Name: "prometheus", All: true, Scopes: keys.Metrics},
	}
	apiKeys := make(map[string]string)
	for want, g := range grants {
		var err error
		if apiKeys[want], err = keys.CreateWith(file, g); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, newFixture(), func(c *Config) { c.Keys = set })
	for want, key := range apiKeys {
		status := 200
		if want == "" {
			status = 403
		}
		if got := fetch(t, "GET", "http://"+r.public+"/key", "", "X-API-Key: "+key); got.code != status || !strings.Contains(got.body, want) {
			t.Errorf("got %d %s, want %d %s", got.code, got.body, status, want)
		}
		if got := fetch(t, "GET", "http://"+r.public+"/openapi.yaml", "", "X-API-Key: "+key); got.code != status {
			t.Errorf("/openapi.yaml for %s: %d, want %d", want, got.code, status)
		}
	}
	for path, want := range map[string]int{"/key": 401, "/openapi.yaml": 401, "/docs": 200, "/docs/docs.js": 200, "/docs/nothing.js": 404,
		"/manual": 200, "/manual/": 200, "/manual/operator/backups": 200, "/manual/nothing": 404, "/llms.txt": 200,
		"/clients/session_manager.py": 200, "/clients/session-manager.ts": 200, "/clients/clients.go": 404,
		"/console/lib/api.js": 200, "/console/page.js": 404} {
		if got := fetch(t, "GET", "http://"+r.public+path, ""); got.code != want {
			t.Errorf("%s without a key: %d, want %d", path, got.code, want)
		}
	}
}

// The console needs to know that a port without keys allows everything.
func TestKeyRouteOnAPortWithoutKeys(t *testing.T) {
	t.Parallel()
	const want = `{"name":null,"clientes":"*","scopes":"read,send,control,webhooks,operator,metrics","chats":null,"expires_at":null}`
	if got := fetch(t, "GET", "http://"+start(t, newFixture(), nil).public+"/key", ""); got.code != 200 || got.body != want {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

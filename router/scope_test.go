package router

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// Each route needs one scope. A key with all other scopes is rejected, and the error names the missing one.
func TestScopesOfRoutes(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	file := filepath.Join(t.TempDir(), "keys")
	lacks, has := make(map[keys.Scopes]string), make(map[keys.Scopes]string)
	for _, s := range []keys.Scopes{keys.Read, keys.Send, keys.Control, keys.Webhooks} {
		var err error
		if has[s], err = keys.CreateWith(file, keys.Grant{Name: "has-" + s.String(), All: true, Scopes: s}); err != nil {
			t.Fatal(err)
		}
		if lacks[s], err = keys.CreateWith(file, keys.Grant{Name: "lacks-" + s.String(), All: true, Scopes: keys.TenantScopes &^ s}); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, w, func(c *Config) { c.Keys = set })
	for route, scope := range map[string]keys.Scopes{
		"GET /status": keys.Read, "GET /qr": keys.Read, "GET /qr-code": keys.Read, "POST /send": keys.Send, "POST /connect": keys.Control,
		"POST /session/restart": keys.Control, "GET /api/session-manager/sessions/sender_51": keys.Read,
		"POST /api/session-manager/sessions/sender_51/qr": keys.Control, "GET /api/whatsapp/51/status": keys.Read,
		"GET /webhooks": keys.Webhooks, "GET /chats": keys.Read,
	} {
		method, path, _ := strings.Cut(route, " ")
		got := fetch(t, method, "http://"+r.public+path, body, cliente, "X-API-Key: "+lacks[scope])
		if got.code != 403 || !strings.Contains(got.body, "lacks the scope "+scope.String()) {
			t.Errorf("%s without %s: %d %s", route, scope, got.code, got.body)
		}
		if got := fetch(t, method, "http://"+r.public+path, body, cliente, "X-API-Key: "+has[scope]); got.code == 403 {
			t.Errorf("%s with %s: %d %s", route, scope, got.code, got.body)
		}
	}
	for _, a := range slices.Concat(r.actions(), r.cloudActions()) {
		if a.Scope == 0 && a.Route != "" && a.Name != "probe" && a.Name != "page" && a.Name != "link-page" && a.Name != "chatwoot" &&
			!strings.HasPrefix(a.Route, "GET /console.") {
			t.Errorf("%s needs no scope", a.Route)
		}
	}
}

// A key with only the scope metrics, as Prometheus uses, can read /metrics and no other protected route. Operator keys
// don't need that scope.
func TestMetricsHaveAScope(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	apiKeys := make(map[keys.Scopes]string)
	for _, s := range []keys.Scopes{keys.Metrics, keys.Operator, keys.TenantScopes} {
		var err error
		if apiKeys[s], err = keys.CreateWith(file, keys.Grant{Name: "has-" + s.String()[:4], All: true, Scopes: s}); err != nil {
			t.Fatal(err)
		}
	}
	some, err := keys.CreateWith(file, keys.Grant{Name: "some", Clientes: []ownership.Cliente{51}, Scopes: keys.Read | keys.Metrics})
	if err != nil {
		t.Fatal(err)
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, newFixture(), func(c *Config) { c.Keys = set })
	for s, want := range map[keys.Scopes]int{keys.Metrics: 200, keys.Operator: 200, keys.TenantScopes: 403} {
		if got := fetch(t, "GET", "http://"+r.public+"/metrics", "", "Authorization: Bearer "+apiKeys[s]); got.code != want {
			t.Errorf("/metrics with %s: %d %s, want %d", s, got.code, got.body, want)
		}
	}
	if got := fetch(t, "GET", "http://"+r.public+"/metrics", "", "X-API-Key: "+some); got.code != 200 {
		t.Errorf("/metrics with read,metrics for one account: %d %s", got.code, got.body)
	}
	value := regexp.MustCompile(`{\w+}`)
	for _, a := range r.actions() {
		if a.Scope == 0 || a.Route == "GET /metrics" {
			continue
		}
		method, path, _ := strings.Cut(a.Route, " ")
		path = strings.Replace(value.ReplaceAllString(path, "51"), "/sessions/51", "/sessions/sender_51", 1)
		if got := fetch(t, method, "http://"+r.public+path, "", cliente, "X-API-Key: "+apiKeys[keys.Metrics]); got.code != 403 {
			t.Errorf("%s with the scope metrics: %d %s", a.Route, got.code, got.body)
		}
	}
}

// The OpenAPI document allows every scope for a new key.
func TestScopesAreDescribed(t *testing.T) {
	t.Parallel()
	schemas := parseOpenAPI(t).Components.Schemas
	all := (keys.TenantScopes | keys.Operator | keys.Metrics).String()
	pattern := schemas["CreateKeyRequest"].Properties["scopes"].AnyOf[1].Pattern
	if pattern == "" || !regexp.MustCompile(pattern).MatchString(all) {
		t.Errorf("%s doesn't match %q", all, pattern)
	}
	for scope := range strings.SplitSeq(all, ",") {
		if !slices.Contains(schemas["Scope"].Enum, any(scope)) {
			t.Errorf("the schema Scope lacks %s", scope)
		}
	}
}

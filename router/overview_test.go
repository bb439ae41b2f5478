package router

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// fakeOverviews has two failing webhooks and a missing node. It reports the requested accounts as the label of an offline one.
type fakeOverviews struct{}

func (fakeOverviews) Overview(_ context.Context, among []ownership.Cliente) (*account.Overview, error) {
	o, label := new(account.Overview), "among all"
	if among != nil {
		label = fmt.Sprint("among ", among)
	}
	o.Offline.Add(account.Problem{Label: label})
	o.FailingWebhooks.Add(account.Webhook{ID: "wh_first", Reason: "first", Secret: "whsec_hidden"})
	o.FailingWebhooks.Add(account.Webhook{ID: "wh_second"})
	return o, nil
}

func (fakeOverviews) MissingNodes(context.Context) ([]account.NodeRecord, error) {
	return []account.NodeRecord{{Name: "dead"}}, nil
}

func (fakeOverviews) DismissNode(context.Context, string) error { return nil }

func TestOverviewShowsOnlyWhatTheKeyMayRead(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	apiKeys := make(map[string]string)
	for _, g := range []keys.Grant{
		{Name: "operator", All: true, Scopes: keys.TenantScopes | keys.Operator},
		{Name: "reader", All: true, Scopes: keys.Read},
		{Name: "tenant", Clientes: []ownership.Cliente{51, 52}, Scopes: keys.TenantScopes},
		{Name: "sender", Clientes: []ownership.Cliente{51, 52}, Scopes: keys.Send},
	} {
		var err error
		if apiKeys[g.Name], err = keys.CreateWith(file, g); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	r := start(t, newFixture(), func(c *Config) { c.Keys = set })
	const noWebhooks, noNodes = `"failing_webhooks":null,"missed_events":null`, `"missing_nodes":null`
	for _, c := range []struct {
		key, request, cliente string
		status                int
		want                  []string
	}{
		{"operator", "GET /overview", "", 200, []string{"among all", "wh_second", `"name":"dead"`}},
		{"operator", "GET /overview?limit=1", "", 200,
			[]string{`"total":2,"items":[{"id":"wh_first"`, `"reason":"first","since":null,"disabled":true,"dead":0,"retrying":0,"expired":0}]`}},
		{"operator", "GET /overview?limit=0", "", 400, []string{"limit must be"}},
		{"operator", "GET /overview", "53", 200, []string{"among [53]", noNodes}},
		{"reader", "GET /overview", "", 200, []string{"among all", noWebhooks, noNodes}},
		{"tenant", "GET /overview", "", 200, []string{"among [51 52]", "wh_first", noNodes}},
		{"tenant", "GET /overview", "52", 200, []string{"among [52]"}},
		{"tenant", "GET /overview", "53", 403, []string{"not valid for this account"}},
		{"sender", "GET /overview", "", 403, []string{"lacks the scope read"}},
		{"reader", "GET /cluster/missing", "", 403, nil},
		{"reader", "DELETE /cluster/missing/dead", "", 403, nil},
		{"operator", "DELETE /cluster/missing/dead", "", 200, nil},
		{"operator", "DELETE /cluster/missing/n1", "", 404, []string{"NODE_NOT_FOUND"}},
	} {
		headers := []string{"X-API-Key: " + apiKeys[c.key]}
		if c.cliente != "" {
			headers = append(headers, "X-Cliente-Id: "+c.cliente)
		}
		method, path, _ := strings.Cut(c.request, " ")
		got := fetch(t, method, "http://"+r.public+path, "", headers...)
		ok := got.code == c.status && !strings.Contains(got.body, "whsec_")
		for _, want := range c.want {
			ok = ok && strings.Contains(got.body, want)
		}
		if !ok {
			t.Errorf("%s as %s for account %q: got %d %s, want %d with %q", c.request, c.key, c.cliente, got.code, got.body, c.status, c.want)
		}
	}
}

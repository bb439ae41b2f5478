package router

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

func (f *fakeEvents) Message(_ context.Context, _ ownership.Cliente, id, _ string) (e account.Event, ok bool, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range f.rows {
		if strings.Contains(string(e.Payload), `"`+id+`"`) {
			return e, true, nil
		}
	}
	return e, false, nil
}

// Cloud API requests may omit the version, end in a slash, pass the key in a header or the query, and contain unknown
// fields. All errors have Meta's format.
func TestCloudRequests(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "keys")
	apiKeys := make(map[string]string)
	for name, g := range map[string]keys.Grant{
		"all": {All: true, Scopes: keys.TenantScopes}, "other": {Clientes: []ownership.Cliente{52}, Scopes: keys.TenantScopes},
		"reads": {All: true, Scopes: keys.Read},
	} {
		g.Name = name
		var err error
		if apiKeys[name], err = keys.CreateWith(file, g); err != nil {
			t.Fatal(err)
		}
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	s := newFakeSession(account.Snapshot{State: account.Ready})
	w.session = s
	w.known = false
	r := start(t, w, func(c *Config) { c.Keys = set })
	const text = `{"messaging_product":"whatsapp","to":"5491100000001","text":{"body":"hola"},"x":1}`
	for _, row := range []struct {
		key, request, body string
		code               int
		want               string
	}{
		{"all", "POST /v22.0/51/messages", text, 200, `"messages":[{"id":"` + cloudapi.MessageID("3EB0ID") + `"}]`},
		{"all", "POST /51/messages/?fields=x", text, 200, `"messages":[{"id"`},
		{"reads", "GET /v13.0/51/message_templates?limit=100&access_token=KEY", "", 200,
			`"example":{"body_text":[["hola"]]}}]}],"summary":{"total_count":1`},
		{"reads", "HEAD /v13.0/51/message_templates?access_token=KEY", "", 200, ""},
		{"reads", "GET /51/subscribed_apps", "", 200, `{"data":[{"whatsapp_business_api_data":{"id":"1","name":"session-manager","link":""}}]}`},
		{"reads", "GET /v22.0/debug_token?input_token=KEY", "", 200, `"is_valid":true,"expires_at":0,"scopes":["whatsapp_business_management",`},
		{"reads", "GET /v22.0/debug_token?input_token=another", "", 200, `"is_valid":false`},

		{"", "GET /v22.0/51", "", 401, `"code":190`},
		{"", "GET /v22.0/51/nothing?access_token=wrong", "", 401, `"code":190`},
		{"", "POST /v22.0/51/messages?access_token=KEY", text, 401, `"code":190`},
		{"other", "POST /v22.0/51/messages", text, 403, `"code":200`},
		{"reads", "POST /v22.0/51/messages", text, 403, `"code":200`},
		{"all", "GET /v22.0/51/flows", "", 400, `"code":100,"error_subcode":33`},
		{"all", "PUT /v22.0/51/messages", "", 400, `"code":100,"error_subcode":33`},
		{"all", "GET /v22.0", "", 400, `"code":100,"error_subcode":33`},
		{"all", "GET /v22.0/status", "", 400, `"code":100,"error_subcode":33`},
		{"all", "GET /51x/messages", "", 400, `"code":100,"error_subcode":33`},
		{"all", "POST /v22.0/52/messages", text, 400, `"code":100,"error_subcode":33`},
		{"all", "POST /v22.0/51/messages", "[", 400, `"code":100,"error_data"`},
		{"all", "POST /v22.0/51/messages", `{"to":"1","text":{"body":"` + strings.Repeat("a", 1<<20) + `"}}`, 400, `"code":100,"error_data"`},
		{"all", "GET /v22/51", "", 404, `"code":"NOT_FOUND"`}, // no version
	} {
		method, path, _ := strings.Cut(row.request, " ")
		headers := []string{"X-Request-Id: r1"}
		key := apiKeys[row.key]
		if !strings.Contains(path, "access_token") && key != "" {
			headers = append(headers, "Authorization: Bearer "+key)
		}
		if key == "" {
			key = apiKeys["all"]
		}
		got := fetch(t, method, "http://"+r.public+strings.ReplaceAll(path, "KEY", key), row.body, headers...)
		if got.code != row.code || !strings.Contains(got.body, row.want) || method == "HEAD" && got.body != "" {
			t.Errorf("%s of %s: %d %s, want %d %s", row.request, row.key, got.code, got.body, row.code, row.want)
		}
		isMetaError := strings.HasPrefix(got.body, `{"error":{"message":"(#`) && strings.Contains(got.body, `"fbtrace_id":"r1"`)
		if got.code >= 400 && got.code != 404 && !isMetaError {
			t.Errorf("%s: %s", row.request, got.body)
		}
	}
	got := fetch(t, "POST", "http://"+r.public+"/v22.0/51/media", "a file", "Expect: 100-continue")
	if got.code != 401 || !strings.Contains(got.body, `"code":190`) {
		t.Errorf("request with Expect: got %d %s, want 401", got.code, got.body)
	}
	sorted := func(list []string) []string { return slices.Sorted(slices.Values(list)) } // separate connections report in any order
	testwait.Eventually(t, "the reports of both responses", func() bool { return slices.Equal(sorted(s.keys()), sorted(s.reportedKeys())) })
	if sent := s.messages(); len(sent) != 2 || sent[0].Text != "hola" || sent[0].MaxPaceWait != 20e9 || w.sessionCalls != 0 {
		t.Errorf("sent %+v and started %d sessions", sent, w.sessionCalls)
	}
}

package router

import (
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// keysFor returns a key file with a key for each list of accounts, and the keys as headers.
func keysFor(t *testing.T, accounts ...[]ownership.Cliente) (*keys.File, []string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "keys")
	var headers []string
	for i, list := range accounts {
		key, err := keys.Create(file, string(rune('a'+i)), false, list)
		if err != nil {
			t.Fatal(err)
		}
		headers = append(headers, "X-API-Key: "+key)
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	return set, headers
}

var wildcard = regexp.MustCompile(`\{[\w.]+\}`)

// requestFor returns the method and a path of a route. The path's wildcard is replaced by value.
func requestFor(a *call.Action, value string) (method, path string) {
	method, path, _ = strings.Cut(a.Route, " ")
	return method, wildcard.ReplaceAllString(path, value)
}

// The owner has no keys, so it can only serve these requests if they name the account in the usual way, as it expects in every release.
func TestKeyForOneAccountImpliesIt(t *testing.T) {
	t.Parallel()
	set, key := keysFor(t, []ownership.Cliente{51})
	owner := startOwner(t, nil)
	owner.fixture.events.own(t)
	r := start(t, ownedBy(owner.peer), func(c *Config) { c.Keys, c.DefaultCliente = set, 52 })
	for _, row := range []struct{ method, path, body, want string }{
		{"GET", "/status", "", `"cliente_id":51`},
		{"POST", "/send", body, `"ok":true`},
		{"POST", "/send", `{"to":"5491100000002","message":"hola","cliente_id":52}`, "INVALID_REQUEST"},
		{"GET", "/session", "", `"cliente_id":51`},
		{"POST", "/session/stop", "", `"cliente_id":51`},
		{"POST", "/webhooks", `{"url":"https://app.example/"}`, `"cliente_id":51`},
	} {
		if got := fetch(t, row.method, "http://"+r.public+row.path, row.body, key[0]); !strings.Contains(got.body, row.want) {
			t.Errorf("%s %s: got %d %s, want %s", row.method, row.path, got.code, got.body, row.want)
		}
	}
	// Only a request for one account's stream reaches the owner.
	got := fetch(t, "GET", "http://"+r.public+"/events", "", key[0], "Last-Event-ID: invalid")
	if got.code != 400 || got.header.Get("X-Session-Owner") != "n2" {
		t.Errorf("GET /events: got %d %v %s, want a response of the owner", got.code, got.header, got.body)
	}
	r.admin.Wait()
	entries, err := r.fixture.AuditEntries(t.Context(), "", "", 10)
	if err != nil || len(entries) != 2 || entries[0].Cliente != 51 || entries[1].Cliente != 51 {
		t.Errorf("got the audit entries %+v, %v, want two of account 51", entries, err)
	}
}

func TestImpliedAccountGrantsNothingMore(t *testing.T) {
	t.Parallel()
	set, key := keysFor(t, []ownership.Cliente{51}, []ownership.Cliente{51, 52})
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	r := start(t, w, func(c *Config) { c.Keys = set })
	for _, a := range r.actions() {
		if a.Scope == 0 || a.Flags&call.AnyKey != 0 {
			continue
		}
		method, path := requestFor(&a, "52")
		want := func(status int, headers ...string) {
			t.Helper()
			if got := fetch(t, method, "http://"+r.public+path, "", headers...); got.code != status {
				t.Errorf("%s: got %d %s, want %d", a.Route, got.code, got.body, status)
			}
		}
		switch {
		case a.Account == call.ByHubName:
			method, path = requestFor(&a, "sender_52")
			want(http.StatusForbidden, key[0])
		case a.Account == call.NoAccount, a.Account == call.ByPath, a.Scope == keys.Operator:
			want(http.StatusForbidden, key[0])
		default:
			want(http.StatusForbidden, key[0], "X-Cliente-Id: 52")
			want(http.StatusBadRequest, key[0], "X-Cliente-Id: ")
			switch {
			case a.Account == call.ByHeader: // a key for two accounts implies neither
				want(http.StatusBadRequest, key[1])
			case a.Route == "GET /search":
				path = "/search?q=1"
				want(http.StatusOK, key[1])
			case a.Route == "GET /overview", a.Route == "GET /usage": // covers both; see TestOverviewShowsOnlyWhatTheKeyMayRead
				want(http.StatusOK, key[1])
			default:
				want(http.StatusForbidden, key[1])
			}
		}
	}
}

func TestImpliedAccountHidesOtherWebhooks(t *testing.T) {
	t.Parallel()
	set, key := keysFor(t, []ownership.Cliente{51})
	w := newFixture()
	w.all = []account.Webhook{{ID: "wh_own", Cliente: 51}, {ID: "wh_other", Cliente: 52}, {ID: "wh_all"}}
	url := "http://" + start(t, w, func(c *Config) { c.Keys = set }).public + "/webhooks"
	if got := fetch(t, "GET", url, "", key[0]); !strings.Contains(got.body, "wh_own") || strings.Count(got.body, `"id":`) != 1 {
		t.Errorf("got %d %s, want only wh_own", got.code, got.body)
	}
	for id, want := range map[string]int{"wh_own": 200, "wh_other": 404, "wh_all": 404} {
		if got := fetch(t, "GET", url+"/"+id, "", key[0]); got.code != want {
			t.Errorf("%s: got %d %s, want %d", id, got.code, got.body, want)
		}
	}
}

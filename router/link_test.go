package router

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// fakeLinks stores link tokens. All accounts have the same state.
type fakeLinks struct {
	mu     sync.Mutex // guards the fields below
	tokens []account.LinkToken
	state  account.Linkability
	codes  int
}

func (l *fakeLinks) Put(_ context.Context, t account.LinkToken) (account.LinkToken, account.Linkability, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.tokens, func(old account.LinkToken) bool { return old.Request == t.Request }); i >= 0 {
		return l.tokens[i], account.Linkable, nil
	}
	l.tokens = append(l.tokens, t)
	return t, l.state, nil
}

func (l *fakeLinks) Find(_ context.Context, hash string) (account.LinkToken, account.Linkability, bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if i := slices.IndexFunc(l.tokens, func(t account.LinkToken) bool { return t.Hash == hash }); i >= 0 {
		return l.tokens[i], l.state, true, nil
	}
	return account.LinkToken{}, 0, false, nil
}

func (l *fakeLinks) CountPairingCode(_ context.Context, _ string, limit int) (bool, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.codes++
	return l.codes <= limit, nil
}

func (l *fakeLinks) Revoke(context.Context, ownership.Cliente) error { return nil }

func (l *fakeLinks) set(state account.Linkability, codes int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.state, l.codes = state, codes
}

// linkFixture is a node that requires API keys, and owns account 51, which is waiting to be linked.
type linkFixture struct {
	*testNode
	t       *testing.T
	links   *fakeLinks
	session *fakeSession
	expires time.Time // of the key named brief
	keys    map[string]string
}

func startLinking(t *testing.T, publicURL string) *linkFixture {
	t.Helper()
	f := &linkFixture{
		t: t, links: &fakeLinks{}, session: newFakeSession(account.Snapshot{State: account.QRRequired, QR: "2@code"}),
		expires: time.Now().Add(30 * time.Minute).Truncate(time.Second), keys: make(map[string]string),
	}
	file := filepath.Join(t.TempDir(), "keys")
	for _, g := range []keys.Grant{
		{Name: "shop", Scopes: keys.Control}, {Name: "sender", Scopes: keys.TenantScopes &^ keys.Control},
	} {
		g.Clientes = []ownership.Cliente{51}
		key, err := keys.CreateWith(file, g)
		if err != nil {
			t.Fatal(err)
		}
		f.keys[g.Name] = "X-API-Key: " + key
	}
	set, err := keys.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	w.locations[51], w.session = account.OwnerLocation{Owner: "n1", Mine: true}, f.session
	f.testNode = start(t, w, func(c *Config) {
		c.Keys, c.PublicURL = set, publicURL
		c.Stores = func() Stores {
			s := w.stores()
			s.Links = f.links
			return s
		}
	})
	f.addExpiringKey(set, &w.fakeStore) // after the router has registered for changes of the keys
	return f
}

// addExpiringKey adds the key named brief to the store, because a key in a file can't expire.
func (f *linkFixture) addExpiringKey(set *keys.File, store *fakeStore) {
	f.t.Helper()
	g := &keys.Grant{Name: "brief", Scopes: keys.Control, Clientes: []ownership.Cliente{51}}
	key, err := keys.New(g)
	if err != nil {
		f.t.Fatal(err)
	}
	f.keys[g.Name], store.keys = "X-API-Key: "+key, []account.Key{{Name: g.Name, Grants: g.Line(), Expires: f.expires}}
	shareKeys(f.t, set, store)
}

// want makes a request, and checks its status and a part of its body. It retries while the token's rate limit applies.
func (f *linkFixture) want(status int, part, route, body string, headers ...string) (got response) {
	f.t.Helper()
	method, path, _ := strings.Cut(route, " ")
	testwait.Eventually(f.t, "the rate limit to pass", func() bool {
		got = fetch(f.t, method, "http://"+f.public+path, body, headers...)
		return !strings.Contains(got.body, `"RATE_LIMITED"`)
	})
	if got.code != status || !strings.Contains(got.body, part) {
		f.t.Errorf("%s %.80s: got %d %.200s, want %d %s", route, body, got.code, got.body, status, part)
	}
	return got
}

type createdLink struct {
	URL     string
	Expires time.Time `json:"expires_at"`
}

func (f *linkFixture) create(body string, headers ...string) (link createdLink) {
	f.t.Helper()
	if err := json.Unmarshal([]byte(f.want(201, "", "POST /session/link", body, headers...).body), &link); err != nil {
		f.t.Fatal(err)
	}
	return link
}

func (l createdLink) token() string {
	_, token, _ := strings.Cut(l.URL, "#")
	return token
}

func (l createdLink) header() string { return "Authorization: Bearer " + l.token() }

func TestLinkTokenAllowsNothingElse(t *testing.T) {
	t.Parallel()
	f := startLinking(t, "")
	link := f.create("", f.keys["shop"])
	wildcard := regexp.MustCompile(`{[\w.]+}`)
	for prefix, actions := range map[string][]call.Action{"": f.actions(), "/v21.0": f.cloudActions()} {
		for _, a := range actions {
			if a.Route == "" || a.Name == "link-page" {
				continue
			}
			method, path, _ := strings.Cut(a.Route, " ")
			url := "http://" + f.public + prefix + wildcard.ReplaceAllString(path, "51")
			want := fetch(t, method, url, "", cliente).code
			if a.Scope != 0 && want != 401 {
				t.Errorf("%s without a key: got %d, want 401", a.Route, want)
			}
			for _, header := range []string{link.header(), "X-API-Key: " + link.token()} {
				if got := fetch(t, method, url, "", cliente, header); got.code != want {
					t.Errorf("%s: got %d with a link token, and %d without", a.Route, got.code, want)
				}
			}
		}
	}
	got := f.want(200, `"state":"qr","qr":"data:image/png`, "GET /link/status", "", link.header(), "X-Cliente-Id: 52")
	if got.header.Get("Cache-Control") != "no-store" || got.header.Get("X-Session-Owner") != "" {
		t.Errorf("the status has the headers %v", got.header)
	}
	for _, header := range []string{cliente, f.keys["shop"], link.header() + "a", "Authorization: Bearer lnk_" + strings.Repeat("a", 32)} {
		f.want(401, "LINK_EXPIRED", "GET /link/status", "", header)
		f.want(401, "LINK_EXPIRED", "POST /link/pairing-code", `{"phone":"5491100000051"}`, header)
	}
}

func TestCreateLinkChecksTheRequest(t *testing.T) {
	t.Parallel()
	f := startLinking(t, "https://example.com/wa")
	const route = "POST /session/link"
	f.want(403, "lacks the scope control", route, "", f.keys["sender"])
	f.want(403, "not valid for this account", route, "", f.keys["shop"], "X-Cliente-Id: 52")
	for _, value := range []string{"0", "-1", "604801", "1.5", `"soon"`, "1e30"} {
		f.want(400, "expires_in_seconds", route, `{"expires_in_seconds":`+value+"}", f.keys["shop"])
	}
	f.want(400, "Unknown field", route, `{"expires":60}`, f.keys["shop"])

	for body, lifetime := range map[string]time.Duration{"": time.Hour, "{}": time.Hour, `{"expires_in_seconds":604800}`: 168 * time.Hour} {
		before := time.Now().Truncate(time.Millisecond)
		link := f.create(body, f.keys["shop"])
		if created := link.Expires.Add(-lifetime); created.Before(before) || created.After(time.Now()) {
			t.Errorf("%q: expires at %v, want in %v", body, link.Expires, lifetime)
		}
		if !regexp.MustCompile(`^https://example\.com/wa/link#lnk_[a-z2-7]{32}$`).MatchString(link.URL) {
			t.Errorf("got the URL %s", link.URL)
		}
	}
	if link := f.create("", f.keys["brief"]); !link.Expires.Equal(f.expires) {
		t.Errorf("expires at %v, want with its key at %v", link.Expires, f.expires)
	}
	for state, code := range map[account.Linkability]string{
		account.AlreadyLinked: "SESSION_ALREADY_CONNECTED", account.LinkStopped: "SESSION_STOPPED", account.LinkBanned: "SESSION_NOT_READY",
	} {
		f.links.set(state, 0)
		f.want(409, code, route, "", f.keys["shop"])
	}
}

func TestCreateLinkIsIdempotentWithoutStoringTheToken(t *testing.T) {
	t.Parallel()
	f := startLinking(t, "")
	const key = "Idempotency-Key: order-4711"
	first := f.create("", f.keys["shop"], key)
	retry := f.want(201, first.URL, "POST /session/link", "{}", f.keys["shop"], key)
	if retry.header.Get("Idempotent-Replayed") != "true" || !strings.HasPrefix(first.URL, "/link#") {
		t.Errorf("got %s, and a retry with the headers %v", first.URL, retry.header)
	}
	f.want(422, "IDEMPOTENCY_KEY_REUSED", "POST /session/link", `{"expires_in_seconds":60}`, f.keys["shop"], key)
	withoutKey := f.create("", f.keys["shop"])
	if f.create("", f.keys["brief"], key).URL == first.URL || f.create("", f.keys["shop"]).URL == withoutKey.URL {
		t.Error("different requests got the same URL")
	}
	f.links.mu.Lock()
	stored := fmt.Sprint(f.links.tokens)
	f.links.tokens = nil
	f.links.mu.Unlock()
	if strings.Contains(stored, first.token()[4:]) || strings.Contains(stored, "order-4711") {
		t.Errorf("the store has a secret: %s", stored)
	}
	if f.create("", f.keys["shop"], key).URL == first.URL {
		t.Error("a retry revived a token that had ended")
	}
}

func TestLinkPageLimitsPairingCodesAndHidesInternalErrors(t *testing.T) {
	t.Parallel()
	f := startLinking(t, "")
	token := f.create("", f.keys["shop"]).header()
	const route, body = "POST /link/pairing-code", `{"phone":"5491100000051"}`
	f.links.set(account.Linkable, 9)
	f.want(400, "INVALID_PHONE", route, `{"phone":[]}`, token) // doesn't count
	f.want(400, "Body is not valid JSON at line 1", route, `{"phone":"1",}`, token)
	f.want(413, "BODY_TOO_LARGE", route, strings.Repeat(" ", 4096)+body, token)
	f.want(200, "ABCD-EFGH", route, body, token)
	f.want(409, "TOO_MANY_PAIRING_CODES", route, body, token)

	f.links.set(account.Linkable, 0)
	f.session.mu.Lock()
	f.session.commandErr = errors.New("proxy at 10.0.0.7 failed")
	f.session.mu.Unlock()
	f.want(503, `"message":"Linking is temporarily unavailable; retry"`, route, body, token)

	f.links.set(account.LinkStopped, 0)
	f.want(200, `"state":"blocked","qr":null`, "GET /link/status", "", token)
	f.want(409, "SESSION_NOT_READY", route, body, token)
	f.links.set(account.AlreadyLinked, 0)
	f.want(410, "LINK_USED", "GET /link/status", "", token)
	f.want(410, "LINK_USED", route, body, token)
}

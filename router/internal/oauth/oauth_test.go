package oauth

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"maps"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/router/call"
	"session-manager/router/keys"
	"session-manager/router/peer"
)

const (
	callback      = "https://assistant.example/callback?app=1"
	otherCallback = "https://other.example/callback"
	verifier      = "a-verifier-with-the-43-characters-that-it-needs"
)

type fixture struct {
	*Server
	t       *testing.T
	secrets map[string]string // API keys by name
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{&Server{Issuer: "https://example.com/wa", Callbacks: []string{callback, otherCallback}}, t, map[string]string{}}
	f.useClusterSecrets("first")

	var err error
	path := filepath.Join(t.TempDir(), "keys")
	for name, scopes := range map[string]keys.Scopes{"assistant": Scopes, "other": keys.Read, "wide": keys.TenantScopes} {
		if f.secrets[name], err = keys.CreateWith(path, keys.Grant{Name: name, All: true, Scopes: scopes}); err != nil {
			t.Fatal(err)
		}
	}
	if f.Keys, err = keys.Open(path); err != nil {
		t.Fatal(err)
	}
	return f
}

func (f *fixture) useClusterSecrets(texts ...string) {
	var secrets peer.Secrets
	for _, text := range texts {
		secrets.Keys = append(secrets.Keys, []byte(text))
	}
	auth := new(peer.Authenticator)
	auth.SetSecrets(secrets)
	f.DeriveKeys = auth.DeriveKeys
}

// change encodes params with those in the query changes replaced.
func change(params url.Values, changes string) string {
	params = maps.Clone(params)
	replaced, _ := url.ParseQuery(changes)
	maps.Copy(params, replaced)
	return params.Encode()
}

// visit makes an authorization request, and returns its status and the query that the callback gets.
func (f *fixture) visit(changes string) (int, url.Values) {
	hash := sha256.Sum256([]byte(verifier))
	req := new(call.Request)
	req.Set(call.RawQuery, change(url.Values{
		"response_type": {"code"}, "client_id": {"assistant"}, "redirect_uri": {callback}, "state": {"a&b\r\n"}, "resource": {f.resource()},
		"code_challenge": {base64.RawURLEncoding.EncodeToString(hash[:])}, "code_challenge_method": {"S256"},
	}, changes))

	resp := f.authorize(f.t.Context(), req)
	location, err := url.Parse(resp.Location)
	if err != nil {
		f.t.Fatal(err)
	}
	return resp.Status, location.Query()
}

// form returns a valid token request with a new code.
func (f *fixture) form() url.Values {
	_, query := f.visit("")
	return url.Values{"grant_type": {"authorization_code"}, "code": query["code"], "code_verifier": {verifier}, "redirect_uri": {callback},
		"client_id": {"assistant"}, "client_secret": {f.secrets["assistant"]}}
}

// redeem makes a token request, and checks its error code.
func (f *fixture) redeem(form url.Values, changes, wantError string) (access, refresh string) {
	f.t.Helper()
	var got struct {
		Error   string
		Access  string `json:"access_token"`
		Refresh string `json:"refresh_token"`
	}
	resp := f.token(f.t.Context(), &call.Request{Body: []byte(change(form, changes))})
	if err := json.Unmarshal(resp.Body, &got); err != nil || got.Error != wantError || (resp.Status == 200) != (wantError == "") {
		f.t.Errorf("%s: got %d %s, want the error %q", changes, resp.Status, resp.Body, wantError)
	}
	return got.Access, got.Refresh
}

func (f *fixture) wantValid(what, token string, want bool) {
	f.t.Helper()
	if got := string(f.KeyOf([]byte(token))) == f.secrets["assistant"]; got != want {
		f.t.Errorf("%s: valid is %t, want %t", what, got, want)
	}
}

func TestAuthorizationRedirectsOnlyToListedCallbacks(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for _, uri := range []string{"", callback + "1", "https://assistant.example/callback", callback + "&redirect_uri=" + otherCallback} {
		if status, query := f.visit("redirect_uri=" + uri); status != 400 || len(query) > 0 {
			t.Errorf("%q: got %d %v, want 400", uri, status, query)
		}
	}

	for changes, want := range map[string]string{
		"client_id=unknown": "", "resource=": "", "prompt=consent": "", "resource=" + f.Issuer: "invalid_target",
		"client_id=": "invalid_request", "code_challenge=": "invalid_request", "code_challenge_method=plain": "invalid_request",
		"response_type=token": "unsupported_response_type",
	} {
		status, q := f.visit(changes)
		isComplete := q.Get("state") == "a&b\r\n" && q.Get("iss") == f.Issuer && q.Get("app") == "1"
		if status != 302 || !isComplete || q.Get("error") != want || q.Has("code") != (want == "") {
			t.Errorf("%s: got %d %v, want a redirect with the error %q", changes, status, q, want)
		}
	}
}

func TestWrongTokenRequestsAreRejected(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	form := f.form()
	access, refresh := f.redeem(form, "", "")
	refreshing := "grant_type=refresh_token&refresh_token="
	as := func(name string) string { return "&client_id=" + name + "&client_secret=" + f.secrets[name] }

	for want, requests := range map[string][]string{
		"": {refreshing + refresh, "resource=" + f.resource()},
		"invalid_client": {
			"client_secret=", "client_secret=" + keys.Generate(), "client_secret=" + f.secrets["other"], "client_secret=" + access,
			refreshing + refresh + "&client_secret=",
		},
		"invalid_grant": {
			"code_verifier=", "code_verifier=x" + verifier, "redirect_uri=" + otherCallback, "code=smc_", "code=" + refresh, as("other"),
			refreshing + access, refreshing + refresh + as("other"),
		},
		"invalid_target":         {"resource=" + f.Issuer, refreshing + refresh + "&resource=https://other.example/mcp"},
		"invalid_request":        {"code=1&code=2"},
		"unauthorized_client":    {as("wide")},
		"unsupported_grant_type": {"grant_type=password"},
	} {
		for _, changes := range requests {
			f.redeem(form, changes, want)
		}
	}
}

func TestCodesAndTokensExpire(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f := newFixture(t)
		form := f.form()
		time.Sleep(59 * time.Second)
		access, refresh := f.redeem(form, "", "")
		time.Sleep(time.Second)
		f.redeem(form, "", "invalid_grant")

		time.Sleep(time.Hour - 2*time.Second)
		f.wantValid("in the last second", access, true)
		time.Sleep(time.Second)
		f.wantValid("after an hour", access, false)

		access, _ = f.redeem(form, "grant_type=refresh_token&refresh_token="+refresh, "")
		f.wantValid("refreshed", access, true)
	})
}

func TestTokensDependOnTheClusterSecretAndTheURL(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	form := f.form()
	access, _ := f.redeem(form, "", "")
	f.wantValid("truncated", access[:len(access)-4], false)
	if _, ok := f.open(accessToken, strings.Replace(form.Get("code"), "smc_", "sma_", 1)); ok {
		t.Error("a code passes as an access token")
	}

	f.useClusterSecrets()
	f.redeem(form, "", "temporarily_unavailable")
	f.useClusterSecrets("second")
	f.wantValid("with another cluster secret", access, false)
	f.useClusterSecrets("second", "first")
	f.wantValid("while the cluster secret is rotated", access, true)

	f.Issuer += "2"
	f.wantValid("at another URL", access, false)
}

func TestLimitedGrantStaysLimitedWhenItIsRechecked(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	wide := f.Keys.Check([]byte(f.secrets["wide"]))
	if got := f.Keys.Current(f.Keys.Current(wide.Without(^Scopes))); got.Scopes != Scopes || wide.Scopes != keys.TenantScopes {
		t.Errorf("the token has the scopes %s, and its key %s", got.Scopes, wide.Scopes)
	}
}

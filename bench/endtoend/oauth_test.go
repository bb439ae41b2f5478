package endtoend_test

import (
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/router/keys"
)

const oauthIssuer = "https://example.com/wa"

// signIn gets a code at the first node, and redeems it at the last one. The access token becomes the fixture's key.
func (f *chatKeyFixture) signIn(secret string) (refresh url.Values) {
	f.t.Helper()
	verifier := strings.Repeat("v", 128)
	hash := sha256.Sum256([]byte(verifier))
	query := url.Values{"response_type": {"code"}, "client_id": {"assistant"}, "redirect_uri": {"https://claude.ai/api/mcp/auth_callback"},
		"code_challenge": {base64.RawURLEncoding.EncodeToString(hash[:])}, "code_challenge_method": {"S256"}}
	request, _ := f.newRequest(f.nodes[0], "", "GET", "/oauth/authorize?"+query.Encode(), nil)
	response, err := http.DefaultTransport.RoundTrip(request) // doesn't follow the redirect
	f.must(err)
	defer response.Body.Close()
	location, err := response.Location()
	f.must(err)

	form := url.Values{"grant_type": {"authorization_code"}, "code": location.Query()["code"], "code_verifier": {verifier}}
	return url.Values{"grant_type": {"refresh_token"}, "refresh_token": {stringField(f.t, f.redeem(200, secret, form), "refresh_token")}}
}

// redeem makes a token request, and returns the response. A new access token becomes the fixture's key.
func (f *chatKeyFixture) redeem(status int, secret string, form url.Values) string {
	f.t.Helper()
	body := rawBody{contentType: "application/x-www-form-urlencoded", text: form.Encode()}
	request, _ := f.newRequest(f.nodes[len(f.nodes)-1], "", "POST", "/oauth/token", body)
	request.SetBasicAuth("assistant", secret)
	request.Header.Set("Expect", "100-continue")

	response, text := f.roundTrip(request)
	if response.StatusCode != status || response.Header.Get("Cache-Control") != "no-store" {
		f.t.Fatalf("got %d %v %s, want %d and no-store", response.StatusCode, response.Header, text, status)
	}
	if status == http.StatusOK {
		f.key = stringField(f.t, text, "access_token")
	}
	return text
}

// waitTool waits until each node's response to a tool call has a text.
func (f *chatKeyFixture) waitTool(name, want string) {
	f.t.Helper()
	for _, n := range f.nodes {
		testwait.Eventually(f.t, name+" to return "+want, func() bool {
			_, text := f.call(n, "POST", "/mcp", toolRequest(name, object{}))
			return strings.Contains(text, want)
		})
	}
}

func TestOAuthTokenFollowsItsKey(t *testing.T) {
	t.Parallel()
	keyFile := createKeyFile(t)
	f := startChatKeyFixture(t, "--mcp-oauth", "--public-url", oauthIssuer, "--store-key-file", keyFile)
	secret := f.key
	refresh := f.signIn(secret)

	t.Log("The token works only on /mcp, and within the key's chats.")
	f.want(401, "GET", "/key", nil)
	f.want(401, "POST", "/send", object{"to": f.ana, "message": "hello"})
	f.want(405, "GET", "/mcp", nil)
	f.wantTool("send_message", object{"to": f.ana, "text": "signed in", "idempotency_key": "1"}, false)
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, "signed in"))
	f.wantTool("send_message", object{"to": f.eva, "text": "hello"}, true, "FORBIDDEN")
	f.wantTool("read_chat", object{"chat": f.eva}, true, "FORBIDDEN")

	t.Log("Erasure and suspension apply.")
	f.wantTool("search_messages", object{"query": "parcel"}, false, f.anaText)
	f.asOperator("DELETE", "/contacts/"+f.ana+"/data", nil)
	f.secrets = append(f.secrets, f.anaText)
	f.wantTool("search_messages", object{"query": "parcel"}, false)
	f.asOperator("PATCH", "/session/plan", object{"suspended": true})
	f.waitTool("list_chats", suspendedCode)
	f.wantTool("send_message", object{"to": f.ana, "text": "hello"}, true, suspendedCode)
	f.asOperator("PATCH", "/session/plan", object{"suspended": false})

	t.Log("The token outlasts a rotation only as long as its secret does.")
	rotate := func(overlap int) string {
		return stringField(t, f.asOperator("POST", "/keys/assistant/rotate-secret", object{"overlap_seconds": overlap}), "key")
	}
	first := f.key
	f.redeem(200, rotate(3600), refresh)
	f.key = first
	f.wantTool("list_accounts", object{}, false)
	rotated := rotate(0)
	f.waitTool("list_accounts", "UNAUTHORIZED")
	f.redeem(401, secret, refresh)
	f.redeem(200, rotated, refresh)
	f.wantTool("list_accounts", object{}, false)

	t.Log("A new key with the name of a revoked one inherits no token.")
	revoked := f.key
	f.asOperator("DELETE", "/keys/assistant", nil)
	f.useKey("assistant", []int{51}, f.ana)
	f.redeem(400, f.key, refresh)
	f.redeem(401, rotated, refresh)
	f.key = revoked
	f.want(401, "POST", "/mcp", toolRequest("list_accounts", object{}))
}

func TestOAuthOnASingleNode(t *testing.T) {
	t.Parallel()
	admin := keys.Generate()
	c := startPrivate(t, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--admin-key", admin, "--public-url", oauthIssuer}})
	f := &chatKeyFixture{fixture: &fixture{Cluster: c, t: t}, c: 51, operatorKey: admin, nodes: c.Nodes()}
	node := f.nodes[0]
	restart := func() {
		_, err := node.Terminate(waitCtx(t))
		f.must(err)
		f.must(node.Start(waitCtx(t)))
	}

	t.Log("Clients discover OAuth only once it is on.")
	f.want(404, "GET", "/.well-known/oauth-authorization-server", nil)
	node.SetExtraArgs("--mcp-oauth")
	restart()
	for _, path := range []string{"", "/wa"} {
		f.want(200, "GET", "/.well-known/oauth-authorization-server"+path, nil, `"issuer":"`+oauthIssuer+`"`)
		f.want(200, "GET", "/.well-known/oauth-protected-resource"+path+"/mcp", nil, `"resource":"`+oauthIssuer+`/mcp"`)
	}
	request, _ := f.newRequest(node, "", "POST", "/mcp", nil)
	response, _ := f.roundTrip(request)
	want := `Bearer resource_metadata="` + oauthIssuer + `/.well-known/oauth-protected-resource/mcp"`
	if got := response.Header.Get("WWW-Authenticate"); got != want {
		t.Errorf("got the challenge %s, want %s", got, want)
	}

	request.Header.Set("Authorization", "Bearer expired")
	response, _ = f.roundTrip(request)
	if got := response.Header.Get("WWW-Authenticate"); got != want+`, error="invalid_token"` {
		t.Errorf("got the challenge %s for a bad token, want invalid_token", got)
	}

	t.Log("Tokens survive a restart.")
	secret := stringField(t, f.asOperator("POST", "/keys", object{"name": "assistant", "clientes": []int{51}, "scopes": "read"}), "key")
	f.key = secret
	f.waitTool("list_accounts", "structuredContent")
	refresh := f.signIn(secret)
	restart()
	f.waitTool("list_accounts", "structuredContent")
	f.redeem(200, secret, refresh)

	t.Log("The scope control lets the key call /mcp, but the token doesn't get it.")
	f.asOperator("PATCH", "/keys/assistant", object{"scopes": []string{"control"}})
	f.waitTool("list_accounts", "FORBIDDEN")
	list := object{"jsonrpc": "2.0", "id": 1, "method": "tools/list"}
	f.want(403, "POST", "/mcp", list)
	f.redeem(400, secret, refresh)
	f.key = secret
	f.want(200, "POST", "/mcp", list)
}

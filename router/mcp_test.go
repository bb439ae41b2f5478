package router

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

const listTools = `{"jsonrpc":"2.0","id":1,"method":"tools/list"}`

func toolRequest(name, arguments string) string {
	return fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":%q,"arguments":%s}}`, name, arguments)
}

// toolText returns the text of a tool's result, with the prefix "error " if the tool failed.
func toolText(t *testing.T, got response) string {
	t.Helper()
	var message struct {
		Result struct {
			IsError bool
			Content []struct{ Text string }
		}
	}
	if err := json.Unmarshal([]byte(got.body), &message); err != nil || got.code != 200 || len(message.Result.Content) == 0 {
		t.Fatalf("got %d %s, want the result of a tool", got.code, got.body)
	}
	if message.Result.IsError {
		return "error " + message.Result.Content[0].Text
	}
	return message.Result.Content[0].Text
}

// wantTool calls a tool, and checks that its result contains want.
func wantTool(t *testing.T, n *testNode, name, arguments, want string, headers ...string) {
	t.Helper()
	got := toolText(t, fetch(t, "POST", "http://"+n.public+"/mcp", toolRequest(name, arguments), headers...))
	if !strings.Contains(got, want) {
		t.Errorf("%s %s: got %s, want %s", name, arguments, got, want)
	}
}

// mcpKeys creates keys, and returns the header of each by its name.
func mcpKeys(t *testing.T, grants ...keys.Grant) (*keys.File, map[string]string) {
	t.Helper()
	path, headers := filepath.Join(t.TempDir(), "keys"), make(map[string]string)
	for _, g := range grants {
		key, err := keys.CreateWith(path, g)
		if err != nil {
			t.Fatal(err)
		}
		headers[g.Name] = "Authorization: Bearer " + key
	}
	set, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	return set, headers
}

func TestMCPKeySeesOnlyItsTools(t *testing.T) {
	t.Parallel()
	set, key := mcpKeys(t, keys.Grant{Name: "read", All: true, Scopes: keys.Read}, keys.Grant{Name: "send", All: true, Scopes: keys.Send},
		keys.Grant{Name: "control", All: true, Scopes: keys.Control},
		keys.Grant{Name: "limited", All: true, Scopes: keys.Send, Chats: []string{"5491100000002@s.whatsapp.net"}})
	n := startOwner(t, func(c *Config) { c.Keys = set })
	url := "http://" + n.public + "/mcp"
	for name, want := range map[string]string{
		"read": "find_contact get_file list_accounts list_chats list_groups read_chat search_messages wait_for_message",
		"send": "mark_read react send_message", "limited": "mark_read react send_message", "control": "",
	} {
		got := fetch(t, "POST", url, listTools, key[name])
		var list struct {
			Result struct{ Tools []struct{ Name string } }
		}
		err := json.Unmarshal([]byte(got.body), &list)
		var names []string
		for _, tool := range list.Result.Tools {
			names = append(names, tool.Name)
		}
		if slices.Sort(names); err != nil || got.code != 200 || strings.Join(names, " ") != want {
			t.Errorf("the key %s sees %v (%d, %v), want %s", name, names, got.code, err, want)
		}
		if offersURL := strings.Contains(got.body, `"url"`); offersURL != (name == "send") {
			t.Errorf("the key %s is offered file.url: %t", name, offersURL)
		}
	}
	got := fetch(t, "POST", url, toolRequest("send_message", `{"account":51,"to":"5491100000002","text":"a"}`), key["read"])
	if !strings.Contains(got.body, "unknown tool") || len(n.fixture.session.(*fakeSession).messages()) != 0 {
		t.Errorf("sending with the scope read: %d %s", got.code, got.body)
	}
}

func TestMCPToolsUseOnlyTheKeysAccounts(t *testing.T) {
	t.Parallel()
	set, key := mcpKeys(t, keys.Grant{Name: "one", Clientes: []ownership.Cliente{51}, Scopes: keys.TenantScopes},
		keys.Grant{Name: "some", Clientes: []ownership.Cliente{51, 53}, Scopes: keys.TenantScopes},
		keys.Grant{Name: "none", Clientes: []ownership.Cliente{53}, Scopes: keys.Read}, keys.Grant{Name: "all", All: true, Scopes: keys.Read})
	n := startOwner(t, func(c *Config) { c.Keys = set })
	const first = `Z","accounts":[{"account":51,"state":"READY","phone":"549","label":"Shop"}`
	wantTool(t, n, "list_accounts", `{}`, first+"]}", key["some"])
	wantTool(t, n, "list_accounts", `{}`, first+`,{"account":52`, key["all"])
	wantTool(t, n, "list_accounts", `{}`, "The user must link one", key["none"])
	wantTool(t, n, "list_chats", `{}`, `"chats":[]`, key["one"])
	wantTool(t, n, "list_chats", `{"account":52}`, "error FORBIDDEN: API key is not valid for this account; list_accounts", key["one"])
	wantTool(t, n, "list_chats", `{}`, "error FORBIDDEN", key["one"], "X-Cliente-Id: 52")
	wantTool(t, n, "list_chats", `{}`, "account is required; this key covers the accounts [51 53]", key["some"])
	wantTool(t, n, "list_chats", `{}`, `"chats":[]`, key["some"], cliente)
	wantTool(t, n, "wait_for_message", `{"account":53}`, "error SESSION_NOT_FOUND", key["some"])
	wantTool(t, n, "wait_for_message", `{"cursor":"52:0"}`, "error INVALID_REQUEST: cursor must be a wait_cursor", key["one"])
}

func TestMCPRejectsAWaitForAHiddenChat(t *testing.T) {
	t.Parallel()
	set, key := mcpKeys(t, keys.Grant{Name: "a", All: true, Scopes: keys.Read, Chats: []string{"5491100000002@s.whatsapp.net"}})
	n := startOwner(t, func(c *Config) { c.Keys, c.Chat = set, parseChat })
	wantTool(t, n, "wait_for_message", `{"chat":"5491100000003","timeout_seconds":1}`, "error FORBIDDEN", key["a"], cliente)
	wantTool(t, n, "read_chat", `{"chat":"5491100000003"}`, "country code, or use a chat from list_chats", key["a"], cliente)
}

func TestMCPOverHTTP(t *testing.T) {
	t.Parallel()
	set, key := mcpKeys(t, keys.Grant{Name: "all", All: true, Scopes: keys.Read})
	n := start(t, newFixture(), func(c *Config) { c.Keys, c.Origins.Pages = set, []string{"https://app.example"} })
	public, trusted := "http://"+n.public, "http://"+n.trusted
	const newer = `{"jsonrpc":"2.0","id":1,"method":"tools/list","params":{"_meta":{"io.modelcontextprotocol/protocolVersion":"2026-07-28",` +
		`"io.modelcontextprotocol/clientCapabilities":{},"io.modelcontextprotocol/clientInfo":{"name":"a","version":"1"}}}}`
	for _, row := range []struct {
		method, url, body string
		headers           []string
		code              int
		want              string // in the headers or the body
	}{
		{"POST", public + "/mcp", listTools, nil, 401, "UNAUTHORIZED"},
		{"GET", public + "/mcp", "", []string{key["all"]}, 405, "Allow:[POST]"},
		{"DELETE", public + "/mcp", "", []string{key["all"]}, 405, "Allow:[POST]"},
		{"GET", public + "/.well-known/oauth-protected-resource/mcp", "", nil, 404, "NOT_FOUND"},
		{"GET", public + "/mcp/.well-known/openid-configuration", "", nil, 404, "NOT_FOUND"},
		{"POST", trusted + "/mcp", listTools, []string{"Origin: https://other.example"}, 403, "ORIGIN_NOT_ALLOWED"},
		{"OPTIONS", public + "/mcp", "", []string{"Origin: https://app.example", "Access-Control-Request-Method: POST"}, 204,
			"Mcp-Protocol-Version, Mcp-Method, Mcp-Name"},
		{"POST", trusted + "/mcp", `{"jsonrpc":"2.0","method":"notifications/initialized"}`, nil, 202, ""},
		{"POST", trusted + "/mcp", "[" + listTools + "]", nil, 400, "batches are not supported"},
		{"POST", trusted + "/mcp", "{", nil, 400, "INVALID_REQUEST"},
		{"POST", trusted + "/mcp", listTools, []string{"Mcp-Protocol-Version: 2020-01-01"}, 400, "Unsupported protocol version"},
		{"POST", trusted + "/mcp", newer, []string{"Mcp-Protocol-Version: 2026-07-28", "Mcp-Method: tools/list"}, 200, `"cacheScope":"private"`},
	} {
		got := fetch(t, row.method, row.url, row.body, row.headers...)
		if got.code != row.code || !strings.Contains(fmt.Sprint(got.header, got.body), row.want) {
			t.Errorf("%s %s %s: got %d %v %.300s, want %d %s", row.method, row.url, row.body, got.code, got.header, got.body, row.code, row.want)
		}
	}
}

// The owner treats the same message as a retry until it learns that the caller has the response.
func TestMCPSendReportsItsDeliveredResponse(t *testing.T) {
	t.Parallel()
	owner := startOwner(t, nil)
	session := owner.fixture.session.(*fakeSession)
	for i, n := range []*testNode{owner, start(t, ownedBy(owner.peer), nil)} {
		wantTool(t, n, "send_message", `{"to":5491100000002,"text":"hola"}`, `{"status":"sent","message_id":"3EB0ID"`, cliente)
		sent := session.messages()[i]
		if sent.To != "5491100000002" || sent.Text != "hola" {
			t.Errorf("sent %+v", sent)
		}
		testwait.Eventually(t, "the report", func() bool {
			session.mu.Lock()
			defer session.mu.Unlock()
			return slices.Contains(session.delivered, sent.Key)
		})
	}
	wantTool(t, owner, "send_message", `{"to":"5491100000002","text":"a","idempotency_key":"k1"}`, `"sent"`, cliente)
	wantTool(t, owner, "send_message", `{"to":"5491100000002","text":"a","idempotency_key":"k 2"}`, "error INVALID_REQUEST", cliente)
	if sent := session.messages(); len(sent) != 3 || sent[2].Key != "k1" {
		t.Errorf("sent %+v, want a third message with the key k1", sent)
	}
}

func TestMCPTellsTheModelHowToRepeatAnUnknownSend(t *testing.T) {
	t.Parallel()
	n := startOwner(t, nil)
	session := n.fixture.session.(*fakeSession)
	for err, want := range map[error]string{
		ownership.ErrUnknownOutcome: "Repeat this call now with exactly the same arguments",
		account.ErrBusy:             "Nothing was done. Try again in 1 s.",
	} {
		session.mu.Lock()
		session.sendErr = err
		session.mu.Unlock()
		wantTool(t, n, "send_message", `{"to":"5491100000002","text":"a"}`, want, cliente)
	}
}

func TestPanicInAnMCPToolFailsOnlyItsCall(t *testing.T) {
	t.Parallel()
	n := startOwner(t, func(c *Config) { c.Chat = func(string) (address.Chat, error) { panic("a bug") } })
	wantTool(t, n, "read_chat", `{"chat":"1"}`, "error INTERNAL_ERROR", cliente)
}

func TestMCPToolCallCountsOnceAgainstTheRateLimit(t *testing.T) {
	t.Parallel()
	set, key := mcpKeys(t, keys.Grant{Name: "a", Clientes: []ownership.Cliente{51, 52}, Scopes: keys.Read},
		keys.Grant{Name: "b", All: true, Scopes: keys.Read})
	n := startOwner(t, func(c *Config) { c.Keys, c.Limits.Rate = set, 1e-6 })
	feed, _ := n.fixture.events.own(t)
	n.fixture.events.put(feed, "hola")
	wantTool(t, n, "wait_for_message", `{"account":51,"cursor":"51:0"}`, "hola", key["a"]) // makes three requests
	if got := fetch(t, "POST", "http://"+n.public+"/mcp", listTools, key["a"]); got.code != 429 {
		t.Errorf("the key's second request: %d %.200s", got.code, got.body)
	}
	wantTool(t, n, "list_chats", `{"account":51}`, "error RATE_LIMITED", key["b"])
}

// startWaiting calls wait_for_message at a node, and returns once the account's owner has got the request for its events.
func startWaiting(t *testing.T, at, owner *testNode, headers ...string) <-chan response {
	t.Helper()
	done := fetchAsync(t, "POST", "http://"+at.public+"/mcp", toolRequest("wait_for_message", `{"account":51}`), headers...)
	testwait.Eventually(t, "the stream", func() bool { return owner.fixture.session.(*fakeSession).woken.Load() > 0 })
	return done
}

func TestMCPWaitContinuesAtTheNextOwner(t *testing.T) {
	t.Parallel()
	first, second := startOwner(t, nil), startOwner(t, nil)
	_, hold := first.fixture.events.own(t)
	feed, _ := second.fixture.events.own(t)
	n := start(t, ownedBy(first.peer), nil)
	done := startWaiting(t, n, first)
	second.fixture.events.put(feed, "during the move")
	n.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: second.peer})
	hold.End(ownership.ErrHandedOver)
	if got := toolText(t, <-done); !strings.Contains(got, "during the move") || !strings.Contains(got, `"wait_cursor":"51:1-1.7"`) {
		t.Errorf("got %s", got)
	}
}

func TestMCPWaitReportsThatItsKeyWasRevoked(t *testing.T) {
	t.Parallel()
	set, key := mcpKeys(t, keys.Grant{Name: "a", All: true, Scopes: keys.Read}, keys.Grant{Name: "b", All: true, Scopes: keys.Read})
	n := startOwner(t, func(c *Config) { c.Keys = set })
	n.fixture.events.own(t)
	done := startWaiting(t, n, n, key["a"])
	if err := keys.Revoke(set.Path(), "a"); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var watch sync.WaitGroup
	watch.Go(func() { set.Watch(ctx, time.Millisecond, n.log) })
	defer watch.Wait()
	defer cancel()
	testwait.Eventually(t, "the revocation", func() bool { return set.Len() == 1 })
	if err := n.Shutdown(ctx); err != nil { // ends the wait early
		t.Error(err)
	}
	if got := toolText(t, <-done); !strings.HasPrefix(got, "error UNAUTHORIZED") {
		t.Errorf("got %s", got)
	}
}

func TestShutdownEndsMCPWaits(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	n := startOwner(t, nil)
	n.fixture.events.own(t)
	done := startWaiting(t, n, n)
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second) // less than the wait
	defer cancel()
	if err := n.Shutdown(ctx); err != nil {
		t.Error(err)
	}
	if got := toolText(t, <-done); !strings.Contains(got, `"messages":[],"wait_cursor":"51:0`) {
		t.Errorf("got %s", got)
	}
}

func TestMCPRejectsAPastSendAtUnlessTheCallIsARetry(t *testing.T) {
	t.Parallel()
	n := start(t, newFixture(), func(c *Config) { c.Chat = parseChat })
	at := fromNow(-3 * time.Hour)
	arguments := `{"to":"5491100000002","text":"a","idempotency_key":"k","send_at":"` + at + `"}`
	wantTool(t, n, "send_message", arguments, "error INVALID_REQUEST: send_at is in the past; the current time is 2", cliente)
	earlier := `{"to":"5491100000002","type":"text","message":"a","send_at":"` + at + `"}`
	expect(t, "the first attempt", fetch(t, "POST", "http://"+n.public+"/outbox", earlier, cliente, "Idempotency-Key: k"), 202)
	wantTool(t, n, "send_message", arguments, `"status":"queued"`, cliente)
}

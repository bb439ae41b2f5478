package endtoend_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

func TestChatwootSetupExplainsMistakes(t *testing.T) {
	t.Parallel()
	f := startForBridge(t, oneNode(cluster.SQLite))
	desk := startDesk(t, false)
	taken := desk.AddInbox(fakechatwoot.Inbox{WebhookURL: "https://other-gateway.example/"})
	email := desk.AddInbox(fakechatwoot.Inbox{ChannelType: "Channel::Email"})
	with := func(body object, name string, value any) object {
		body[name] = value
		return body
	}
	wantRejected := func(method, path string, body object, want string) {
		t.Helper()
		if got := f.call(method, path, body, http.StatusBadRequest, nil); !strings.Contains(got, want) {
			t.Errorf("%v: got %s, want %q", body, got, want)
		}
	}

	for want, body := range map[string]object{
		"check that the token":     bridgeTo(desk, object{"token": "wrong"}),
		"check the url":            with(bridgeTo(desk), "url", desk.URL+"/wrong"),
		"base URL":                 with(bridgeTo(desk), "url", desk.URL+"/app/accounts/1/dashboard"),
		"account_id and inbox_id":  bridgeTo(desk, object{"inbox_id": 9}),
		"isn't an API inbox":       bridgeTo(desk, object{"inbox_id": email}),
		"calls another program":    bridgeTo(desk, object{"inbox_id": taken}),
		"requires format chatwoot": with(bridgeTo(desk), "format", "event"),
		"must be an administrator": bridgeTo(desk, object{"token": ""}),
		"its own events":           with(bridgeTo(desk), "events", []string{"message"}),
	} {
		wantRejected("POST", "/webhooks", body, want)
	}

	var created cluster.Webhook
	shown := f.call("POST", "/webhooks", bridgeTo(desk, object{"inbox_id": taken, "replace": true}), http.StatusCreated, &created)
	path := "/webhooks/" + created.ID
	callback := desk.Inbox(taken).WebhookURL
	shown += f.call("GET", path, nil, http.StatusOK, nil)
	for _, secret := range []string{fakechatwoot.Token, callback[strings.LastIndex(callback, "/")+1:], desk.Inbox(taken).Identifier, "whsec"} {
		if strings.Contains(shown, secret) {
			t.Errorf("the responses reveal %q: %s", secret, shown)
		}
	}
	if got := f.call("POST", path+"/test", nil, http.StatusOK, nil); !strings.Contains(got, `"ok":true`) {
		t.Errorf("the test returned %s", got)
	}

	moved := strings.Replace(desk.URL, "127.0.0.1", "localhost", 1)
	wantRejected("POST", "/webhooks", bridgeTo(desk, object{"inbox_id": taken, "replace": true}), "already has a bridge")
	wantRejected("PATCH", path, object{"url": moved}, "needs it again")
	wantRejected("PATCH", path, object{"chatwoot": object{"inbox_id": email}}, "can't be changed")
	f.call("PATCH", path, object{"url": moved, "chatwoot": object{"token": fakechatwoot.Token}}, http.StatusOK, nil)
	if desk.Inbox(taken).WebhookURL == callback {
		t.Error("a new url has kept the callback's token")
	}

	f.call("DELETE", path, nil, http.StatusNoContent, nil)
	f.call("POST", "/webhooks", bridgeTo(desk, object{"inbox_id": taken}), http.StatusCreated, nil)
}

func TestChatwootCallbackNeedsItsCredentials(t *testing.T) {
	t.Parallel()
	flags, attach := bridgeFlags(t)
	f, operator := startClusterWithKeys(t, 1, flags...)
	attach(f)
	node := f.runningNode()
	c := newAccountID()
	ops := cluster.NewClient(node.URL())
	ops.APIKey = operator
	_, err := cluster.Pair(testCtx(t), ops, f.Emulator, c, cluster.NumberOf(c))
	f.must(err)

	request := func(key, method, path string, body object, want int) string {
		t.Helper()
		text, err := json.Marshal(body)
		f.must(err)
		if body == nil {
			text = nil
		}
		status, response, err := f.doBody(node, method, path, c, string(text), "X-API-Key", key)
		if err != nil || status != want {
			t.Fatalf("%s %s: got %d %s and %v, want %d", method, path, status, response, err, want)
		}
		return response
	}
	makeKey := func(name string, scopes ...string) string {
		var made struct{ Key string }
		body := object{"name": name, "clientes": []any{c}, "scopes": scopes}
		f.must(json.Unmarshal([]byte(request(operator, "POST", "/keys", body, http.StatusCreated)), &made))
		return made.Key
	}
	reader, sender := makeKey("reader", "webhooks"), makeKey("sender", "webhooks", "send")

	b := &bridgeFixture{outboxFixture: &outboxFixture{fixture: f}, desk: startDesk(t, true)}
	var created cluster.Webhook
	request(reader, "POST", "/webhooks", bridgeTo(b.desk), http.StatusForbidden)
	f.must(json.Unmarshal([]byte(request(sender, "POST", "/webhooks", bridgeTo(b.desk), http.StatusCreated)), &created))
	path := "/webhooks/" + created.ID
	request(reader, "PATCH", path, object{"ignore": []string{}}, http.StatusForbidden)
	request(sender, "PATCH", path, object{"chatwoot": object{"history_messages": 5}}, http.StatusForbidden)
	request(sender, "POST", "/webhooks", bridgeTo(b.desk, object{"history_messages": 5}), http.StatusForbidden)

	ben := f.addPhone("Ben")
	inbox := b.desk.Inbox(1)
	conversation := b.desk.StartConversation(1, fakechatwoot.Contact{Phone: "+" + ben})
	forged := b.desk.Event(deskMessage{ID: 1000, Conversation: conversation, Type: "outgoing", Content: "Forged"})
	otherInbox := bytes.Replace(forged, []byte(`"inbox":{"id":1}`), []byte(`"inbox":{"id":2}`), 1)
	for _, forgery := range []struct {
		url    string
		header http.Header
		body   []byte
		want   int
	}{
		{inbox.WebhookURL + "X", fakechatwoot.Sign(inbox.Secret, time.Now(), forged), forged, http.StatusNotFound},
		{inbox.WebhookURL, fakechatwoot.Sign("", time.Now(), forged), forged, http.StatusUnauthorized},
		{inbox.WebhookURL, fakechatwoot.Sign("guess", time.Now(), forged), forged, http.StatusUnauthorized},
		{inbox.WebhookURL, fakechatwoot.Sign(inbox.Secret, time.Now().Add(-time.Hour), forged), forged, http.StatusUnauthorized},
		{inbox.WebhookURL, fakechatwoot.Sign(inbox.Secret, time.Now(), otherInbox), otherInbox, http.StatusForbidden},
	} {
		r, err := http.NewRequestWithContext(waitCtx(t), "POST", forgery.url, bytes.NewReader(forgery.body))
		f.must(err)
		r.Header = forgery.header
		response, err := http.DefaultClient.Do(r)
		f.must(err)
		if f.must(response.Body.Close()); response.StatusCode != forgery.want {
			t.Errorf("%v: got %s, want %d", forgery.header, response.Status, forgery.want)
		}
	}

	request(operator, "DELETE", "/keys/sender", nil, http.StatusNoContent)
	testwait.Eventually(t, "the bridge's reason", func() bool {
		return strings.Contains(request(reader, "GET", path, nil, http.StatusOK), "was revoked")
	})
	refused := b.answer(deskMessage{Conversation: conversation, Content: "After the revocation"})
	b.waitStatus(refused, "failed", "was revoked")
	if items := request(operator, "GET", "/outbox", nil, http.StatusOK); strings.Contains(items, "out_") {
		t.Errorf("the outbox has %s", items)
	}

	request(makeKey("next", "webhooks", "send"), "PATCH", path, object{}, http.StatusOK)
	b.desk.Retry(refused)
	b.wantChat(ben, "After the revocation")
	if token := inbox.WebhookURL[strings.LastIndex(inbox.WebhookURL, "/")+1:]; strings.Contains(node.Log(), token) {
		t.Error("the log has the callback's token")
	}
}

func TestConsoleSetsUpAChatwootBridge(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startForBridge(t, oneNode(cluster.SQLite))
	desk := startDesk(t, false)

	b := f.browse(f.node, fmt.Sprintf("/#/accounts/%s/webhooks", f.c))
	b.run(chromedp.Click("#add-chatwoot"), chromedp.SendKeys("dialog [name=url]", desk.URL+"/app/accounts/1/dashboard"),
		chromedp.SendKeys("dialog [name=token]", "administrators-"))
	b.clickButton("dialog", "Connect")
	b.waitText("chatwoot-form", "check that the token")

	b.run(chromedp.SendKeys("dialog [name=token]", "token"), chromedp.SetValue("dialog [name=language]", "pt"))
	b.clickButton("dialog", "Connect")
	b.waitText("webhooks", "Chatwoot inbox 1")
	f.waitBody(f.c, "/webhooks", `"mark_read":true,"resume_bot":true,"language":"pt"`)
	f.wantError("POST", "/webhooks", bridgeTo(desk, object{"language": "fr"}), http.StatusBadRequest, "INVALID_WEBHOOK")
}

// rollBackWithChatwoot bridges a conversation, runs release 0.4 alone, and upgrades.
func rollBackWithChatwoot(t *testing.T, store, v04, v05 string) {
	o := oneNode(store)
	o.Program = v05
	o.NodeArgs = []string{"--store-key-file", createKeyFile(t)}
	b := startForBridge(t, o).withBridge(true)
	ben, conversation := b.open()
	b.call("POST", "/session/stop", nil, http.StatusOK, nil)
	queued := b.answer(deskMessage{Conversation: conversation, Content: "**Queued**"})

	b.switchProgram(b.node, v04)
	b.call("POST", "/session/start", nil, http.StatusOK, nil)
	b.wantChat(ben, "*Queued*")
	b.hear(ben, "During the rollback")
	shown := b.call("POST", b.webhook+"/rotate-secret", nil, http.StatusOK, nil) // rewrites the configuration
	lost, ok := b.desk.Write(deskMessage{Conversation: conversation, Content: "Lost"})
	if ok || strings.Contains(shown, fakechatwoot.Token) || len(b.desk.Messages("+"+ben)) != 3 {
		t.Errorf("release 0.4 has accepted a callback, posted a message, or revealed the token in %s", shown)
	}

	b.restartAs(currentProgram(t))
	b.waitStatus(queued, "delivered", "")
	b.wantDesk("+"+ben, "incoming: Hi", "outgoing: **Queued**", "outgoing: Lost", "incoming: During the rollback")
	b.desk.Retry(lost)
	b.wantChat(ben, "*Queued*", "Lost")
	b.wantNoViolations(0)
}

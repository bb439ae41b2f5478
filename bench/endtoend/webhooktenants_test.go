package endtoend_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

func serveEndpoints(t *testing.T, status int) *endpoints {
	e := &endpoints{t: t, status: status}
	e.Server = httptest.NewServer(e)
	t.Cleanup(e.Close)
	return e
}

// subscribeTo creates a webhook, for all accounts if c is 0, and returns its path.
func (f *fixture) subscribeTo(c ownership.Cliente, url string, events ...string) string {
	var created webhookResponse
	f.mustDo(f.runningNode(), "POST", "/webhooks", c, object{"url": url, "events": events}, http.StatusCreated, &created)
	return "/webhooks/" + created.ID
}

func TestWebhookForAllAccountsOutlivesItsTenants(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{"--webhook-allow-private"}})
	n, former, current, stopped := f.runningNode(), f.accounts[0], f.accounts[1], f.accounts[2]
	e := serveEndpoints(t, http.StatusGone)
	hook := f.subscribeTo(0, e.URL+"/main", "message")
	f.subscribeTo(0, e.URL+"/status", "session.status")

	f.sendInbound(former, "held")
	f.waitBody(0, hook, fmt.Sprintf(`"held_clientes":[%d]`, former))
	e.setStatus(http.StatusOK)
	f.sendInbound(current, "delivered")
	testwait.Eventually(t, "the other account's message", func() bool { return len(e.got("/main", "delivered")) == 1 })

	e.setStatus(http.StatusServiceUnavailable)
	f.waitAcked(current, f.sendInbound(current, "left over"))
	f.mustDo(n, "POST", "/session/stop", stopped, nil, http.StatusOK, nil)
	for _, c := range f.accounts {
		f.mustDo(n, "DELETE", "/session", c, nil, http.StatusNoContent, nil)

		var last []byte
		for _, d := range e.all() {
			if d.path == "/status" && bytes.Contains(d.body, fmt.Appendf(nil, `"cliente_id":%d,`, c)) {
				last = d.body
			}
		}
		if !bytes.Contains(last, []byte(`"state":"DISCONNECTED_LOGOUT"`)) || !bytes.Contains(last, []byte("ACCOUNT_DELETED")) {
			t.Errorf("the last status of account %d is %s", c, last)
		}
	}
	f.waitBody(0, hook, `"waiting":0,"dead":0,"retrying":0,"expired":2`)
}

func TestOwnWebhooksWaitDuringASuspension(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres, NodeArgs: []string{"--webhook-allow-private"}})
	c := f.accounts[0]
	n := f.nonOwner(c)
	e := serveEndpoints(t, http.StatusOK)
	hook := f.subscribeTo(c, e.URL+"/own", "message")
	f.subscribeTo(0, e.URL+"/all", "message")

	f.mustDo(n, "PATCH", "/session/plan", c, object{"suspended": true}, http.StatusOK, nil)
	f.sendInbound(c, "hello")
	testwait.Eventually(t, "the webhook for all accounts", func() bool { return len(e.got("/all", "hello")) == 1 })
	f.waitBody(c, hook, `"waiting":1,"suspended":true`)
	f.wantRejection(n, hook+"/test", c, nil, http.StatusForbidden, "ACCOUNT_SUSPENDED")
	if got := len(e.all()); got != 1 {
		t.Fatalf("got %d requests during the suspension, want 1", got)
	}

	f.mustDo(n, "PATCH", "/session/plan", c, object{"suspended": false}, http.StatusOK, nil)
	f.waitBody(c, hook, `"waiting":0,"dead":0`)
	if got := len(e.got("/own", "hello")); got != 1 {
		t.Errorf("got the message %d times, want once", got)
	}
}

func TestConsoleLeadsToTheCausesOfFailures(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 2, cluster.Options{Nodes: 1, Store: cluster.SQLite, NodeArgs: []string{"--webhook-allow-private"}})
	n, c := f.runningNode(), f.accounts[0]
	e := serveEndpoints(t, http.StatusGone)
	f.subscribeTo(c, e.URL+"/main", "message")
	f.subscribeTo(0, e.URL+"/main", "message")
	f.sendInbound(c, "hello")
	for _, text := range []string{"a", "b", "c", "d", "e"} { // fewer wouldn't mark the account
		f.wantRejection(n, "/send", c, textTo("+5491199999999", text), http.StatusNotFound, "NOT_ON_WHATSAPP")
	}

	b := f.browse(n, "/#/webhooks")
	b.waitText("webhooks", "queued after a 410: "+c.String())
	b.waitText("account-webhooks", "410 Gone")
	e.setStatus(http.StatusOK)
	b.chooseFromMenu(`*[@id="webhooks"]`, "Retry held accounts")
	b.waitText("webhooks", "Active")
	b.run(chromedp.Click(`//*[@id="account-webhooks"]//a`))
	b.waitText("webhooks", "Disabled")

	b.open("#/overview")
	b.run(chromedp.Click(`//a[contains(., "View causes")]`))
	b.waitText("rejected-sends", "Ends in 9999")
}

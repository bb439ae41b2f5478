package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// webhookRow is the XPath step of the only row in the list of webhooks.
const webhookRow = `*[@id="webhooks"]//tbody/tr`

// startEndpoint starts a server that accepts requests to /events, and counts them. It responds with 404 to all others.
func (f *fixture) startEndpoint() (url string, accepted *atomic.Int32) {
	accepted = new(atomic.Int32)
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/events" {
			accepted.Add(1)
		} else {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	f.t.Cleanup(endpoint.Close)
	return endpoint.URL, accepted
}

// prepareDeadLetter gives account 51 a webhook that fails to deliver its past events.
func prepareDeadLetter(b browser, ops *cluster.Client) {
	url, _ := b.startEndpoint()
	_, err := ops.AddWebhook(waitCtx(b.t), 51, cluster.Webhook{URL: url, From: "2020-01-01T00:00:00Z", MaxAttempts: 1})
	b.must(err)
}

// takeSecret returns the secret that a dialog shows, and closes the dialog.
func (b browser) takeSecret() string {
	b.t.Helper()
	b.waitText("webhook-secret", "whsec_")
	secret, err := chromedp.Run(b.ctx, chromedp.TextContent("#webhook-secret"))
	b.must(err)
	b.clickButton("dialog", "Done")
	b.run(chromedp.WaitNotPresent("dialog"))
	return secret
}

func TestConsoleManagesAWebhook(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	url, _ := f.startEndpoint()
	b := f.browse(f.Nodes()[0], "/#/accounts/"+c.String()+"/webhooks")
	b.run(chromedp.Click("#add-webhook"), chromedp.SendKeys("dialog [name=url]", url), chromedp.Click(".webhooks-options summary"),
		chromedp.SendKeys("dialog [name=headers]", "X-Shop: a:b"), chromedp.Click("dialog [type=submit]"))
	first := b.takeSecret()
	b.clickButton(webhookRow, "Test")
	b.waitText("failed", "404")

	b.chooseFromMenu(webhookRow, "Edit")
	b.run(chromedp.SetValue("dialog [name=url]", url+"/events"), chromedp.Click(`dialog [value="message"]`),
		chromedp.Click(`dialog [value="message.ack"]`), chromedp.Click("dialog [type=submit]"), chromedp.WaitNotPresent("dialog"))
	f.waitBody(c, "/webhooks", `"events":["message.ack"]`, `"X-Shop":"a:b"`)
	b.clickButton(webhookRow, "Test")
	b.waitText("done", "Test succeeded: HTTP 200")

	b.chooseFromMenu(webhookRow, "Pause")
	b.waitText("webhooks", "Paused")
	b.chooseFromMenu(webhookRow, "Rotate secret")
	b.clickButton("dialog", "Rotate secret")
	if second := b.takeSecret(); second == first {
		t.Error("the secret is unchanged after its rotation")
	}
	b.chooseFromMenu(webhookRow, "Delete")
	b.clickButton("dialog", "Delete")
	b.waitText("webhooks", "No webhooks yet")
}

func TestConsoleResendsDeadLettersOfAllAccounts(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	c, n := f.accounts[0], f.Nodes()[0]
	url, accepted := f.startEndpoint()
	_, err := f.Client().AddWebhook(waitCtx(t), 0, cluster.Webhook{URL: url, Events: []string{"message"}, MaxAttempts: 1})
	f.must(err)
	f.sendInbound(c, "hola")
	b := f.browse(n, "/#/webhooks")
	b.run(chromedp.Click(".webhooks-failed"))
	b.waitText("dead-letters", "404")
	b.waitText("dead-letters", c.String())

	b.clickButton("dialog", "Cancel")
	b.chooseFromMenu(webhookRow, "Edit")
	b.run(chromedp.SetValue("dialog [name=url]", url+"/events"), chromedp.Click("dialog [type=submit]"), chromedp.WaitNotPresent("dialog"))
	b.chooseFromMenu(webhookRow, "View failed events")
	b.clickButton("dialog", "Resend all")
	b.waitText("done", "Events queued again: 1")
	testwait.Eventually(t, "the event", func() bool { return accepted.Load() > 0 })
}

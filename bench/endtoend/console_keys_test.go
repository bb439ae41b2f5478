package endtoend_test

import (
	"net/http"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// prepareKey returns an accessibleView's prepare function that creates an API key, and with it an entry in the audit log.
func prepareKey(name string) func(browser, *cluster.Client) {
	return func(b browser, ops *cluster.Client) {
		_, err := ops.CreateKey(waitCtx(b.t), name, "51,52", "read,send")
		b.must(err)
	}
}

// An operator creates a key, sees its secret once, and revokes it. The audit log shows both, and filters by key and account.
func TestConsoleManagesKeysAndShowsAuditLog(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, operator := startClusterWithKeys(t, 1)
	n := f.Nodes()[0]
	b := f.browse(n, "/#/keys")
	b.signIn(operator)
	b.waitText("no-keys", "No API keys yet")
	b.run(chromedp.Click("#create-key"), chromedp.SendKeys("#key-name", "shop"), chromedp.SendKeys("#key-accounts", "51; 52"+kb.Enter),
		chromedp.WaitVisible(`//dialog//*[@role="alert"][contains(., "Enter account IDs")]`),
		chromedp.SetValue("#key-accounts", "51, 52"), chromedp.Click(`dialog input[value="control"]`))
	b.clickButton("dialog", "Create key")
	secret, err := chromedp.Run(b.ctx, chromedp.TextContent("#new-key"))
	f.must(err)
	b.clickButton("dialog", "Done")
	b.run(chromedp.WaitNotPresent("#new-key"))
	b.waitText("keys", "51, 52")
	b.waitText("keys", "readsendcontrol")
	if got := f.doAs(n, secret, "POST /session/link", "", "X-Cliente-Id: 52"); got.status != http.StatusCreated {
		t.Fatalf("the new key got %+v", got)
	}

	b.chooseFromMenu(`tr[@data-key="shop"]`, "Revoke key")
	b.clickButton("dialog", "Revoke key")
	b.waitText("no-keys", "No API keys yet")
	testwait.Eventually(t, "the key to be rejected", func() bool {
		return f.doAs(n, secret, "GET /key", "").status == http.StatusUnauthorized
	})

	b.run(chromedp.Click("#to-audit"))
	for _, text := range []string{"Created an API key", "Revoked an API key", "/keys/shop", "Created a linking URL"} {
		b.waitText("audit", text)
	}
	b.run(chromedp.SendKeys("#audit-key", "x"), chromedp.WaitVisible("#no-entries"), chromedp.SendKeys("#audit-key", "\b"))
	b.run(chromedp.SendKeys("#audit-account", "52"), chromedp.WaitVisible(`//*[@id="audit"]/tbody[count(tr)=1][contains(., "shop")]`),
		chromedp.Click("#audit button"), chromedp.WaitVisible(`//dialog[contains(., "Request ID") and contains(., "201")]`))
}

// An operator limits a key to chats. With that key, the console offers only the inbox, because the other views' routes reject it.
func TestConsoleCreatesAndAcceptsChatLimitedKey(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, operator := startClusterWithKeys(t, 1)
	b := f.browse(f.Nodes()[0], "/#/keys")
	b.signIn(operator)
	b.run(chromedp.Click("#create-key"), chromedp.SendKeys("#key-name", "bot"), chromedp.SendKeys("#key-accounts", "51"),
		chromedp.Click(`dialog input[value="control"]`), chromedp.Click("#key-limited"),
		chromedp.WaitReady(`dialog input[value="control"]:disabled`),
		chromedp.SetValue("#key-chats", "+54 9 11 0000-0001\n120363000000000001@g.us\n"))
	b.clickButton("dialog", "Create key")
	secret, err := chromedp.Run(b.ctx, chromedp.TextContent("#new-key"))
	f.must(err)
	b.clickButton("dialog", "Done")
	b.waitText("keys", "Only 2 chats")
	b.run(chromedp.Click("#keys summary"))
	b.waitText("keys", "+5491100000001")

	b.run(chromedp.Click("#to-overview"), chromedp.Click("#sign-out"))
	b.signIn(secret)
	b.run(chromedp.WaitVisible(`#tab-inbox[aria-current]`), chromedp.WaitNotPresent("#to-overview"),
		chromedp.WaitNotPresent("#tab-connection"))
}

// An operator widens and rotates a key, and is told what a narrowing or a revocation would end before anything changes.
func TestConsoleChangesAndRotatesKey(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, _, operator := startForKeyChanges(t, 1)
	shop := operator.using(operator.want(201, "POST /keys", object{"name": "shop", "clientes": "51"}))
	shop.want(202, "POST /outbox", textTo(f.ana, "Queued"))
	const row, question = `tr[@data-key="shop"]`, `dialog[@role="alertdialog"]`
	b := f.browse(f.node, "/#/keys")
	b.signIn(operator.secret)

	b.chooseFromMenu(row, "Edit key")
	b.run(chromedp.SetValue("#key-accounts", "52"))
	b.clickButton("dialog", "Save key")
	b.waitText("key-losses", "Queued messages that will fail: 1")
	b.waitText("key-losses", "Requests without X-Cliente-Id will use account 52 instead of 51.")
	b.clickButton(question, "Cancel")
	b.run(chromedp.WaitNotPresent("#key-losses"), chromedp.SetValue("#key-accounts", "52, 53"))
	b.clickButton("dialog", "Save key")
	b.waitText("key-losses", "Requests without X-Cliente-Id will no longer use account 51.")
	b.clickButton(question, "Cancel")
	b.run(chromedp.WaitNotPresent("#key-losses"), chromedp.SetValue("#key-accounts", "51, 52"))
	b.clickButton("dialog", "Save key")
	b.waitText("keys", "Default: 51")

	b.chooseFromMenu(row, "Rotate secret")
	b.clickButton("dialog", "Rotate secret")
	secret, err := chromedp.Run(b.ctx, chromedp.TextContent("#new-key"))
	f.must(err)
	b.clickButton("dialog", "Done")
	b.waitText("keys", "Old secret ends")
	shop.using(object{"key": secret}).want(202, "POST /outbox", textTo(f.ana, "Queued too"))
	if got := shop.want(200, "GET /key", nil); got["secret_ends"] == nil {
		t.Errorf("the old secret gets %v, want its end", got)
	}

	b.chooseFromMenu(row, "Revoke key")
	b.waitText("key-losses", "Queued messages that will fail: 2")
}

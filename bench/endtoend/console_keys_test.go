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

// An operator creates a key, sees its secret once, and revokes it. The audit log shows both, and filters by account.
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
	b.run(chromedp.SendKeys("#audit-account", "52"), chromedp.WaitVisible(`//*[@id="audit"]/tbody[count(tr)=1][contains(., "shop")]`),
		chromedp.Click("#audit button"), chromedp.WaitVisible(`//dialog[contains(., "Request ID") and contains(., "201")]`))
}

package endtoend_test

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

func TestConsoleEditsAPlanAndSuspends(t *testing.T) {
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	n := f.Nodes()[0]
	key, err := ops.CreateKey(waitCtx(t), "shop", "51", "read,send,control")
	f.must(err)
	tomorrow := time.Now().Add(24 * time.Hour).Format(time.RFC3339)
	f.doAs(n, key, "POST /outbox", `{"to":"5491155500178","message":"later","send_at":"`+tomorrow+`"}`,
		"Idempotency-Key: later", "Content-Type: application/json")
	b := f.browse(n, "/#/accounts/51/plan")
	b.signIn(ops.APIKey)
	b.waitText("plan", "7 days (default)")
	b.waitText("plan", "currently 0 sec")

	b.run(chromedp.Click("#edit-plan"), chromedp.SendKeys("#retention_seconds", "0"), chromedp.SendKeys("#storage_bytes", "500"),
		chromedp.SendKeys("#min_send_pace_ms", "2.5"))
	b.clickButton("dialog", "Save")
	b.waitText("plan-form", "Retention must be between 1 hr and 7 days")
	b.run(chromedp.SetValue("#retention_seconds", "2"))
	b.clickButton("dialog", "Save")
	b.clickButton(`dialog[contains(., "older than 2 days")]`, "Apply limits")
	b.run(chromedp.WaitNotPresent("dialog"))
	for _, limit := range []string{"2 days", "500 MB", "2.5 sec"} {
		b.waitText("plan", limit)
	}

	b.run(chromedp.Click("#suspend"))
	b.clickButton(`dialog[contains(., "First queued message expires")]`, "Suspend account")
	b.waitText("suspended", "are deleted from")
	b.open("#/overview")
	b.waitText("attention", "is suspended")
	b.open("#/accounts?state=suspended")
	b.waitText("accounts", "Suspended")

	tenant := f.browse(n, "/#/accounts/51/inbox")
	tenant.signIn(key)
	tenant.waitText("suspended", "Contact your provider")
	tenant.waitText("plan", "500 MB")
	if n := tenant.count("#edit-plan, #resume, #tab-inbox, #tab-settings"); n != 0 {
		t.Errorf("the tenant is offered %d things that would be rejected", n)
	}
	tenant.run(chromedp.Click("#tab-optouts"), chromedp.WaitVisible("main .empty:not([role=alert])"))

	b.open("#/accounts/51/plan")
	b.run(chromedp.Click("#resume"))
	b.clickButton("dialog", "Resume account")
	tenant.run(chromedp.WaitNotPresent("#suspended"), chromedp.WaitVisible("#tab-inbox"))
	b.open("#/audit")
	b.waitText("main", "Changed the plan")

	b.open("#/accounts/510/plan")
	b.run(chromedp.Click("#suspend"))
	b.clickButton(`dialog[contains(., "No account has this ID")]`, "Cancel")
}

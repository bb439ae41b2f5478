package endtoend_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// installAxe returns the source of axe-core, an accessibility checker, in the version that the lock file pins.
func installAxe(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("axe")); err != nil {
		t.Fatal(err)
	}
	ci := exec.CommandContext(testCtx(t), "npm", "ci")
	ci.Dir = dir
	if out, err := ci.CombinedOutput(); err != nil {
		t.Fatalf("npm ci: %v\n%s", err, out)
	}
	script, err := os.ReadFile(filepath.Join(dir, "node_modules", "axe-core", "axe.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	return string(script)
}

// accessibleView is a state of the console that axe checks.
type accessibleView struct {
	name     string
	fragment string // the URL's fragment, opened as an operator; account 51 is linked
	visible  string // a selector that matches once the view has loaded
	// prepare, if not nil, runs before the view is opened. It creates the view's data with an operator's client.
	prepare func(b browser, ops *cluster.Client)
	// act, if not nil, runs once the view has loaded. It opens a dialog, for example, and waits for it.
	act func(b browser)
}

// open leads from the sign-in form to the view.
func (v accessibleView) open(b browser, ops *cluster.Client) {
	if v.prepare != nil {
		v.prepare(b, ops)
	}
	b.signIn(ops.APIKey)
	b.run(chromedp.WaitVisible(v.visible))
	if v.act != nil {
		v.act(b)
	}
}

var accessibleViews = []accessibleView{
	{name: "accounts", fragment: "#/accounts", visible: "#accounts a"},
	{name: "search", fragment: "#/search?q=5491100000001", visible: "#findings a", prepare: prepareOutbox},
	{name: "usage", fragment: "#/accounts/51/usage", visible: "#total-phone"},
	{name: "downloading usage", fragment: "#/accounts/51/usage", visible: "#total-phone", act: func(b browser) {
		b.run(chromedp.Click("#download-usage"), chromedp.WaitVisible("dialog"))
	}},
	{name: "adding an account", fragment: "#/accounts", visible: "#add-account", act: func(b browser) {
		b.run(chromedp.Click("#add-account"), chromedp.WaitVisible("#new"))
	}},
	{name: "connection and the account's menu", fragment: "#/accounts/51/connection", visible: "#details", act: func(b browser) {
		b.run(chromedp.Click("#commands [aria-haspopup]"), chromedp.WaitVisible("[role=menu]"))
	}},
	{name: "a confirmation", fragment: "#/accounts/51/connection", visible: "#details", act: func(b browser) {
		b.chooseFromMenu(`*[@id="commands"]`, "Delete account")
		b.run(chromedp.WaitVisible("dialog"))
	}},
	{name: "settings", fragment: "#/accounts/51/settings", visible: "#settings", act: func(b browser) {
		b.run(chromedp.Click("#has_hours"), chromedp.WaitVisible("#timezone"))
	}},
	{name: "API tab", fragment: "#/accounts/51/api", visible: "#api-groups table",
		prepare: func(b browser, ops *cluster.Client) { b.addListedGroup(ops, "Deliveries") },
		act: func(b browser) {
			b.waitText("api-stream", "Live")
			b.writeAs(b.addPhone("Leo"), 51, phone.SendRequest{Text: "Hello"})
			b.clickButton("main", "Python")
			b.run(chromedp.Click("#api-events li:last-child summary"), chromedp.WaitVisible("#api-run"))
		}},
	{name: "plan", fragment: "#/accounts/51/plan", visible: "#plan"},
	{name: "editing a plan", fragment: "#/accounts/51/plan", visible: "#plan", act: func(b browser) {
		b.run(chromedp.Click("#edit-plan"), chromedp.WaitVisible("#plan-form"))
	}},
	{name: "linking", fragment: "#/accounts/90/connection?new", visible: "#qr", act: func(b browser) {
		b.run(chromedp.Click("#hosted [type=submit]"), chromedp.WaitVisible("#hosted-url"))
	}},
	{name: "a missing account", fragment: "#/accounts/92/connection", visible: "main .empty"},
	{name: "a pairing code", fragment: "#/accounts/93/connection?new", visible: "#qr", act: func(b browser) {
		b.run(chromedp.SendKeys("#phone", b.addPhone("Eva")+kb.Enter), chromedp.WaitVisible("#code"))
	}},
	{name: "linking with a passkey", fragment: "#/accounts/94/connection?new", visible: "#qr", act: func(b browser) {
		b.must(b.Emulator.AddPasskeyPhone(waitCtx(b.t), cluster.NumberOf(94), "Eva"))
		b.scanQRCode(cluster.NumberOf(94))
		b.run(chromedp.WaitVisible("#passkey-script"))
	}},
	{name: "starting a chat", fragment: "#/accounts/51/inbox", visible: "#new-chat", act: func(b browser) {
		b.run(chromedp.Click("#new-chat"), chromedp.WaitVisible("dialog"))
	}},
	{name: "choosing notifications", fragment: "#/accounts/51/inbox", visible: "#notifications", act: func(b browser) {
		b.run(chromedp.Click("#notifications"), chromedp.WaitVisible("dialog"))
	}},
	{name: "list of chats", fragment: "#/accounts/51/inbox", visible: "#chats a", prepare: prepareChat},
	{name: "a conversation", fragment: "#/accounts/51/inbox", visible: "#chats a", prepare: prepareChat, act: func(b browser) {
		b.run(chromedp.Click("#chats a"), chromedp.Click("#messages .inbox-reply"), chromedp.WaitVisible("#composer .inbox-quote"))
	}},
	{name: "message details", fragment: "#/accounts/51/inbox", visible: "#chats a", prepare: prepareChat, act: func(b browser) {
		b.run(chromedp.Click("#chats a"), chromedp.Click("#messages .inbox-details"), chromedp.WaitVisible("dialog section p"))
	}},
	{name: "search results", fragment: "#/accounts/51/inbox", visible: "#chats a", prepare: prepareChat, act: func(b browser) {
		b.run(chromedp.SendKeys("#inbox-search", "order"), chromedp.WaitVisible("#chats mark"))
	}},
	{name: "outbox", fragment: "#/accounts/51/outbox", visible: "#outbox table", prepare: prepareOutbox},
	{name: "scheduling a text", fragment: "#/accounts/51/outbox", visible: "#schedule", act: func(b browser) {
		b.run(chromedp.Click("#schedule"), chromedp.WaitVisible("dialog"))
	}},
	{name: "batches", fragment: "#/accounts/51/batches", visible: ".batch-errors", prepare: prepareBatch},
	{name: "changing a batch's expiry", fragment: "#/accounts/51/batches", visible: ".batch", prepare: prepareBatch, act: func(b browser) {
		b.chooseFromMenu(`*[@id="batches"]`, "Change expiry")
		b.run(chromedp.WaitVisible("dialog"))
	}},
	{name: "new batch", fragment: "#/accounts/51/batches/new", visible: "#batch-file"},
	{name: "new batch's form", fragment: "#/accounts/51/batches/new", visible: "#batch-file", act: func(b browser) {
		b.fillBatch(flawedSheet)
	}},
	{name: "new batch's preview", fragment: "#/accounts/51/batches/new", visible: "#batch-file", act: func(b browser) {
		b.fillBatch(flawedSheet)
		b.previewBatch()
	}},
	{name: "new batch after an interruption", fragment: "#/accounts/51/batches/new", visible: "#batch-file", act: func(b browser) {
		b.fillBatch(numberedSheet(4))
		b.previewBatch()
		b.interruptBatch()
	}},
	{name: "failed items", fragment: "#/accounts/51/outbox?state=failed,expired", visible: "#outbox table", prepare: prepareBatch},
	{name: "unsent messages in a chat", fragment: "#/accounts/51/inbox/5491199999999", visible: "#messages .queued", prepare: prepareBatch,
		act: func(b browser) { b.run(chromedp.Click("#send-later"), chromedp.WaitVisible("#send-at")) }},
	{name: "adding opt-outs", fragment: "#/accounts/51/optouts", visible: "#add-opt-outs", act: func(b browser) {
		b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "5491100000077,x"), chromedp.Click("dialog [type=submit]"),
			chromedp.WaitVisible("dialog [role=alert]"))
	}},
	{name: "opt-outs", fragment: "#/accounts/51/optouts", visible: "#add-opt-outs", act: func(b browser) {
		b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "5491155500178"), chromedp.Click("dialog [type=submit]"),
			chromedp.WaitVisible("#opt-outs table"), chromedp.WaitNotPresent("dialog"))
	}},
	{name: "webhooks", fragment: "#/accounts/51/webhooks", visible: ".webhooks-failed", prepare: prepareDeadLetter},
	{name: "failed events", fragment: "#/accounts/51/webhooks", visible: ".webhooks-failed", prepare: prepareDeadLetter,
		act: func(b browser) {
			b.run(chromedp.Click(".webhooks-failed"), chromedp.WaitVisible("#dead-letters table"))
		}},
	{name: "webhook attempts", fragment: "#/accounts/51/webhooks", visible: ".webhooks-failed", prepare: prepareDeadLetter,
		act: func(b browser) {
			b.run(chromedp.Click(`//tr[.//*[@class="webhooks-failed"]]/td[@class="actions"]//button`), chromedp.WaitVisible("#attempts li"))
		}},
	{name: "connecting a bucket", fragment: "#/accounts/51/webhooks", visible: "#add-bucket", act: func(b browser) {
		b.run(chromedp.Click("#add-bucket"), chromedp.WaitVisible("#bucket-form"))
	}},
	{name: "connecting Chatwoot", fragment: "#/accounts/51/webhooks", visible: "#add-chatwoot", act: func(b browser) {
		b.run(chromedp.Click("#add-chatwoot"), chromedp.WaitVisible("#chatwoot-form"))
	}},
	{name: "a paused bot", fragment: "#/accounts/51/inbox", visible: "#chats a",
		prepare: func(b browser, ops *cluster.Client) {
			leo := b.addPhone("Leo")
			b.waitAcked(51, b.writeAs(leo, 51, phone.SendRequest{Text: "I want a person"}))
			b.doAs(b.Nodes()[0], ops.APIKey, "PUT /chats/"+leo+"/bot-pause", `{"minutes":60,"needs_person":true}`, "X-Cliente-Id: 51")
		},
		act: func(b browser) {
			b.run(chromedp.Click(`//*[@id="chats"]//a[contains(., "Leo")]`), chromedp.WaitVisible("#bot-pause"))
		}},
	{name: "adding a webhook", fragment: "#/webhooks", visible: "#add-webhook", act: func(b browser) {
		b.run(chromedp.Click("#add-webhook"), chromedp.Click(".webhooks-options summary"),
			chromedp.Click("#bot-options summary"), chromedp.Click("[name=burst]"))
	}},
	{name: "a webhook's secret", fragment: "#/webhooks", visible: "#add-webhook", act: func(b browser) {
		url, _ := b.startEndpoint()
		b.run(chromedp.Click("#add-webhook"), chromedp.SendKeys("dialog [name=url]", url+"/events"+kb.Enter),
			chromedp.WaitVisible("#webhook-secret"))
	}},
	{name: "API keys", fragment: "#/keys", visible: "#keys", prepare: prepareKey("listed")},
	{name: "creating a key", fragment: "#/keys", visible: "#create-key", act: func(b browser) {
		b.run(chromedp.Click("#create-key"), chromedp.WaitVisible("#key-name"))
	}},
	{name: "a key's secret", fragment: "#/keys", visible: "#create-key", act: func(b browser) {
		b.run(chromedp.Click("#create-key"), chromedp.SendKeys("#key-name", "shop"), chromedp.SendKeys("#key-accounts", "51"+kb.Enter),
			chromedp.WaitVisible("#new-key"))
	}},
	{name: "editing a key", fragment: "#/keys", visible: "#keys", prepare: prepareKey("edited"), act: func(b browser) {
		b.chooseFromMenu(`tr[@data-key="edited"]`, "Edit key")
		b.run(chromedp.WaitVisible("#key-default"))
	}},
	{name: "rotating a key", fragment: "#/keys", visible: "#keys", prepare: prepareKey("rotated"), act: func(b browser) {
		b.chooseFromMenu(`tr[@data-key="rotated"]`, "Rotate secret")
		b.run(chromedp.WaitVisible("#key-overlap"))
	}},
	{name: "audit log", fragment: "#/audit", visible: "#audit", prepare: prepareKey("audited")},
	{name: "an audit entry", fragment: "#/audit", visible: "#audit", prepare: prepareKey("detailed"), act: func(b browser) {
		b.run(chromedp.Click("#audit button"), chromedp.WaitVisible("dialog"))
	}},
	{name: "overview", fragment: "#/", visible: "#attention a", prepare: prepareFailingWebhook, act: func(b browser) {
		b.run(chromedp.Click("#messages summary"), chromedp.WaitVisible("#messages table"))
	}},
	{name: "cluster", fragment: "#/cluster", visible: "#nodes tbody tr"},
	{name: "navigation on a phone", fragment: "#/cluster", visible: "#nodes", act: func(b browser) {
		b.run(chromedp.EmulateViewport(390, 900), chromedp.Click("#open-nav"), chromedp.WaitVisible("#nav"))
	}},
	{name: "an unknown page", fragment: "#/nothing", visible: "main .empty"},
}

// No view has a serious accessibility violation in the light or the dark theme, or is wider than a phone's screen.
func TestConsoleIsAccessible(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	testbin.Require(t, "npm", "npm")
	script := installAxe(t)
	f, ops := startAccountWithKeys(t, 51, cluster.AllowPrivate)

	// Each view has its own browser, so that it doesn't depend on the others, and can be selected with -run.
	run := func(name, path string, open func(b browser)) {
		t.Run(name, func(t *testing.T) {
			view := *f
			view.t = t
			b := view.browse(f.Nodes()[0], path)
			open(b)
			b.wantAccessible(script)
		})
	}
	run("sign-in", "/", func(b browser) { b.run(chromedp.WaitVisible("#key")) })
	for _, v := range accessibleViews {
		run(v.name, "/"+v.fragment, func(b browser) { v.open(b, ops) })
	}
	link := f.doAs(f.Nodes()[0], ops.APIKey, "POST /session/link", "", "X-Cliente-Id: 91").URL
	run("linking page with a QR code", link, func(b browser) { b.run(chromedp.WaitVisible("#qr")) })
	run("linking page with an invalid number", link, func(b browser) {
		b.run(chromedp.Click("#by-code"), chromedp.SendKeys("#phone", "011"+kb.Enter))
		b.waitText("phone-error", "Check the number")
	})
	run("linking page with a pairing code", link, func(b browser) {
		b.run(chromedp.Click("#by-code"), chromedp.SendKeys("#phone", b.addPhone("Eva")), chromedp.Click("#get-code"))
		b.waitText("code", "-")
	})
	run("linking page with a notice", "/link", func(b browser) { b.waitText("notice", "incomplete") })
	run("manual", "/manual/sending", func(b browser) { b.run(chromedp.WaitVisible("article table")) })
	run("searching the manual", "/manual", func(b browser) { b.searchManual("backup") })
	run("API reference", "/", func(b browser) {
		b.signIn(ops.APIKey)
		b.run(chromedp.Click("#to-docs"), chromedp.Click("#operations-messages-send .opblock-summary-control"),
			chromedp.WaitVisible(".execute"))
	})
}

// wantAccessible checks the current page with axe, whose source is script: in the light theme on a desktop, and in the dark theme on a
// phone.
func (b browser) wantAccessible(script string) {
	b.t.Helper()
	for _, screen := range []struct {
		scheme string
		width  int64
	}{{"light", 1280}, {"dark", 390}} {
		b.run(chromedp.EmulateViewport(screen.width, 900), chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
			_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
				{Name: "prefers-color-scheme", Value: screen.scheme}, {Name: "prefers-reduced-motion", Value: "reduce"}}})
			return err
		}))
		found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](script+`;
			axe.run().then(r => r.violations.filter(v => v.impact === "serious" || v.impact === "critical")
				.map(v => v.help + ": " + v.nodes.map(n => n.html).join("  "))
				.concat(document.documentElement.scrollWidth > innerWidth ? ["The page scrolls sideways"] : []))`, chromedp.EvalAwaitPromise))
		b.must(err)
		if len(found) > 0 {
			b.t.Errorf("%s theme, %d pixels:\n%s", screen.scheme, screen.width, strings.Join(found, "\n"))
		}
	}
}

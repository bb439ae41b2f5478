package endtoend_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// startAccountWithKeys starts a node that requires API keys, and links account c. It returns a client with an operator's key.
func startAccountWithKeys(t *testing.T, c ownership.Cliente, nodeArgs ...string) (*fixture, *cluster.Client) {
	t.Helper()
	f, operator := startClusterWithKeys(t, 1, nodeArgs...)
	ops := f.Client()
	ops.APIKey = operator
	_, err := cluster.Pair(waitCtx(t), ops, f.Emulator, c, cluster.NumberOf(c))
	f.must(err)
	return f, ops
}

// If the API requires a key, the console asks for one, reports an invalid key, and offers only what the key allows.
func TestConsoleAsksForAKey(t *testing.T) {
	t.Parallel()
	const c = ownership.Cliente(51)
	f, ops := startAccountWithKeys(t, c)
	tenant, err := ops.CreateKey(waitCtx(t), "shop", c.String(), "read")
	f.must(err)
	b := f.browse(f.Nodes()[0], "/#/accounts")
	b.signIn("nobody-has-this-one")
	b.waitText("login", "not valid")
	b.signIn(tenant)
	b.waitText("state", "Connected") // a key for one account opens that account
	if n := b.count("#commands, #tab-settings, #tab-webhooks, #to-webhooks, #to-keys, #to-audit, #to-cluster"); n != 0 {
		t.Errorf("a read-only key is offered %d controls, want 0", n)
	}
	b.open("#/accounts/52")
	b.waitText("main", "Page not found")

	b.run(chromedp.Click("#sign-out"))
	b.signIn(ops.APIKey)
	b.run(chromedp.Click("#to-accounts"))
	b.waitText("accounts", cluster.NumberOf(c))
	b.run(chromedp.Reload())
	b.waitText("accounts", cluster.NumberOf(c)) // the tab remembers the key
}

// A revoked key leads back to the sign-in form, and a node that stops responding makes the status unknown instead of leaving it as it was.
func TestConsoleReportsLostAccess(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	const c = ownership.Cliente(51)
	f, ops := startAccountWithKeys(t, c)
	tenant, err := ops.CreateKey(waitCtx(t), "shop", c.String(), "read")
	f.must(err)
	b := f.browse(f.Nodes()[0], "/#/accounts/51/connection")
	b.signIn(tenant)
	b.waitText("state", "Connected")
	f.must(ops.Command(waitCtx(t), "DELETE", "/keys/shop", 0))
	b.waitText("app", "Your API key is no longer valid")

	b.signIn(ops.APIKey)
	b.waitText("state", "Connected")
	f.Nodes()[0].Kill()
	b.waitText("banner", "Can't reach this node")
	b.waitText("state", "Status unknown")
}

// Without a mouse, an operator can find an account, open its menu, cancel a confirmation and stop the account.
func TestConsoleByKeyboard(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 2, cluster.Options{Nodes: 1})
	c := f.accounts[1]
	b := f.browse(f.Nodes()[0], "/#/accounts")
	b.waitText("accounts", cluster.NumberOf(c))
	tabTo := func(selector string) {
		t.Helper()
		for range 40 {
			b.run(chromedp.KeyEvent(kb.Tab))
			if b.count(selector+":focus") == 1 {
				return
			}
		}
		t.Fatalf("the Tab key doesn't reach %s", selector)
	}
	press := func(key, thenVisible string) {
		t.Helper()
		b.run(chromedp.KeyEvent(key), chromedp.WaitVisible(thenVisible))
	}
	tabTo("#accounts a")
	b.run(chromedp.KeyEvent(kb.ArrowDown))
	press(kb.Enter, "#tab-inbox[aria-current]")
	if url, err := chromedp.Run(b.ctx, chromedp.Location()); err != nil || !strings.HasSuffix(url, "/accounts/"+c.String()+"/inbox") {
		t.Errorf("the arrow key led to %s, %v; want the second account", url, err)
	}
	askToStop := func() {
		t.Helper()
		press(kb.Enter, "[role=menuitem]:first-child:focus")
		press(kb.ArrowDown, "[role=menuitem]:nth-child(2):focus")
		press(kb.Enter, "dialog [type=button]:focus")
	}
	tabTo("#commands button")
	askToStop()
	b.run(chromedp.KeyEvent(kb.Escape), chromedp.WaitNotPresent("dialog"), chromedp.WaitVisible("#commands button:focus"))
	askToStop()
	press(kb.Tab, "dialog [type=submit]:focus")
	b.run(chromedp.KeyEvent(kb.Enter))
	b.waitText("state", "Stopped")
}

// A browser that prefers Spanish gets the console in Spanish.
func TestConsoleInSpanish(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	b := f.browse(f.Nodes()[0], fmt.Sprintf("/#/accounts/%s/settings", f.accounts[0]))
	b.waitText("state", "Connected")
	b.run(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, emulation.SetUserAgentOverride,
			emulation.SetUserAgentOverrideParams{UserAgent: "test", AcceptLanguage: "es-AR"})
		return err
	}), chromedp.Reload())
	b.waitText("state", "Conectada")
	b.waitText("settings", "Horario de envío")
}

// The API documentation leads to sending a message, executes a request under a proxy's path prefix, finds operations, and loads
// nothing from another host.
//
// It doesn't run in parallel: Swagger UI needs seconds of CPU on one thread, which would wait behind those of all other clusters.
func TestDocsPageExecutesRequest(t *testing.T) {
	f := joinShared(t, cluster.SQLite, 1)
	root := f.behindPrefix(f.Nodes()[0])

	b := f.browse(f.Nodes()[0], "/livez")
	b.run(chromedp.Navigate(root+"/docs"), chromedp.WaitReady(".info details:not([open]) table"))
	b.waitScript(`[...document.querySelectorAll(".info li a")].every(link => document.querySelector(link.hash))`)
	b.run(chromedp.Click(`//a[.="Send a message"]`), chromedp.WaitVisible("#operations-messages-send .execute"))

	const list = "operations-accounts-listSessions"
	b.run(chromedp.Click("#"+list+" .opblock-summary-control"), chromedp.Click("#"+list+" .execute"))
	b.waitText(list, cluster.NumberOf(f.accounts[0]))
	b.waitText(list, root+"/sessions?")

	b.run(chromedp.Focus(".operation-filter-input"))
	b.waitScript(`document.execCommand("insertText", false, "Send image")`) // typing would redraw the page for each letter
	b.run(chromedp.WaitNotPresent("#"+list), chromedp.WaitVisible("#operations-messages-send"))
	b.run(chromedp.SendKeys(".operation-filter-input", "z"), chromedp.WaitVisible("#no-match"))
}

package endtoend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// An operator stops and starts an account, pairs one by QR code and another by pairing code, and then sees a node die
// and its accounts move.
func TestConsoleManagesAccountsAndShowsFailover(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 3})
	c := f.accounts[1]
	lost := f.owner(c)
	b := f.browse(f.nonOwner(c), "/")
	b.waitText("accounts", cluster.NumberOf(f.accounts[2]))
	b.run(chromedp.Click(`//*[@id="accounts"]//a[.="` + c.String() + `"]`))
	b.waitText("state", "Ready")
	b.clickButton(`*[@id="commands"]`, "Stop")
	b.clickButton("dialog", "Stop")
	b.waitText("state", "Stopped")
	b.clickButton(`*[@id="commands"]`, "Start")
	b.waitText("state", "Ready")

	const scanned, typed = ownership.Cliente(90), ownership.Cliente(91)
	for _, fresh := range []ownership.Cliente{scanned, typed} {
		_, err := f.Emulator.AddPhone(waitCtx(t), cluster.NumberOf(fresh), "Eva")
		f.must(err)
	}
	b.startPairing(scanned)
	picture, err := chromedp.Run(b.ctx, chromedp.AttributeValue("#qr", "src"))
	f.must(err)
	_, err = f.Emulator.Scan(waitCtx(t), cluster.NumberOf(scanned), picture.Value)
	f.must(err)
	b.waitText("state", "Ready")
	b.run(chromedp.WaitNotVisible("#qr"))

	b.startPairing(typed)
	b.run(chromedp.SendKeys("#phone", "+"+cluster.NumberOf(typed)), chromedp.Click("#typed button"),
		chromedp.WaitVisible(`//output[contains(., "-")]`))
	code, err := chromedp.Run(b.ctx, chromedp.TextContent("#code"))
	f.must(err)
	_, err = f.Emulator.EnterCode(waitCtx(t), cluster.NumberOf(typed), code)
	f.must(err)
	b.waitText("state", "Ready")

	b.run(chromedp.Click("#to-cluster"))
	b.waitText("health", "The cluster is healthy")
	lost.Kill()
	b.waitText("log", "Accounts moved")
	b.waitText("log", " +") // another node has gained accounts
	b.waitText("log", lost.Name()+" is down")
	b.waitText("health", "Other nodes take over its accounts within seconds")
	b.screenshot("cluster.png")
	b.run(chromedp.Click("#to-accounts"), chromedp.WaitVisible(fmt.Sprintf(
		`//*[@id="accounts"]/*[.//a[.="%s"] and contains(., "Ready") and not(contains(., "%s"))]`, c, lost.Name())))
}

// The console shows incoming and outgoing messages and their delivery status, finds a message by ID or number, and
// escapes message text.
func TestConsoleShowsMessages(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	const question, reply, thanks = "Hello! Where is order 4711?", "It shipped at 9:15 and will arrive by noon.", "Great, thank you!"
	f.sendInbound(c, question)
	b := f.browse(f.nonOwner(c), "/#/accounts/"+c.String())
	b.waitText("feed", question)
	send := func(text string) (id string) {
		t.Helper()
		b.run(chromedp.SetValue("#to", "+"+f.ana), chromedp.SendKeys("#text", text), chromedp.Click("#send button"))
		b.waitText("feed", text)
		f.must(f.WaitShownOnce(waitCtx(t), f.ana, text))
		sent, err := chromedp.Run(b.ctx, chromedp.AttributeValue(fmt.Sprintf(`//*[@id="feed"]/li[contains(., %q)]`, text), "data-id"))
		f.must(err)
		return sent.Value
	}
	id := send(reply)
	f.must(f.Emulator.Read(waitCtx(t), f.ana, phone.ReadRequest{IDs: []string{id}, Type: "read"}))
	b.waitText("feed", "Read")
	f.sendInbound(c, thanks)
	b.waitText("feed", thanks)
	send("You are welcome.")
	b.waitText("feed", "Delivered")
	b.screenshot("console.png")

	b.run(chromedp.SendKeys("#where", id), chromedp.Click("#find button"))
	b.waitText("answer", "The recipient read this message.")
	b.run(chromedp.Click(`//button[.="Show all"]`), chromedp.SendKeys("#where", f.ana), chromedp.Click("#find button"))
	b.waitText("answer", "Messages with "+f.ana)
	const markup = `<img src=x onerror=document.title='owned'><b>hola</b>`
	f.sendInbound(c, markup)
	b.waitText("feed", markup)
	if n := b.count("#feed img, #feed b"); n != 0 {
		t.Errorf("markup in a message created %d elements, want 0", n)
	}
}

// The settings form sets and clears an account's label, which appears as the account's heading and in the searchable list.
func TestConsoleEditsLabel(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	const label = "Panadería <b>Sur</b>"
	id := f.accounts[0].String()
	heading := fmt.Sprintf(`//h1[.=%q]`, label)
	row := fmt.Sprintf(`//*[@id="accounts"]/*[contains(., %q)]//a[.=%q]`, label, id)
	b := f.browse(f.Nodes()[0], "/#/accounts/"+id)
	openSettings := func() {
		t.Helper()
		b.waitText("state", "Ready")
		b.run(chromedp.Click("summary"), chromedp.WaitVisible("#send_pace_ms:valid")) // the field is empty until the settings load
	}
	openSettings()
	b.run(chromedp.SetValue("#label", label), chromedp.Click("#settings button"), chromedp.WaitVisible(heading))
	b.run(chromedp.Click("#to-accounts"), chromedp.SendKeys("#search", "panader"), chromedp.Click(row), chromedp.WaitVisible(heading))

	openSettings()
	b.run(chromedp.SendKeys("#label", kb.End+strings.Repeat(kb.Backspace, len(label))), chromedp.Click("#settings button"),
		chromedp.WaitNotPresent(heading))
	if n := b.count("h1:not(:empty)"); n != 1 {
		t.Errorf("got %d headings after clearing the label, want 1", n)
	}
}

// The console adds a webhook and tests it, and shows why a test failed.
func TestConsoleTestsWebhooks(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/events" {
			w.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(endpoint.Close)
	b := f.browse(f.Nodes()[0], "/#/accounts/"+f.accounts[0].String())
	for path, want := range map[string]string{"/events": "Test succeeded: HTTP 200", "/elsewhere": "404"} {
		b.run(chromedp.SendKeys("#url", endpoint.URL+path), chromedp.Click("#hook button"))
		b.clickButton(fmt.Sprintf(`*[@id="webhooks"]/li[contains(., %q)]`, path), "Test")
		b.waitText("webhooks", want)
	}
}

// If the API requires a key, the console asks for one, reports an invalid key, and offers only the actions that the key
// allows.
func TestConsoleAsksForAKey(t *testing.T) {
	t.Parallel()
	f, operator := startClusterWithKeys(t, 1)
	ops := f.Client()
	ops.APIKey = operator
	const c = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, f.Emulator, c, cluster.NumberOf(c))
	f.must(err)
	tenant, err := ops.CreateKey(waitCtx(t), "shop", c.String(), "read")
	f.must(err)
	b := f.browse(f.Nodes()[0], "/")
	signIn := func(key string) {
		t.Helper()
		b.run(chromedp.WaitVisible("#key"), chromedp.SendKeys("#key", key), chromedp.Click("#login button"))
	}
	signIn("nobody-has-this-one")
	b.waitText("why", "not valid")
	signIn(tenant)
	b.waitText("state", "Ready")
	b.run(chromedp.WaitNotVisible("#to-accounts"), chromedp.WaitNotVisible("#to-cluster"))
	if n := b.count("#commands button, #send, #settings, #webhooks"); n != 0 {
		t.Errorf("a read-only key is offered %d controls, want 0", n)
	}
	b.run(chromedp.Click("#sign-out"))
	signIn(operator)
	b.waitText("accounts", cluster.NumberOf(c))
	b.run(chromedp.Reload())
	b.waitText("accounts", cluster.NumberOf(c)) // the tab remembers the key
}

// Without a mouse, an operator can find an account, cancel a dialog and send a message.
func TestConsoleByKeyboard(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 2, cluster.Options{Nodes: 1})
	c := f.accounts[1]
	b := f.browse(f.Nodes()[0], "/")
	b.waitText("accounts", cluster.NumberOf(c))
	tabTo := func(selector string) {
		t.Helper()
		for range 40 {
			b.run(chromedp.KeyEvent(kb.Tab))
			focused, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](fmt.Sprintf("document.activeElement.matches(%q)", selector)))
			f.must(err)
			if focused {
				return
			}
		}
		t.Fatalf("the Tab key doesn't reach %s", selector)
	}
	tabTo("#accounts a")
	b.run(chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(kb.Enter))
	b.waitText("state", "Ready")
	tabTo("#commands button")
	tabTo("#commands button")
	b.run(chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible("dialog"), chromedp.KeyEvent(kb.Escape), chromedp.WaitNotPresent("dialog"))
	tabTo("#to")
	b.run(chromedp.KeyEvent("+" + f.ana))
	tabTo("#text")
	b.run(chromedp.KeyEvent("by keyboard"))
	tabTo("#send button")
	b.run(chromedp.KeyEvent(kb.Enter))
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, "by keyboard"))
	if url, err := chromedp.Run(b.ctx, chromedp.Location()); err != nil || !strings.HasSuffix(url, "/accounts/"+c.String()) {
		t.Errorf("the arrow key led to %s, %v; want the second account", url, err)
	}
}

// The API documentation can execute a request, and loads nothing from another host.
func TestDocsPageExecutesRequest(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	b := f.browse(f.Nodes()[0], "/docs")
	const list = "operations-accounts-listSessions"
	b.run(chromedp.Click("#"+list+" .opblock-summary-control"), chromedp.Click("#"+list+" .execute"))
	b.waitText(list, cluster.NumberOf(f.accounts[0]))
}

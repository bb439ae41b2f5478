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

// An operator stops and starts an account, links one by a code that is scanned from the page, and another by a code that is typed in. The
// page sees how a node dies, and how its accounts come back elsewhere.
func TestConsole(t *testing.T) {
	t.Parallel()
	w := begin(t, 3, cluster.Options{Nodes: 3})
	c := w.clientes[1]
	lost := w.owner(c)
	b := w.browse(w.another(c), "/")
	b.shows("accounts", cluster.NumberOf(w.clientes[2]))
	b.does(chromedp.Click(`//*[@id="accounts"]//a[.="` + c.String() + `"]`))
	b.shows("state", "Ready")
	b.presses(`*[@id="orders"]`, "Stop")
	b.presses("dialog", "Stop")
	b.shows("state", "Stopped")
	b.presses(`*[@id="orders"]`, "Start")
	b.shows("state", "Ready")

	const scanned, typed = ownership.Cliente(90), ownership.Cliente(91)
	for _, fresh := range []ownership.Cliente{scanned, typed} {
		_, err := w.Emulator.AddPhone(waitCtx(t), cluster.NumberOf(fresh), "Eva")
		w.must(err)
	}
	b.begins(scanned)
	picture, err := chromedp.Run(b.ctx, chromedp.AttributeValue("#qr", "src"))
	w.must(err)
	_, err = w.Emulator.Scan(waitCtx(t), cluster.NumberOf(scanned), picture.Value)
	w.must(err)
	b.shows("state", "Ready")
	b.does(chromedp.WaitNotVisible("#qr"))

	b.begins(typed)
	b.does(chromedp.SendKeys("#phone", "+"+cluster.NumberOf(typed)), chromedp.Click("#typed button"),
		chromedp.WaitVisible(`//output[contains(., "-")]`))
	code, err := chromedp.Run(b.ctx, chromedp.TextContent("#code"))
	w.must(err)
	_, err = w.Emulator.EnterCode(waitCtx(t), cluster.NumberOf(typed), code)
	w.must(err)
	b.shows("state", "Ready")

	b.does(chromedp.Click("#to-cluster"))
	b.shows("health", "All is well")
	lost.Kill()
	b.shows("log", "Accounts have moved")
	b.shows("log", lost.Name()+" doesn't answer")
	b.shows("health", "Other nodes take its accounts within seconds")
	b.keeps("cluster.png")
	b.does(chromedp.Click("#to-accounts"), chromedp.WaitVisible(fmt.Sprintf(
		`//*[@id="accounts"]/*[.//a[.="%s"] and contains(., "Ready") and not(contains(., "%s"))]`, c, lost.Name())))
}

// Somebody asks where a message is. The page shows it as it comes and goes, how far it got, and what people have written as they wrote it.
func TestConsoleShowsMessages(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	c := w.clientes[0]
	const question, answer, thanks = "Hello! Where is order 4711?", "It left at 9:15, and is with you by noon.", "Great, thank you!"
	w.write(c, question)
	b := w.browse(w.another(c), "/#/accounts/"+c.String())
	b.shows("feed", question)
	sends := func(text string) (id string) {
		t.Helper()
		b.does(chromedp.SetValue("#to", "+"+w.ana), chromedp.SendKeys("#text", text), chromedp.Click("#send button"))
		b.shows("feed", text)
		w.must(w.WaitShownOnce(waitCtx(t), w.ana, text))
		sent, err := chromedp.Run(b.ctx, chromedp.AttributeValue(fmt.Sprintf(`//*[@id="feed"]/li[contains(., %q)]`, text), "data-id"))
		w.must(err)
		return sent.Value
	}
	id := sends(answer)
	w.must(w.Emulator.Read(waitCtx(t), w.ana, phone.Reading{IDs: []string{id}, Type: "read"}))
	b.shows("feed", "Read")
	w.write(c, thanks)
	b.shows("feed", thanks)
	sends("You are welcome.")
	b.shows("feed", "Delivered")
	b.keeps("console.png")

	b.does(chromedp.SendKeys("#where", id), chromedp.Click("#find button"))
	b.shows("answer", "The recipient has read it.")
	b.does(chromedp.Click(`//button[.="Show all"]`), chromedp.SendKeys("#where", w.ana), chromedp.Click("#find button"))
	b.shows("answer", "Messages with "+w.ana)
	const markup = `<img src=x onerror=document.title='owned'><b>hola</b>`
	w.write(c, markup)
	b.shows("feed", markup)
	if n := b.counts("#feed img, #feed b"); n != 0 {
		t.Errorf("what somebody wrote became %d elements", n)
	}
}

// A webhook is added, and tested. One that fails says why.
func TestConsoleTestsWebhooks(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	endpoint := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/events" {
			to.WriteHeader(http.StatusNotFound)
		}
	}))
	t.Cleanup(endpoint.Close)
	b := w.browse(w.Nodes()[0], "/#/accounts/"+w.clientes[0].String())
	for path, says := range map[string]string{"/events": "It answered 200", "/elsewhere": "404"} {
		b.does(chromedp.SendKeys("#url", endpoint.URL+path), chromedp.Click("#hook button"))
		b.presses(fmt.Sprintf(`*[@id="webhooks"]/li[contains(., %q)]`, path), "Test")
		b.shows("webhooks", says)
	}
}

// Where callers need a key, the page asks for one, says when it isn't valid, and offers no more than it allows.
func TestConsoleAsksForAKey(t *testing.T) {
	t.Parallel()
	w, operator := beginWithKeys(t, 1)
	ops := w.Client()
	ops.APIKey = operator
	const c = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, w.Emulator, c, cluster.NumberOf(c))
	w.must(err)
	tenant, err := ops.MakeKey(waitCtx(t), "shop", c.String(), "read")
	w.must(err)
	b := w.browse(w.Nodes()[0], "/")
	signIn := func(key string) {
		t.Helper()
		b.does(chromedp.WaitVisible("#key"), chromedp.SendKeys("#key", key), chromedp.Click("#login button"))
	}
	signIn("nobody-has-this-one")
	b.shows("why", "not valid")
	signIn(tenant)
	b.shows("state", "Ready")
	b.does(chromedp.WaitNotVisible("#to-accounts"), chromedp.WaitNotVisible("#to-cluster"))
	if n := b.counts("#orders button, #send, #settings, #webhooks"); n != 0 {
		t.Errorf("a key that may only read is offered %d other things", n)
	}
	b.does(chromedp.Click("#leave"))
	signIn(operator)
	b.shows("accounts", cluster.NumberOf(c))
	b.does(chromedp.Reload())
	b.shows("accounts", cluster.NumberOf(c)) // the tab keeps the key
}

// All can be done without a mouse: find an account, write from it, and change one's mind about stopping it.
func TestConsoleByKeyboard(t *testing.T) {
	t.Parallel()
	w := begin(t, 2, cluster.Options{Nodes: 1})
	c := w.clientes[1]
	b := w.browse(w.Nodes()[0], "/")
	b.shows("accounts", cluster.NumberOf(c))
	tabTo := func(selector string) {
		t.Helper()
		for range 40 {
			b.does(chromedp.KeyEvent(kb.Tab))
			at, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool](fmt.Sprintf("document.activeElement.matches(%q)", selector)))
			w.must(err)
			if at {
				return
			}
		}
		t.Fatalf("Tab doesn't lead to %s", selector)
	}
	tabTo("#accounts a")
	b.does(chromedp.KeyEvent(kb.ArrowDown), chromedp.KeyEvent(kb.Enter))
	b.shows("state", "Ready")
	tabTo("#orders button")
	tabTo("#orders button")
	b.does(chromedp.KeyEvent(kb.Enter), chromedp.WaitVisible("dialog"), chromedp.KeyEvent(kb.Escape), chromedp.WaitNotPresent("dialog"))
	tabTo("#to")
	b.does(chromedp.KeyEvent("+" + w.ana))
	tabTo("#text")
	b.does(chromedp.KeyEvent("by keyboard"))
	tabTo("#send button")
	b.does(chromedp.KeyEvent(kb.Enter))
	w.must(w.WaitShownOnce(waitCtx(t), w.ana, "by keyboard"))
	if url, err := chromedp.Run(b.ctx, chromedp.Location()); err != nil || !strings.HasSuffix(url, "/accounts/"+c.String()) {
		t.Errorf("the arrow led to %s: %v", url, err)
	}
}

// The API can be read, and a request tried, with nothing from another host.
func TestDocs(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.SQLite, 1)
	b := w.browse(w.Nodes()[0], "/docs")
	const list = "operations-accounts-listSessions"
	b.does(chromedp.Click("#"+list+" .opblock-summary-control"), chromedp.Click("#"+list+" .execute"))
	b.shows(list, cluster.NumberOf(w.clientes[0]))
}

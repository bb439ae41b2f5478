package endtoend_test

import (
	"context"
	"fmt"
	"sync"
	"testing"

	cdplog "github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// sharedChromium is a Chromium that starts on first use and runs until all tests have ended.
type sharedChromium struct {
	mu   sync.Mutex // guards the fields below, and is held while Chromium starts
	ctx  context.Context
	stop context.CancelFunc
}

var chromium sharedChromium

// insecureHost is a name for 127.0.0.1 whose pages aren't a secure context, like those of a node that is reached over plain HTTP.
const insecureHost = "insecure-node"

// get returns the context of the running Chromium. After a failed start or a crash, it starts another one.
func (c *sharedChromium) get(t *testing.T) context.Context {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ctx != nil && c.ctx.Err() == nil {
		return c.ctx
	}

	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, // tests may run as root
		chromedp.ExecPath(testbin.Require(t, "chromium", "chromium")),
		chromedp.StartTimeout(testwait.Timeout), // the default of 30 s is too short for a start on a busy machine
		chromedp.DisableGPU,                     // emulating a GPU costs more CPU than drawing without one
		chromedp.Flag("host-resolver-rules", "MAP "+insecureHost+" 127.0.0.1"), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("disable-software-rasterizer", true), chromedp.WindowSize(1180, 900), chromedp.Flag("accept-lang", "en"))
	allocator, stop := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, _ := chromedp.NewContext(allocator) // it ends with the allocator
	if err := chromedp.Do(ctx, chromedp.Navigate("about:blank")); err != nil {
		stop()
		t.Fatal(err)
	}

	c.ctx = ctx
	c.stop = stop
	return ctx
}

func (c *sharedChromium) close() {
	if c.stop != nil {
		c.stop()
	}
}

// browser is a browser tab that shows a node's console.
type browser struct {
	*fixture
	ctx context.Context

	isTranslated bool // the console isn't in English
}

// browse opens a page of a node. A script error or a security violation fails the test.
func (f *fixture) browse(n *cluster.Node, path string) browser {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(chromium.get(f.t), 20*testwait.Timeout) // each step has a shorter limit
	f.t.Cleanup(cancel)
	return f.openTab(ctx, n.URL()+path, chromedp.WithNewBrowserContext()) // with its own window, storage and connections
}

// newTab opens a URL in another tab, which shares this tab's storage and connections.
func (b browser) newTab(url string) browser {
	b.t.Helper()
	return b.openTab(b.ctx, url)
}

func (f *fixture) openTab(parent context.Context, url string, options ...chromedp.ContextOption) browser {
	f.t.Helper()
	ctx, cancel := chromedp.NewContext(parent, options...)
	f.t.Cleanup(cancel)

	f.must(chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *runtime.EventExceptionThrown:
			f.t.Errorf("script error: %+v", e.ExceptionDetails)
		case *cdplog.EventEntryAdded:
			if e.Entry.Source == cdplog.EntrySourceSecurity {
				f.t.Errorf("security violation: %s", e.Entry.Text)
			}
		}
	}))
	f.must(chromedp.Do(ctx, chromedp.Navigate(url))) // the tab lives as long as the context of the first step
	return browser{fixture: f, ctx: ctx}
}

// run performs the steps. If they fail or time out, it reports what the page shows.
func (b browser) run(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, 3*testwait.Timeout) // Swagger UI draws slowly on a busy machine
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		text, _ := chromedp.Run(b.ctx, chromedp.Evaluate[string](`location.hash + "\n" + document.body.innerText`)) // empty if the tab is gone
		b.t.Fatalf("%v; the page shows:\n%s", err, text)
	}
}

// waitText waits until the element with the given ID contains text.
func (b browser) waitText(id, text string) {
	b.t.Helper()
	b.run(chromedp.WaitVisible(fmt.Sprintf(`//*[@id=%q]/descendant-or-self::*[contains(., %q)]`, id, b.translate(text))))
}

// clickButton clicks the button with the given label inside container, which is an XPath step.
func (b browser) clickButton(container, label string) {
	b.t.Helper()
	b.run(chromedp.Click(fmt.Sprintf(`//%s//button[.=%q]`, container, b.translate(label))))
}

// chooseFromMenu opens the menu inside container, which is an XPath step, and clicks the item with the given label.
func (b browser) chooseFromMenu(container, label string) {
	b.t.Helper()
	b.run(chromedp.Click(fmt.Sprintf(`//%s//button[@aria-haspopup="menu"]`, container)))
	b.clickButton(`*[@role="menu"]`, label)
}

// signIn enters an API key in the sign-in form.
func (b browser) signIn(key string) {
	b.t.Helper()
	b.run(chromedp.WaitVisible("#key"), chromedp.SetValue("#key", key), chromedp.Click("#login button"))
}

// open shows the view with the given URL fragment, without loading the page again.
func (b browser) open(fragment string) {
	b.t.Helper()
	_, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](fmt.Sprintf("location.hash = %q", fragment)))
	b.must(err)
}

// count returns the number of elements that match a selector.
func (b browser) count(selector string) int {
	b.t.Helper()
	n, err := chromedp.Run(b.ctx, chromedp.Evaluate[int](fmt.Sprintf("document.querySelectorAll(%q).length", selector)))
	b.must(err)
	return n
}

// startPairing creates an account and waits for its QR code.
func (b browser) startPairing(c ownership.Cliente) {
	b.t.Helper()
	b.run(chromedp.Click("#to-accounts"), chromedp.Click("#add-account"), chromedp.SendKeys("#cliente", c.String()),
		chromedp.Click("#new [type=submit]"), chromedp.WaitVisible("#qr"))
}

// keepDownloads makes the page put a file's text in window.saved instead of saving it.
func (b browser) keepDownloads() {
	b.t.Helper()
	b.waitScript(`URL.createObjectURL = file => void file.text().then(text => window.saved = text)`)
	b.waitScript(`HTMLAnchorElement.prototype.click = () => {}`)
}

package endtoend_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	cdplog "github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// browser is a tab that shows a page of a node.
type browser struct {
	*world
	ctx context.Context
}

// browse opens a page of a node. What the browser complains of fails the test.
func (w *world) browse(n *cluster.Node, path string) browser {
	w.t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, // tests run as root, too
		chromedp.WindowSize(1180, 900), chromedp.Flag("accept-lang", "en"))
	ctx, end := chromedp.NewExecAllocator(testCtx(w.t), options...)
	w.t.Cleanup(end)
	ctx, end = chromedp.NewContext(ctx)
	w.t.Cleanup(end)
	w.must(chromedp.Listen(ctx, func(event any) {
		switch e := event.(type) {
		case *runtime.EventExceptionThrown:
			w.t.Errorf("the page's script fails: %+v", e.ExceptionDetails)
		case *cdplog.EventEntryAdded:
			if e.Entry.Source == cdplog.EntrySourceSecurity {
				w.t.Errorf("the browser refuses something of the page: %s", e.Entry.Text)
			}
		}
	}))
	b := browser{w, ctx}
	b.does(chromedp.Navigate(n.URL() + path))
	return b
}

func (b browser) does(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	b.must(chromedp.Do(b.ctx, steps...))
}

// shows waits until an element has a text. of is the element's ID.
func (b browser) shows(of, text string) {
	b.t.Helper()
	b.does(chromedp.WaitVisible(fmt.Sprintf(`//*[@id=%q]/descendant-or-self::*[contains(., %q)]`, of, text)))
}

// presses presses a button that there is.
func (b browser) presses(within, label string) {
	b.t.Helper()
	b.does(chromedp.Click(fmt.Sprintf(`//%s//button[.=%q]`, within, label)))
}

// counts returns how many elements there are.
func (b browser) counts(selector string) int {
	b.t.Helper()
	n, err := chromedp.Run(b.ctx, chromedp.Evaluate[int](fmt.Sprintf("document.querySelectorAll(%q).length", selector)))
	b.must(err)
	return n
}

// begins has a new account show its QR code.
func (b browser) begins(c ownership.Cliente) {
	b.t.Helper()
	b.does(chromedp.Click("#to-accounts"), chromedp.SendKeys("#cliente", c.String()), chromedp.Click("#new button"),
		chromedp.WaitVisible("#qr"))
}

// keeps stores a picture of the page, to be looked at and for README.md: SCREENSHOTS=$PWD/router/internal/console
func (b browser) keeps(name string) {
	b.t.Helper()
	dir := os.Getenv("SCREENSHOTS")
	if dir == "" {
		return
	}
	b.does(chromedp.WaitNotVisible("#done"))
	screen, err := chromedp.Run(b.ctx, chromedp.CaptureScreenshot())
	b.must(err)
	b.must(os.WriteFile(filepath.Join(dir, name), screen, 0o600))
}

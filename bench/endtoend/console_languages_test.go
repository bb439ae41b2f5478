package endtoend_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// inPortuguese chooses Portuguese at sign-in. The browser that it returns finds buttons and texts by their English originals.
func (b browser) inPortuguese() browser {
	b.t.Helper()
	b.run(chromedp.WaitVisible("#console-language"))
	b.waitScript(`setTimeout(() =>
		Object.assign(document.getElementById("console-language"), {value: "pt"}).dispatchEvent(new Event("change")))`)
	b.waitText("app", "Traduzido por um modelo")

	b.isTranslated = true
	return b
}

// translate returns what the console shows for a whole English text.
func (b browser) translate(text string) string {
	b.t.Helper()
	if !b.isTranslated {
		return text
	}

	script := fmt.Sprintf(`import("/console/lib/i18n.js").then(({t}) => t(%q))`, text)
	translated, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](script, chromedp.EvalAwaitPromise))
	b.must(err)
	return translated
}

// overflowScript lists the page, dialogs, menus and controls that are too narrow for their content.
const overflowScript = `[...document.querySelectorAll("html, dialog, [role=menu], .button, .badge")]
	.filter(e => e.clientWidth > 0 && e.scrollWidth > e.clientWidth + 1).map(e => e.localName + ": " + e.innerText.slice(0, 60))`

// Portuguese is longer than English. To look at the views, run the test with -artifacts, which keeps a picture of each.
func TestConsoleInPortugueseFitsAPhone(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51, cluster.AllowPrivate)
	pictures := t.ArtifactDir()

	runPage := func(name, path string, open func(b browser)) {
		t.Run(name, func(t *testing.T) {
			view := *f
			view.t = t
			b := view.browse(f.Nodes()[0], path)
			open(b)

			b.run(chromedp.EmulateViewport(390, 900))
			picture, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
			b.must(err)
			b.must(os.WriteFile(filepath.Join(pictures, name+".png"), picture, 0o600))

			found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](overflowScript))
			b.must(err)
			if len(found) > 0 {
				t.Errorf("these overflow: %q", found)
			}
		})
	}
	run := func(name, fragment string, open func(b browser)) {
		runPage(name, "/"+fragment, func(b browser) { open(b.inPortuguese()) })
	}

	run("sign-in", "", func(browser) {})
	for _, v := range accessibleViews {
		run(v.name, v.fragment, func(b browser) { v.open(b, ops) })
	}
	run("a webhook's trouble", "#/accounts/51/webhooks", func(b browser) {
		prepareDeadLetter(b, ops)
		b.signIn(ops.APIKey)
		b.run(chromedp.Click(".webhooks-failed"))
		b.waitText("dead-letters", "o endpoint retornou")
	})
	run("missing redundancy", "#/cluster", func(b browser) {
		b.signIn(ops.APIKey)
		b.waitText("safeguards", "é um arquivo SQLite")
	})
	run("a doubtful opt-out", "#/accounts/51/optouts", func(b browser) {
		b.signIn(ops.APIKey)
		b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "(11) 98888-0007"), chromedp.Click("dialog [type=submit]"))
		b.waitText("opt-out-warnings", "não é um número válido")
	})
	run("a rejected reply", "#/accounts/51/inbox/5491199999998", func(b browser) {
		b.signIn(ops.APIKey)
		b.run(chromedp.SendKeys("#reply", "Oi"+kb.Enter))
		b.waitText("composer", "This number isn't on WhatsApp.")
	})

	link := f.doAs(f.Nodes()[0], ops.APIKey, "POST /session/link", "", "X-Cliente-Id: 91").URL
	runPage("linking page with a QR code", link, func(b browser) { b.run(chromedp.Click("button[lang=pt]"), chromedp.WaitVisible("#qr")) })
	runPage("linking page with a pairing code", link, func(b browser) {
		b.run(chromedp.Click("button[lang=pt]"), chromedp.Click("#by-code"), chromedp.SendKeys("#phone", b.addPhone("Eva")+kb.Enter))
		b.waitText("code", "-")
	})
	runPage("manual", "/manual/portugues", func(b browser) { b.run(chromedp.WaitVisible("article")) })
}

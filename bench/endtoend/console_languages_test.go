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

// wantToFitAPhone checks the current view at 390 pixels. With -artifacts, the test keeps a picture of it.
func (b browser) wantToFitAPhone(name string) {
	b.t.Helper()
	b.run(chromedp.EmulateViewport(390, 900))
	picture, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
	b.must(err)
	b.must(os.WriteFile(filepath.Join(b.t.ArtifactDir(), name+".png"), picture, 0o600))

	found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](overflowScript))
	b.must(err)
	if len(found) > 0 {
		b.t.Errorf("%s: these overflow: %q", name, found)
	}
}

// Portuguese is longer than English.
func TestConsoleInPortugueseFitsAPhone(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51, cluster.AllowPrivate)

	runPage := func(name, path string, open func(b browser)) {
		t.Run(name, func(t *testing.T) {
			view := *f
			view.t = t
			b := view.browse(f.Nodes()[0], path)
			open(b)
			b.wantToFitAPhone(name)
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
		b.run(chromedp.Click("#add-opt-outs"), chromedp.SendKeys("dialog textarea", "+11 98888-0007"), chromedp.Click("dialog [type=submit]"))
		b.waitText("opt-out-warnings", "não é um número válido")
	})
	run("a rejected reply", "#/accounts/51/inbox/5491199999998", func(b browser) {
		b.signIn(ops.APIKey)
		b.run(chromedp.SendKeys("#reply", "Oi"+kb.Enter))
		b.waitText("composer", "This number isn't on WhatsApp.")
	})
	run("an invalid webhook", "#/accounts/51/webhooks", func(b browser) {
		b.signIn(ops.APIKey)
		b.run(chromedp.EmulateViewport(390, 900), chromedp.Click("#add-webhook"), chromedp.SendKeys("dialog [name=url]", "app:80"+kb.Enter))
		b.waitText("main", "url deve começar com http://")
		b.waitScript(`document.querySelector("dialog [role=alert]").getBoundingClientRect().bottom < innerHeight`)
	})
	run("mistakes in the settings", "#/accounts/51/settings", func(b browser) {
		b.signIn(ops.APIKey)
		b.run(chromedp.SendKeys("#proxy", "proxy:8080"+kb.Enter))
		b.waitText("settings-general", "o proxy deve ser socks5://")

		b.run(chromedp.SendKeys("#expected_phone", "(11) 987"+kb.Enter))
		b.waitText("settings-linking", "Digite um telefone com o código do país")

		b.run(chromedp.SendKeys("#opt_out_keywords", "sair, parar"), chromedp.Click("#settings-opt-outs [type=submit]"))
		b.waitText("settings-warning", "A palavra-chave")
	})

	link := f.doAs(f.Nodes()[0], ops.APIKey, "POST /session/link", "", "X-Cliente-Id: 91").URL
	runPage("linking page with a QR code", link, func(b browser) { b.run(chromedp.Click("button[lang=pt]"), chromedp.WaitVisible("#qr")) })
	runPage("linking page with a pairing code", link, func(b browser) {
		b.run(chromedp.Click("button[lang=pt]"), chromedp.Click("#by-code"), chromedp.SendKeys("#phone", b.addPhone("Eva")+kb.Enter))
		b.waitText("code", "-")
	})
	runPage("linking page without a country code", link, func(b browser) {
		b.run(chromedp.Click("button[lang=pt]"), chromedp.Click("#by-code"), chromedp.SendKeys("#phone", "(11) 98765-4321"+kb.Enter))
		b.waitText("phone-error", "começar com o código do país")
	})
	runPage("manual", "/manual/portugues", func(b browser) { b.run(chromedp.WaitVisible("article")) })
}

func TestEmulatedConsoleInPortugueseFitsAPhone(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 2, RefreshCodes: true, NodeArgs: []string{"--emulator-console"}})
	b := f.browse(f.Nodes()[0], "/").inPortuguese()
	b.run(chromedp.WaitVisible(`#to-manual[href="manual/portugues"]`), chromedp.WaitVisible("#link-emulated"))
	b.wantToFitAPhone("start")

	b.run(chromedp.Click("#link-emulated"), chromedp.SendKeys("#contact-text", "Bom dia"+kb.Enter))
	b.waitText("messages", "Bom dia")
	b.wantToFitAPhone("both sides of a chat")

	b.run(chromedp.Click("#try-failover"), chromedp.WaitVisible("#other-console, #kill-command"))
	b.wantToFitAPhone("trying a failover")
}

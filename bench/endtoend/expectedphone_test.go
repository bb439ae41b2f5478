package endtoend_test

import (
	"net/http"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// An operator allows only the previous number. The owner tries their private number on the linking page, and then the right one.
func TestRelinkRefusesAnotherNumber(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	c := newAccountID()
	n := f.Nodes()[0]
	shop := f.addPhone("Shop")
	private := f.addPhone("Eva")
	b := f.browse(n, "/")
	b.startPairing(c)
	b.scanQRCode(shop)
	b.waitText("details", "Phone last seen")

	f.mustCommand(n, "POST", "/session/logout", c, http.StatusOK)
	b.run(chromedp.Click("#expected input:enabled"))
	b.waitText("expected", "can be linked")

	link := f.createLink(n, c)
	b.run(chromedp.Navigate(n.URL() + link.URL))
	b.waitText("expected", "ends in "+shop[len(shop)-4:]+".")
	qr := f.waitLinkStatus(n, link.token(), "qr").QR
	if got := f.doAs(n, link.token(), "POST /link/pairing-code", `{"phone":"`+private+`"}`); got.Code != "WRONG_PHONE" {
		t.Errorf("got %+v for another number's pairing code", got)
	}
	if _, err := f.Emulator.Scan(waitCtx(t), private, qr); err == nil {
		t.Fatal("another number was linked")
	}
	b.waitText("trouble", "has a different number")

	_, err := f.Emulator.Scan(waitCtx(t), shop, f.waitLinkStatus(n, link.token(), "qr").QR)
	f.must(err)
	b.waitText("notice", "Your WhatsApp is linked")
}

func TestConsoleProtectsAnAccountThatIsLinkedAgain(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startClusterWith(t, 1, oneNode(cluster.SQLite), "")
	a := (&outboxFixture{fixture: f, c: f.accounts[0], node: f.runningNode()}).withGaps()
	a.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)
	b := f.browse(a.node, "/#/accounts/"+a.c.String()+"/connection")

	b.chooseFromMenu(commands, "Delete account")
	b.waitScript(`document.querySelector("dialog")?.textContent.includes("could get messages again: 1.")`)
	b.clickButton("dialog", "Only unlink the phone")
	b.waitScript(`document.querySelector("dialog")?.textContent.includes("settings are kept")`)
	b.clickButton("dialog", "Cancel")

	a.unlink()
	b.waitText("expected", "can be linked")
	f.waitBody(a.c, "/session/settings", `"expected_phone":"`+a.own)

	b.run(chromedp.Click("#expected input:enabled"))
	b.run(chromedp.WaitVisible("#expected input:enabled:not(:checked)"), chromedp.Reload())
	b.run(chromedp.WaitVisible("#expected input:enabled:not(:checked)"))
	f.waitBody(a.c, "/session/settings", `"expected_phone":null`)
}

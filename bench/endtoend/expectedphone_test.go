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
	b.run(chromedp.Click("#expected button"))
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

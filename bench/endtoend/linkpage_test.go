package endtoend_test

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// scanQRCode scans the QR code that the page shows. It tries again if the code was replaced in between.
func (b browser) scanQRCode(number string) {
	b.t.Helper()
	testwait.Eventually(b.t, "a successful scan", func() bool {
		b.run(chromedp.WaitVisible("#qr"))
		picture, err := chromedp.Run(b.ctx, chromedp.AttributeValue("#qr", "src"))
		b.must(err)
		if _, err = b.Emulator.Scan(waitCtx(b.t), number, picture.Value); !errors.Is(err, server.ErrConflict) {
			b.must(err)
		}
		return err == nil
	})
}

// A customer links by QR code, through a proxy that adds a path prefix and exposes only the linking page.
func TestLinkPageLinksByQRCode(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 0)
	c, n := newAccountID(), f.Nodes()[0]
	target, err := url.Parse(f.Nodes()[1].URL())
	f.must(err)
	routes, forward := http.NewServeMux(), http.StripPrefix("/wa", httputil.NewSingleHostReverseProxy(target))
	routes.Handle("/wa/link", forward)
	routes.Handle("/wa/link/", forward)
	proxy := httptest.NewServer(routes)
	t.Cleanup(proxy.Close)

	b := f.browse(n, "/link")
	b.waitText("notice", "This link is incomplete")
	b.run(chromedp.Navigate(proxy.URL + "/wa" + f.createLink(n, c).URL))
	number := f.addPhone("Eva")
	b.scanQRCode(number)
	b.waitText("notice", "Your WhatsApp is linked")
	_, err = f.Client().WaitReady(waitCtx(t), c)
	f.must(err)
	if account := f.mustCommand(n, "GET", "/session", c, http.StatusOK); !strings.Contains(account, number) {
		t.Errorf("got %s, want the phone %s", account, number)
	}
	b.run(chromedp.Click("#language"))
	b.waitText("notice", "Tu WhatsApp está vinculado")
}

// A customer corrects their number, gets a pairing code, and finds it again after the browser has reloaded the tab.
func TestLinkPageLinksByPairingCode(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 0)
	c, n, number := newAccountID(), f.Nodes()[0], f.addPhone("Eva")
	b := f.browse(n, f.createLink(n, c).URL)
	b.run(chromedp.Click("#by-code"), chromedp.SendKeys("#phone", "011"+kb.Enter))
	b.waitText("phone-error", "Check the number")
	b.run(chromedp.SetValue("#phone", "+"+number[:2]+" ("+number[2:5]+") "+number[5:]), chromedp.Click("#get-code"))
	b.waitText("code", "-")
	b.run(chromedp.Reload())
	b.waitText("code", "-")
	b.enterPairingCode(number)
	b.waitText("notice", "Your WhatsApp is linked")
	_, err := f.Client().WaitReady(waitCtx(t), c)
	f.must(err)

	_, err = chromedp.Run(b.ctx, chromedp.Evaluate[bool]("sessionStorage.clear(), true")) // as in another tab
	f.must(err)
	b.run(chromedp.Reload())
	b.waitText("notice", "This link has already been used")
}

// The page explains why it can't continue: the account is stopped, WhatsApp wants a passkey, or the link was revoked.
func TestLinkPageExplainsObstacles(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 0)
	c, n := newAccountID(), f.Nodes()[0]
	f.must(f.Emulator.AddPasskeyPhone(waitCtx(t), cluster.NumberOf(c), "Eva"))
	b := f.browse(n, f.createLink(n, c).URL)
	b.run(chromedp.WaitVisible("#qr"))
	f.mustCommand(n, "POST", "/session/stop", c, http.StatusOK)
	b.waitText("notice", "Linking isn't available right now")
	f.mustCommand(n, "POST", "/session/start", c, http.StatusOK)
	b.scanQRCode(cluster.NumberOf(c))
	b.waitText("notice", "WhatsApp is asking for your passkey")
	f.mustCommand(n, "DELETE", "/session/link", c, http.StatusNoContent)
	b.waitText("notice", "This link is no longer valid")
}

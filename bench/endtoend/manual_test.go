package endtoend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
)

// behindPrefix starts a proxy that serves the node under a path prefix, and returns the node's URL there.
func (f *fixture) behindPrefix(n *cluster.Node) string {
	target, err := url.Parse(n.URL())
	f.must(err)

	proxy := httptest.NewServer(http.StripPrefix("/wa", httputil.NewSingleHostReverseProxy(target)))
	f.t.Cleanup(proxy.Close)
	return proxy.URL + "/wa"
}

// crawlManual follows all links of the manual and of llms.txt that stay on this host, and returns each URL's status.
const crawlManual = `(async () => {
	const statuses = {};
	const urls = new Set([location.href, new URL("llms.txt", location.href).href]);
	for (const url of urls) {
		const response = await fetch(url);
		const text = await response.text();
		statuses[url] = response.status;
		if (url.endsWith(".js")) continue;

		const pattern = /\.(md|txt)$/.test(url) ? /]\(([^)#: ]+)[)#]/g : /(?:href|src)="([^"#:]+)["#]/g;
		for (const [, link] of text.matchAll(pattern)) urls.add(new URL(link, url).href);
	}
	return statuses;
})()`

func TestManualInTheBrowser(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	b := f.browse(f.Nodes()[0], "/livez")

	for _, root := range []string{f.Nodes()[0].URL(), f.behindPrefix(f.Nodes()[0])} {
		b.run(chromedp.Navigate(root + "/manual"))
		statuses, err := chromedp.Run(b.ctx, chromedp.Evaluate[map[string]int](crawlManual, chromedp.EvalAwaitPromise))
		f.must(err)
		for link, status := range statuses {
			if status != http.StatusOK {
				t.Errorf("%s: status %d", link, status)
			}
		}
		if statuses[root+"/manual/operator/backups"] == 0 || statuses[root+"/manual/migrate/waha.md"] == 0 {
			t.Errorf("the links led only to %v", statuses)
		}

		for query, page := range map[string]string{
			"send image": "files", "backup": "operator/backups", "ban": "bans", "Excel": "reminders", "webhook not firing": "symptoms",
			"webhook nao funciona": "portugues", "planilha": "portugues",
		} {
			found := b.searchManual(query)
			if !slices.ContainsFunc(found, func(link string) bool { return strings.HasPrefix(link, root+"/manual/"+page+"#") }) {
				t.Errorf("%q finds %v, want %s among them", query, found, page)
			}
		}
		if found := b.searchManual("xylophone"); len(found) > 0 {
			t.Errorf("a word that the manual lacks finds %v", found)
		}

		b.run(chromedp.Reload()) // like the Back button, it restores the query from the browser's history
		b.waitText("search-status", "“xylophone”")

		// A result in the open page brings that page back.
		b.run(chromedp.Navigate(root + "/manual/bans"))
		b.searchManual("ban")
		b.run(chromedp.Click(`#search-results a[href*="/bans#"]`), chromedp.WaitVisible("article :target"))
	}
}

func TestManualListsItsPagesAndCopiesCommands(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	b := f.browse(f.Nodes()[0], "/manual/install")
	b.waitScript(`navigator.clipboard.writeText = async text => window.copied = text`)
	b.run(chromedp.Click(`(//div[@class="sample"]/button)[1]`))
	b.waitScript(`window.copied?.startsWith("make install") && copied.includes("\nexport PATH")`)

	b.run(chromedp.EmulateViewport(390, 800), chromedp.WaitNotVisible("#all-pages"), chromedp.Click("#show-pages"),
		chromedp.WaitVisible(`#all-pages [aria-current][href$="/install"]`))
}

func TestMergedPageOfTheManualOpensAtItsSection(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	b := f.browse(f.Nodes()[0], "/manual/communities")
	b.run(chromedp.WaitVisible("#communities:target"))

	b.run(chromedp.Navigate(f.Nodes()[0].URL()+"/manual/conversion#metadata"), chromedp.WaitVisible("#metadata:target"))
}

// searchManual types a query, and returns the URLs of the first three results.
func (b browser) searchManual(query string) []string {
	b.t.Helper()
	b.waitScript(`(document.getElementById("query").value = "") === ""`)
	b.run(chromedp.SendKeys("#query", query))
	b.waitText("search-status", fmt.Sprintf("“%s”", query))

	const firstLinks = `[...document.querySelectorAll("#search-results a")].slice(0, 3).map(a => a.href)`
	found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](firstLinks))
	b.must(err)
	return found
}

package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
)

func TestPagesAskForAReloadIfTheirScriptsFailToLoad(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	target, err := url.Parse(f.Nodes()[0].URL())
	f.must(err)

	var failing atomic.Bool
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if failing.Load() && path.Ext(r.URL.Path) == ".js" {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	b := f.browse(f.Nodes()[0], "/livez")

	for _, page := range []string{"/", "/link"} {
		failing.Store(true)
		b.run(chromedp.Navigate(proxy.URL + page))
		b.waitScript(`document.getElementById("starting")?.checkVisibility({opacityProperty: true})`)

		failing.Store(false)
		b.run(chromedp.Reload())
		b.waitScript(`!document.getElementById("starting")`)
	}
}

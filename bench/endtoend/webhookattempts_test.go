package endtoend_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const handlerCrash = "TypeError: <b>text</b> is undefined"

// rejectOneMessage adds a webhook for account c (0: all accounts), whose endpoint keeps rejecting one of account 51's messages and has
// accepted a later one. It returns the webhook's path.
func (f *fixture) rejectOneMessage(c ownership.Cliente) string {
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "indigestible") {
			http.Error(w, handlerCrash, http.StatusInternalServerError)
		}
	}))
	f.t.Cleanup(endpoint.Close)
	hook, err := f.Client().AddWebhook(waitCtx(f.t), c, cluster.Webhook{URL: endpoint.URL, Events: []string{"message"}})
	f.must(err)

	path := "/webhooks/" + hook.ID
	f.sendInbound(51, "indigestible")
	f.waitBody(c, path, `"failing_since":"`)
	f.sendInbound(51, "hola")
	f.waitBody(51, path+"/attempts", `"ok":true`, `"retrying":true,"next_try_at":"`, "TypeError", `"try":3`)
	f.waitBody(c, path, `"failing_since":null`, `"retrying":1`)
	return path
}

func TestOnlyRetriedEventsOutlastAnErasureAndAStop(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, NodeArgs: []string{cluster.AllowPrivate}})
	path := f.rejectOneMessage(51)
	n := f.nonOwner(51)
	f.mustDo(n, "POST", path+"/pause", 51, nil, 200, nil)

	f.mustDo(n, "DELETE", "/contacts/5491155559876/data", 51, nil, 204, nil)
	if got := f.mustDo(n, "GET", path+"/attempts", 51, nil, 200, nil); strings.Contains(got, "TypeError") || strings.Count(got, "evt_") != 1 {
		t.Errorf("after an erasure, want only the retried event, without its response: %s", got)
	}

	f.mustDo(n, "POST", "/session/stop", 51, nil, 200, nil)
	f.waitBody(51, path+"/attempts", `"status":500`, `"retrying":true,"next_try_at":null`)

	f.mustDo(n, "GET", path+"/attempts", 99, nil, 404, nil)
	f.mustDo(n, "GET", "/session", 99, nil, 404, nil)
}

func TestConsoleLeadsToAFailingEventInThreeClicks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]ownership.Cliente{"one account": 51, "all accounts": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 1, cluster.Options{Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
			b := f.browse(f.Nodes()[0], "/")
			f.rejectOneMessage(c)

			b.run(chromedp.Click(`#attention a[href$="/webhooks"]`))
			b.waitText("webhooks", "Some events fail")
			b.clickButton(webhookRow, "Attempts")
			b.waitText("attempts", handlerCrash)
			b.run(chromedp.Click("#attempts li:first-child summary"))
			b.waitText("attempts", "indigestible")
		})
	}
}

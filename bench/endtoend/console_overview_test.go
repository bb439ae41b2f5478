package endtoend_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// prepareFailingWebhook gives account 51 a webhook whose endpoint fails.
func prepareFailingWebhook(b browser, ops *cluster.Client) {
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	b.t.Cleanup(endpoint.Close)
	_, err := ops.AddWebhook(waitCtx(b.t), 51, cluster.Webhook{URL: endpoint.URL + "/<i>hook?token=hidden", From: "2020-01-01T00:00:00Z"})
	b.must(err)
}

// waitNoText waits until the element with the given ID doesn't contain text.
func (b browser) waitNoText(id, text string) {
	b.t.Helper()
	b.run(chromedp.WaitVisible(fmt.Sprintf(`//*[@id=%q and not(contains(., %q))]`, id, text)))
}

// nodeRow returns the XPath step of a node's row on the cluster page.
func nodeRow(n *cluster.Node) string {
	return fmt.Sprintf(`tr[@data-key=%q]`, n.Name())
}

// confirmNodeAction clicks a button in a node's row, and confirms the action.
func (b browser) confirmNodeAction(n *cluster.Node, label string) {
	b.t.Helper()
	b.clickButton(nodeRow(n), label)
	b.clickButton("dialog", label)
	b.run(chromedp.WaitNotPresent("dialog")) // until then, it would take the next click
}

func TestConsoleShowsAFailingWebhookAndADeadNode(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, NodeArgs: []string{cluster.AllowPrivate}})
	survivor, dead := f.owner(51), f.nonOwner(51)
	f.waitNodesRecorded(2)
	b := f.browse(survivor, "/")
	b.waitText("attention", "All is well")
	b.run(chromedp.WaitVisible(`//*[@id="states"]//a[@href="#/accounts?state=ready" and .="Connected1"]`))

	prepareFailingWebhook(b, f.Client())
	dead.Kill()
	b.waitText("attention", dead.Name()+" is down")
	b.run(chromedp.WaitVisible(`//*[@id="attention"]//a[@href="#/accounts/51/webhooks" and contains(., "/<i>hook") and contains(., "502")]`))
	b.waitNoText("attention", "All is well")
	b.waitNoText("attention", "token=hidden")
	b.waitNoText("attention", "ccount 51")

	b.run(chromedp.Click(`#attention a[href="#/cluster"]`))
	b.waitText("health", "it ran no linked accounts")
	if n := b.count("#health .notice.bad"); n != 0 {
		t.Errorf("a complete failover has %d red banners, want 0", n)
	}
	b.waitNoText("safeguards", "rollback")
	b.confirmNodeAction(dead, "Dismiss")
	b.waitText("health", "The cluster is healthy")
}

func TestConsoleDrainsANodeAndShowsAFailover(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 3})
	lost, shown := f.owner(51), f.nonOwner(51)
	f.waitNodesRecorded(3)
	b := f.browse(shown, "/#/cluster")
	b.waitText("health", "The cluster is healthy")
	f.must(lost.Pause())
	loss := lost.Name() + " lost contact with the cluster; " // the outcome has no duration if a busy machine has delayed the view
	b.waitText("log", loss)
	lost.Kill()
	b.waitText("health", lost.Name()+" is down")

	b.confirmNodeAction(shown, "Drain")
	b.waitText("log", shown.Name()+" was drained")
	b.clickButton(nodeRow(shown), "Return to service")
	b.waitText("log", shown.Name()+" returned to service")

	// The restarted node has seen none of this.
	f.must(lost.Start(waitCtx(t)))
	b = b.newTab(lost.URL() + "/#/cluster")
	b.waitText("log", loss)
}

// Requests to a frozen node hang instead of failing, so the console must notice the age of its data.
func TestConsoleDoesNotVouchForStaleData(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1})
	n := f.Nodes()[0]
	b := f.browse(n, "/")
	b.waitText("attention", "All is well")
	f.must(n.Pause())
	b.waitText("attention", "The current status is unknown")
	b.waitNoText("attention", "All is well")
	f.must(n.Resume())
	b.waitText("attention", "All is well")

	b.run(chromedp.Click("#to-cluster"))
	b.waitText("health", "The cluster is healthy")
	n.Kill()
	b.waitText("health", "status is unknown")
	b.waitNoText("health", "healthy")
}

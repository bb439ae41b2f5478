package endtoend_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/cluster/health"
)

func TestConsoleDrainsACrashedNodeButNotTheLastOne(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2})
	survivor := f.owner(51)
	crashed := f.nonOwner(51)
	f.waitNodesRecorded(2)
	b := f.browse(survivor, "/#/cluster")
	b.run(chromedp.WaitVisible("//" + nodeRow(survivor) + "//button"))

	crashed.Kill()
	b.waitText("nodes", "Last seen")
	b.run(chromedp.WaitVisible("//" + nodeRow(survivor) + "[not(.//button)]"))

	b.confirmNodeAction(crashed, "Drain")
	b.waitText("nodes", "Drained")

	// The drain outlasts the node's record, so the row must too.
	b.confirmNodeAction(crashed, "Dismiss")
	b.waitText("health", "The cluster is healthy")
	b.clickButton(nodeRow(crashed), "Return to service")
	b.waitNoText("nodes", "Drained")
}

// setFinding adds a node n9 with one finding to the page's responses from /cluster.
func (b browser) setFinding(state string, check health.Check, effect health.Effect) {
	b.t.Helper()
	b.waitScript(fmt.Sprintf(`((state, check, effect) => {
		window.realFetch ??= fetch;
		window.fetch = async (...args) => {
			const response = await realFetch(...args);
			if (!response.url.endsWith("/cluster")) return response;

			const cluster = await response.json(), message = "cause of " + check;
			cluster.nodes.push({...cluster.nodes[0], name: "n9", state});
			cluster.findings.push({node: "n9", check, effect, message, since: "2026-01-01T00:00:00Z"});
			if (effect !== "notice") cluster.troubles.push("n9: " + message);
			return Response.json(cluster);
		};
		return true;
	})(%q, %q, %q)`, state, check, effect))
}

func TestConsoleShowsEachFindingOnce(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1})
	b := f.browse(f.Nodes()[0], "/#/cluster")
	b.waitText("health", "The cluster is healthy")

	for _, test := range []struct {
		state    string
		check    health.Check
		effect   health.Effect
		title    string
		problems int
	}{
		{"ready", health.Flags, health.Notice, "n9 has different flags", 0},
		{"ready", "future", "future", "n9 fails the health check “future”", 1},
		{"full", health.Memory, health.TakeNoMore, "n9 is short of memory", 1},
		{"resting", health.Crashes, health.TakeNoMore, "n9 has crashed repeatedly", 1},
	} {
		b.setFinding(test.state, test.check, test.effect)
		b.waitText("health", test.title)
		b.waitText("health", "cause of "+string(test.check))
		if got := b.count("#health .notice.bad"); got != test.problems {
			t.Errorf("%s: the page has %d problems, want %d", test.check, got, test.problems)
		}
	}

	b.run(chromedp.Click("#to-overview"))
	b.waitText("attention", "cause of crashes")
	b.waitText("attention", "Problems: 1")
}

package endtoend_test

import "session-manager/bench/testkit/cluster"

func (f *rollingFixture) addressedGroupsAreRefused() func(*cluster.Node) {
	body := object{"url": f.serveFile(nil), "events": []string{"message"}, "groups": "addressed"}

	return func(n *cluster.Node) {
		want := map[bool]int{true: 409, false: 400}[f.isUpgraded[n]]
		response, text := f.roundTrip(n, "", keyedRequest{method: "POST", path: "/webhooks", body: body})
		if response.StatusCode != want {
			f.t.Fatalf("a webhook with groups at %s: %s %s, want %d", n.Name(), response.Status, text, want)
		}
	}
}

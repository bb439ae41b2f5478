package endtoend_test

import (
	"net/http/httptest"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// After a failover, the account goes online again and renews its presence subscriptions.
func TestPresenceSurvivesFailover(t *testing.T) {
	t.Parallel()
	// Only with the full number of prekeys does the phone sync the push name, which an account needs to go online.
	f := startClusterWith(t, 0, cluster.Options{Nodes: 3, NodeArgs: []string{cluster.AllowPrivate}}, "")
	const c = ownership.Cliente(51)
	_, err := f.Pair(waitCtx(t), c, cluster.NumberOf(c))
	f.must(err)
	sink := &eventSink{t: t}
	endpoint := httptest.NewServer(sink)
	defer endpoint.Close()
	_, err = f.Client().AddWebhook(waitCtx(t), c, cluster.Webhook{URL: endpoint.URL, Events: []string{"chat.presence"}})
	f.must(err)
	n := f.nonOwner(c)
	f.mustDo(n, "POST", "/presence", c, map[string]string{"state": "online"}, 204, nil)
	f.mustDo(n, "PUT", "/chats/"+f.ana+"/presence", c, nil, 204, nil)
	waitPresence := func(when string) {
		t.Helper()
		before, online := len(sink.eventsOf(c)), false
		testwait.Eventually(t, "presence "+when, func() bool { // subscribing follows the login, and earlier changes are lost
			online = !online
			f.must(f.Emulator.SetOnline(waitCtx(t), f.ana, online))
			return len(sink.eventsOf(c)) > before
		})
	}
	waitPresence("at the first owner")
	owner := f.owner(c)
	owner.Kill()
	f.waitFailover([]ownership.Cliente{c}, owner)
	waitPresence("at the next owner")
}

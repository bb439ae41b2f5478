package endtoend_test

import (
	"net/http/httptest"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// The account is online again at its next owner, and is told of the people whom it follows.
func TestPresenceGoesOnAfterAFailover(t *testing.T) {
	t.Parallel()
	// With all prekeys phones share their accounts' names, without which none can be online.
	w := beginWith(t, 0, cluster.Options{Nodes: 3, NodeArgs: []string{cluster.AllowPrivate}}, "")
	const c = ownership.Cliente(51)
	_, err := w.Pair(waitCtx(t), c, cluster.NumberOf(c))
	w.must(err)
	told := &gathered{}
	endpoint := httptest.NewServer(told)
	defer endpoint.Close()
	_, err = w.Client().AddWebhook(waitCtx(t), c, cluster.Webhook{URL: endpoint.URL, Events: []string{"chat.presence"}})
	w.must(err)
	n := w.another(c)
	w.ask(n, "POST", "/presence", c, map[string]string{"state": "online"}, 204, nil)
	w.ask(n, "PUT", "/chats/"+w.ana+"/presence", c, nil, 204, nil)
	hears := func(when string) {
		t.Helper()
		before, online := len(told.of(c)), false
		testwait.Eventually(t, "presence "+when, func() bool { // subscriptions follow the login, and nothing that happens before is told
			online = !online
			w.must(w.Emulator.SetOnline(waitCtx(t), w.ana, online))
			return len(told.of(c)) > before
		})
	}
	hears("at the first owner")
	owner := w.owner(c)
	owner.Kill()
	w.back([]ownership.Cliente{c}, owner)
	hears("at the next one")
}

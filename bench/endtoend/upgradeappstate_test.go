package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// rollBackWithAppState changes app state on the phone while release 0.4 owns the account. The change must reach the webhook,
// and after the next upgrade the phone must verify the account's next patch.
func rollBackWithAppState(t *testing.T, store, v04, v05 string) {
	t.Helper()
	f := startClusterWith(t, 1, cluster.Options{Nodes: 1, Store: store, NodeArgs: []string{cluster.AllowPrivate}}, v04)
	c, n, sink := f.accounts[0], f.Nodes()[0], &eventSink{t: t}
	endpoint := httptest.NewServer(sink)
	defer endpoint.Close()
	onPhone := func(change phone.AppStateChange) {
		f.must(f.Emulator.ChangeAppState(waitCtx(t), cluster.NumberOf(c), change))
	}
	waitLabelEvent := func(name string) {
		testwait.Eventually(t, "the event for the label "+name, func() bool {
			return slices.ContainsFunc(sink.eventsOf(c), func(e envelope) bool { return e.Event == "label.update" && e.Payload["name"] == name })
		})
	}

	f.restartAs(v05)
	onPhone(phone.AppStateChange{ShareKeys: true})
	_, err := f.Client().AddWebhook(waitCtx(t), c, cluster.Webhook{URL: endpoint.URL, Events: []string{"label.update"}})
	f.must(err)
	f.waitBody(c, "/labels", `"labels":[]`)
	onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: "1", Name: "New"}})
	waitLabelEvent("New")

	f.restartAs(v04)
	onPhone(phone.AppStateChange{Label: &phone.LabelChange{ID: "1", Name: "Paid"}})
	f.waitAcked(c, f.sendInbound(c, "hola")) // follows the announcement of the patch, so the old node has consumed that too

	f.restartAs(currentProgram(t))
	f.mustDo(n, "PATCH", "/labels/1", c, object{"color": 3}, http.StatusOK, nil)
	waitLabelEvent("Paid")
	view, err := f.Emulator.AppState(waitCtx(t), cluster.NumberOf(c))
	f.must(err)
	if label := view.Labels["1"]; label.Name != "Paid" || label.Color != 3 || view.Verified != 1 || view.Rejected != 0 {
		t.Errorf("the phone shows %+v, want the label Paid with color 3 from one verified patch", view)
	}
	f.wantNoViolations(0)
}

package endtoend_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// crm is a webhook whose endpoint rejects messages about refunds until it is fixed.
type crm struct {
	path    string
	isFixed atomic.Bool
	refunds atomic.Int32 // accepted ones
}

func (f *fixture) addCRM(client *cluster.Client, c ownership.Cliente, settings object) *crm {
	f.t.Helper()
	hook := new(crm)
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch body, _ := io.ReadAll(r.Body); {
		case !strings.Contains(string(body), "refund"):
		case hook.isFixed.Load():
			hook.refunds.Add(1)
		default:
			w.WriteHeader(http.StatusInternalServerError)
		}
	}))
	f.t.Cleanup(endpoint.Close)

	settings["url"] = endpoint.URL
	settings["events"] = []string{"message"}
	settings["max_attempts"] = 1
	created, err := client.Do(waitCtx(f.t), "POST", "/webhooks", c, settings)
	f.must(err)
	hook.path = "/webhooks/" + stringField(f.t, created, "id")
	return hook
}

func TestMessageHasAStateAtEachWebhook(t *testing.T) {
	t.Parallel()
	t.Run("SQLite", func(t *testing.T) { followMessages(t, joinShared(t, cluster.SQLite, 1)) })
	t.Run("Postgres", func(t *testing.T) { followMessages(t, joinShared(t, cluster.Postgres, 1)) })
}

func followMessages(t *testing.T, f *fixture) {
	c := f.accounts[0]
	n := f.nonOwner(c)
	chat := "/chats/" + f.ana + "/deliveries"
	waitState := func(id, want string) { f.waitBody(c, chat+"?message_id="+id, `"state":"`+want+`"`) }

	early := f.sendInbound(c, "early")
	f.waitAcked(c, early)
	hook := f.addCRM(f.Client(), c, object{})
	first := f.sendInbound(c, "a refund")
	second := f.sendInbound(c, "another refund")
	waitState(f.sendInbound(c, "thanks"), "done")
	waitState(early, "unknown")
	waitState(first, "dead")
	waitState(second, "dead")
	f.waitBody(c, hook.path+"/deliveries", `"phone":"`+f.ana, `"message_id":"`+first)
	f.waitBody(c, "/chats/5491155559876/deliveries", `[]`)
	f.mustDo(n, "GET", "/chats/5491155559876/deliveries?message_id="+first, c, nil, 404, nil)
	f.mustDo(n, "GET", chat+"?message_id=", c, nil, 404, nil)

	own := stringField(t, f.mustDo(n, "POST", "/send", c, object{"to": f.ana, "message": "hola"}, 200, nil), "message_id")
	waitState(own, "excluded")
	f.waitBody(c, "/sends/"+own+"?times=true", `"pending":"2`, `"delivered":"2`)

	var failed struct{ Deliveries []object }
	if got := f.mustDo(n, "GET", chat, c, nil, 200, &failed); len(failed.Deliveries) != 2 {
		t.Fatalf("want two failures: %s", got)
	}
	hook.isFixed.Store(true)
	f.mustDo(n, "POST", hook.path+"/redrive?event_id=", c, nil, 400, nil)
	f.mustDo(n, "POST", hook.path+"/redrive?event_id=evt_none", c, nil, 200, nil)
	f.mustDo(n, "POST", fmt.Sprint(hook.path, "/redrive?event_id=", failed.Deliveries[0]["event_id"]), c, nil, 200, nil)
	waitState(second, "done")
	waitState(first, "dead")
	if got := hook.refunds.Load(); got != 1 {
		t.Errorf("%d events were resent, want 1", got)
	}
	f.mustDo(n, "DELETE", hook.path, c, nil, 204, nil)

	// A burst is stored under its first message.
	bot := f.addCRM(f.Client(), c, object{"burst": object{"quiet_seconds": 2}, "enabled": false})
	f.sendInbound(c, "I want")
	last := f.sendInbound(c, "my refund")
	f.waitBody(c, chat+"?message_id="+last, `"active":false,"state":"waiting"`)
	f.mustDo(n, "PATCH", bot.path, c, object{"enabled": true}, 200, nil)
	waitState(last, "dead")
	f.waitBody(c, chat, last)
}

func TestDeliveriesAreShownOnlyToKeysThatMaySeeThem(t *testing.T) {
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51, cluster.AllowPrivate)
	f.ana = f.addPhone("Ana")
	own := f.addCRM(ops, 51, object{})
	f.addCRM(ops, 0, object{})
	id := f.sendInbound(51, "a refund")
	chat := "/chats/" + f.ana + "/deliveries"
	f.must(testkit.Await(waitCtx(t), "both failures", func(ctx context.Context) (bool, string, error) {
		got, err := ops.Do(ctx, "GET", chat, 51, nil)
		return strings.Count(got, `"dead"`) == 2, got, err
	}))

	for i, test := range []struct {
		key                object
		path, want, hidden string
	}{
		{object{"scopes": "read,webhooks"}, chat, id, `"all_accounts":true`},
		{object{"scopes": "read,webhooks"}, chat + "?message_id=" + id, id, `"all_accounts":true`},
		{object{"scopes": "read"}, chat, ": 403", id},
		{object{"scopes": "webhooks"}, chat, ": 403", id},
		{object{"scopes": "webhooks"}, own.path + "/deliveries", "evt_", "subject"},
		{object{"chats": []string{f.ana}}, chat, ": 403", id},
	} {
		test.key["name"] = fmt.Sprint("key", i)
		test.key["clientes"] = "51"
		created, err := ops.Do(waitCtx(t), "POST", "/keys", 0, test.key)
		f.must(err)

		tenant := f.Client()
		tenant.APIKey = stringField(t, created, "key")
		got := fmt.Sprint(tenant.Do(waitCtx(t), "GET", test.path, 51, nil))
		if !strings.Contains(got, test.want) || strings.Contains(got, test.hidden) {
			t.Errorf("%v, %s: got %s, want %s without %s", test.key, test.path, got, test.want, test.hidden)
		}
	}
}

func TestConsoleExplainsWhatBecameOfMessages(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, NodeArgs: []string{cluster.AllowPrivate}})
	n := f.Nodes()[0]
	hook := f.addCRM(f.Client(), 0, object{})
	f.receive(51, f.ana, spokenNote(cluster.NumberOf(51), 1))
	refund := f.sendInbound(51, "I want a refund")
	f.mustDo(n, "POST", "/outbox", 51, object{"to": f.ana, "message": "On its way"}, 202, nil)
	f.waitBody(0, hook.path+"/deliveries", refund)

	b := f.browse(n, "/#/webhooks")
	b.run(chromedp.Click(".webhooks-failed"))
	b.waitText("dead-letters", f.ana)
	b.run(chromedp.Click(`#dead-letters a[href*="message="]`))
	b.waitText("message-details", "no longer retried")
	b.run(chromedp.Click(".dialog-close"), chromedp.WaitNotPresent("dialog"))
	b.run(chromedp.Click(bubble(refund) + " .inbox-failure.dead"))
	hook.isFixed.Store(true)
	b.clickButton("dialog", "Resend")
	b.waitText("message-details", "The endpoint accepted it")
	b.run(chromedp.Click(".dialog-close"), chromedp.WaitNotPresent(".inbox-failure"))
	if b.count(".inbox-transcript") != 0 {
		t.Error("Transcribe is offered without a provider")
	}

	b.run(chromedp.Click("#messages .out:not(.queued) .inbox-details"))
	b.waitText("message-details", "Two check marks")
	b.waitScript(`/Queued\w+ \d.*Delivered\w+ \d.*ReadNot confirmed/.test(document.querySelector("dialog .facts").textContent)`)

	// This chat has no message, and its account is unlinked.
	const stranger = "5491199999999"
	text := object{"to": stranger, "message": "Your order is ready"}
	item := stringField(t, f.mustDo(n, "POST", "/outbox", 51, text, 202, nil), "id")
	f.waitBody(51, "/outbox/"+item, `"failed"`)
	f.must(f.Client().Command(waitCtx(t), "PUT", "/opt-outs/"+stranger, 51))
	_, _ = f.Client().Do(waitCtx(t), "POST", "/send", 51, text) // the next line checks the error
	f.waitBody(51, "/rejected-sends", "RECIPIENT_OPTED_OUT")
	f.must(f.Client().Command(waitCtx(t), "POST", "/session/logout", 51))

	b.open("#/accounts/51/inbox/" + stranger)
	b.waitText("messages", "has opted out")
	b.run(chromedp.Click(bubble(item) + " .inbox-details"))
	b.waitText("message-details", "isn't on WhatsApp")
}

package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

const noFailedMessages = `"failed_messages":{"total":0`

func TestDeliveredMessageIsNotCalledFailed(t *testing.T) {
	testbin.Slow(t) // a 504 takes 25 s
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		send := func(key string, want int) {
			t.Helper()
			status, body, err := f.doBody(f.node, "POST", "/send", f.c, `{"to":"`+f.ana+`","message":"`+key+`"}`, "Idempotency-Key", key)
			if status != want {
				t.Fatalf("%s: got %d %s, %v", key, status, body, err)
			}
			f.call("GET", "/rejected-sends", nil, http.StatusOK, nil) // makes the node write them
		}

		f.inject(fault.Fault{Kind: fault.Nack, Code: 429, Count: 3})
		for range 3 {
			send("refused", http.StatusTooManyRequests)
		}
		f.waitBody(f.c, "/overview", `"failed":1,"last_error_code"`)
		send("refused", http.StatusOK)
		f.waitBody(f.c, "/overview", noFailedMessages)

		f.inject(fault.Fault{Kind: fault.LoseAck})
		send("unknown", http.StatusGatewayTimeout)
		f.waitBody(f.c, "/overview", noFailedMessages)

		f.mustCommand(f.node, "POST", "/session/stop", f.c, http.StatusOK)
		send("refused", http.StatusConflict)
		f.waitBody(f.c, "/overview", noFailedMessages)
	})
}

func TestFirstWebhookDoesNoHarm(t *testing.T) {
	t.Parallel()
	o := oneNode(cluster.SQLite)
	o.NodeArgs = append(o.NodeArgs, cluster.AllowPrivate)
	f := startClusterWith(t, 0, o, "").linkNumber("5511961230000")
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadRequest) }))
	defer endpoint.Close()

	for value, want := range map[string]int{f.c.String(): http.StatusBadRequest, "987654321": http.StatusCreated} {
		body := `{"url":"` + endpoint.URL + `","events":["message"],"max_attempts":1}`
		request := httptest.NewRequest("POST", f.node.URL()+"/webhooks", strings.NewReader(body))
		request.RequestURI = ""
		request.Header.Set("X-Client-Id", value)
		response, err := http.DefaultClient.Do(request)
		f.must(err)
		f.must(response.Body.Close())
		if response.StatusCode != want {
			t.Fatalf("X-Client-Id %s: got %s", value, response.Status)
		}
	}

	var id string
	testwait.Eventually(t, "the tenant to see an undelivered event", func() bool {
		id, _ = f.Emulator.SendMessage(waitCtx(t), f.ana, "5511961230000", "hello")
		f.waitEventOf(f.c, id)
		return strings.Contains(f.respond("GET", "/overview", nil), `"undelivered_events":{"total":1`)
	})
	if got := f.respond("GET", "/overview", nil); strings.Contains(got, endpoint.URL) {
		t.Errorf("the account's overview names the platform's webhook: %s", got)
	}

	calls := object{"url": endpoint.URL, "events": []string{"call.ended"}}
	if got := f.call("POST", "/webhooks", calls, http.StatusCreated, nil); strings.Contains(got, "warning") {
		t.Errorf("other events at the same URL: %s", got)
	}
	f.wantIn("POST", "/webhooks", calls, http.StatusCreated, "events twice")
	f.wantIn("POST", "/webhooks", object{"url": endpoint.URL, "events": []string{"message"}, "ignore": []string{f.ana}}, 201, "events twice")
	f.waitBody(f.c, "/chats/"+f.ana+"/deliveries?message_id="+id, `"excluded_by":"events"`, `"excluded_by":"ignore"`)
}

func TestLinkingPageLeadsToItsReturnURL(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	a := &outboxFixture{fixture: f, c: newAccountID(), node: f.Nodes()[0]}
	a.wantIn("POST", "/session/link", object{"return_url": "javascript:alert(1)"}, http.StatusBadRequest, "return_url")

	var link struct{ URL string }
	a.call("POST", "/session/link", object{"return_url": a.node.URL() + "/#/accounts"}, http.StatusCreated, &link)
	b := f.browse(a.node, link.URL)
	b.run(chromedp.WaitVisible("#qr"))

	_, token, _ := strings.Cut(link.URL, "#")
	shop := f.addPhone("Shop")
	_, err := f.Emulator.Scan(waitCtx(t), shop, f.waitLinkStatus(a.node, token, "qr").QR)
	f.must(err)
	b.waitScript(`location.hash === "#/accounts"`)

	f.streamEvents(a.node, a.c, func(e *envelope) bool { return e.Payload["phone"] != shop }, "session.status")
	b.open("#/search?q=" + shop)
	b.waitText("findings", "Connected")
}

// wantNoFailedMessages checks that neither the day's rejections nor an unknown number mark the account.
func (d *workingDay) wantNoFailedMessages() {
	d.set(settings{"new_chats_per_day": nil})
	d.wantError("POST", "/send", textTo("5491199999999", "hello"), http.StatusNotFound, "NOT_ON_WHATSAPP")
	d.wantIn("GET", "/rejected-sends", nil, http.StatusOK, "NOT_ON_WHATSAPP")
	d.waitBody(d.c, "/overview", noFailedMessages)
}

func TestHealthyAccountShowsNoProblem(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2}).withOutbox()
	f.node = f.nonOwner(f.c)
	eva := f.addPhone("Eva")
	f.call("PUT", "/opt-outs/"+eva, nil, http.StatusOK, nil)
	f.wantError("POST", "/send", textTo(eva, "offer"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")
	f.waitItem(f.enqueue(textTo("5491199999999", "offer")).ID, "failed")
	f.closeHours()
	f.enqueue(textTo(f.ana, "tomorrow"))
	f.failOver()
	testwait.Eventually(t, "the outbox to wait", func() bool {
		return strings.Contains(f.respond("GET", "/overview", nil), `"paused_outboxes":{"total":1`)
	})

	b := f.browse(f.node, "/#/accounts")
	b.waitText("main", "Connected")
	problems, err := chromedp.Run(b.ctx, chromedp.Evaluate[string](`import("/console/lib/health.js").then(async ({problemFinder}) =>
		JSON.stringify(problemFinder((await (await fetch("/overview")).json()).attention)({cliente_id: `+f.c.String()+`})))`,
		chromedp.EvalAwaitPromise))
	if problems != "[]" {
		t.Errorf("got the problems %s, %v", problems, err)
	}
}

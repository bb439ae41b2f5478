package endtoend_test

import (
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
)

// receiveTooMuch makes Ana write more than 1 MB to the account.
func (f *outboxFixture) receiveTooMuch() {
	f.t.Helper()
	for range 5 {
		f.waitAcked(f.c, f.sendInbound(f.c, longestText))
	}
}

func TestFullAccountRepliesAndIsListed(t *testing.T) {
	t.Parallel()
	f, hook := startWithStorageLimit(t, cluster.Options{Nodes: 2, Store: cluster.Postgres}, true)
	group := f.create("/groups", groupWith(f.ana)).ID
	id, err := f.Emulator.SendMessage(waitCtx(t), f.ana, group, "anyone?")
	f.must(err)
	f.waitAcked(f.c, id)

	f.setPlan(object{"suspended": true})
	f.receiveTooMuch()
	f.setPlan(object{"suspended": false})
	f.waitStorage("a full account", func(s storageInfo) bool { return s.Full })

	for _, chat := range []string{f.ana, group} {
		f.create("/send", textTo(chat, "a reply"))
		f.waitItem(f.enqueue(textTo(chat, "a queued reply")).ID, "sent")
	}
	f.wantError("POST", "/send", textTo(f.addPhone("Eva"), "no reply"), http.StatusTooManyRequests, "ACCOUNT_STORAGE_FULL")
	f.waitBody(f.c, "/overview", `"full_accounts":{"total":1,"items":[{"cliente_id":`+f.c.String())

	f.call("POST", hook+"/pause", object{"paused": false}, http.StatusOK, nil)
	f.waitBody(f.c, "/overview", `"full_accounts":{"total":0,`)
}

func TestPausedWebhookHoldsOnlyItsEvents(t *testing.T) {
	t.Parallel()
	f, hook := startWithStorageLimit(t, cluster.Options{Nodes: 1, Embedded: true}, true)
	f.call("PATCH", hook, object{"events": []string{"session.restriction", "message.sent"}}, http.StatusOK, nil)
	held := f.create("/send", textTo(f.ana, "held")).MessageID

	f.receiveTooMuch()
	f.waitStorage("a pruned log", func(s storageInfo) bool {
		if s.Full && s.Used > 5*int64(len(longestText)) {
			t.Fatal("the webhook holds all messages")
		}
		return s.Used <= s.Limit && f.countRows("expired") > 0
	})
	f.call("GET", "/messages/"+held, nil, http.StatusOK, nil)

	f.call("POST", hook+"/pause", object{"paused": false}, http.StatusOK, nil)
	f.waitBody(f.c, hook, `"waiting":0`)
}

func TestStatusNamesASuspension(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true}).withOutbox()
	paths := []string{"/status", "/api/whatsapp/" + f.c.String() + "/status", "/api/session-manager/sessions/sender_" + f.c.String()}

	for _, path := range paths {
		request := keyedRequest{method: "GET", path: path}
		_, before := f.roundTrip(f.node, "", request)

		for _, suspended := range []bool{true, false} {
			f.setPlan(object{"suspended": suspended})
			response, body := f.roundTrip(f.node, "", request)
			cause := response.Header.Get("X-Session-Error")
			if strings.HasPrefix(cause, suspendedCode+": ") != suspended || string(body) != string(before) {
				t.Errorf("%s, suspended %v: got the cause %q and %s, want the body %s", path, suspended, cause, body, before)
			}
		}
	}
}

func TestPersonDataHasTheCallbackDataOfQueuedItems(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true}).withOutbox()
	f.closeHours()
	f.enqueue(object{"to": f.ana, "message": "hola", "callback_data": "order-7"})

	if data := f.call("GET", "/contacts/"+f.ana+"/data", nil, http.StatusOK, nil); !strings.Contains(data, `"callback_data":"order-7"`) {
		t.Errorf("the data lacks the item's callback_data: %s", data)
	}
}

package endtoend_test

import (
	"net/url"
	"testing"

	"session-manager/bench/testkit/cluster"
)

func TestRoutesReadAWrittenNumberAlike(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	const written, number = "+54 11 15 5555-0202", "5491155550202"
	_, err := f.Emulator.AddPhone(waitCtx(t), number, "Ben")
	f.must(err)
	const inPath = "+54-11-15-5555-0202"

	f.wantIn("POST", "/outbox/check", object{"to": []string{written}}, 200, number)
	f.call("POST", "/send", textTo(written, "direct"), 200, nil)
	f.waitItem(f.enqueue(textTo(written, "queued")).ID, "sent")
	f.wantChat(number, "direct", "queued")
	f.wantIn("GET", "/outbox?to="+url.QueryEscape(written), nil, 200, number)
	f.wantIn("GET", "/chats/"+inPath+"/messages", nil, 200, "direct")

	for _, cell := range []string{written, "Cel: " + written + " (mamá)"} {
		f.wantIn("POST", "/opt-outs", object{"numbers": []string{cell}}, 200, `"result":"added","phone":"`+number)
		f.call("GET", "/opt-outs/"+inPath, nil, 200, nil)
		f.call("DELETE", "/opt-outs/"+inPath, nil, 204, nil)
	}
	f.wantIn("POST", "/opt-outs", object{"numbers": []string{written + " / +5491155550203"}}, 200, "several numbers")
	f.wantIn("PUT", "/opt-outs/"+inPath, nil, 200, number)
	f.call("POST", "/send", textTo(written, "unwanted"), 403, nil)
}

func TestAnUnlistedNumberIsCheckedAndQueuedOnRequest(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	to := []string{"+5491100000001"}

	f.wantIn("POST", "/outbox/check", object{"to": to}, 200, `"unlisted_number":"+5491100000001"`)
	f.wantIn("POST", "/outbox/check", object{"to": to, "allow_unlisted": true}, 200, `"verdict":"ok"`)
	f.enqueue(textTo(to[0], "reminder", nextWeek()))

	f.call("POST", "/opt-outs", object{"numbers": to}, 200, nil)
	f.wantIn("POST", "/outbox/check", object{"to": to, "allow_unlisted": true}, 200, `"verdict":"opted_out"`)
}

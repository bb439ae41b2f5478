package endtoend_test

import (
	"net/http"
	"testing"
	"time"
)

// rollBackWithBatches stores paused batches, a failed item's content and imported opt-outs. It then runs the previous release alone, and
// upgrades again.
func rollBackWithBatches(t *testing.T, store, previous, current string) {
	f := startForStoredData(t, store, current).withOutbox()
	ben, listed := f.addPhone("Ben"), f.addPhone("Listed")
	offers := object{"tag": "offers"}
	failed := f.waitItem(f.enqueue(textTo("5491199999999", "wrong number", offers)).ID, "failed")
	f.call("POST", "/opt-outs", object{"numbers": []string{listed}}, http.StatusOK, nil)

	f.closeHours()
	f.enqueue(textTo(ben, "first offer", offers))
	f.changeBatch("offers", object{"paused": true, "expires_at": time.Now().Add(48 * time.Hour)})
	f.openHours()

	f.restartAs(previous)
	f.enqueue(textTo(ben, "second offer", offers))
	f.waitFailure(f.enqueueExpiring(ben, "short offer", "offers").ID, "expired", "OUTBOX_EXPIRED")
	f.deliver(ben, "receipt")
	f.wantChat(ben, "receipt")
	f.wantItem(failed.ID, "failed NOT_ON_WHATSAPP")
	f.wantError("POST", "/send", textTo(listed, "offer"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")

	f.restartAs(current)
	if b := f.waitCounts("offers", map[string]int{"queued": 2, "failed": 1, "expired": 1}); !b.Paused {
		t.Errorf("got %+v, want it to be still paused", b)
	}
	f.waitBody(f.c, "/outbox/"+failed.ID, `"text":"wrong number"`)
	f.changeBatch("offers", object{"paused": false})
	f.wantChat(ben, "receipt", "first offer", "second offer")
	f.waitCounts("offers", map[string]int{"sent": 2, "delivered": 2, "failed": 1, "expired": 1})
	f.wantNoViolations(0)
}

// pauseAtOldOwner checks that a batch can't be paused while its owner could still send an item that it has read.
func pauseAtOldOwner(t *testing.T, previous, current string) {
	nodes, _, _ := startWithOldOwner(t, previous, current)
	f := nodes.withOutbox()
	item := f.enqueue(textTo(f.ana, "offer", object{"tag": "offers"}, nextWeek()))

	f.wantError("PATCH", "/batches/offers", object{"paused": true}, http.StatusServiceUnavailable, "OWNER_UNAVAILABLE")
	f.wantItem(item.ID, "queued send_at")
	f.call("POST", "/opt-outs", object{"numbers": []string{f.ana}}, http.StatusServiceUnavailable, nil)
	f.wantError("GET", "/opt-outs/"+f.ana, nil, http.StatusNotFound, "OPT_OUT_NOT_FOUND")
}

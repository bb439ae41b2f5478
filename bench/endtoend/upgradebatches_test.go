package endtoend_test

import (
	"net/http"
	"testing"
	"time"
)

// rollBackWithBatches stores paused batches, a failed item's content and imported opt-outs. It then runs release 0.4 alone, and
// upgrades.
func rollBackWithBatches(t *testing.T, store, v04, v05 string) {
	f := startForStoredData(t, store, v05).withOutbox()
	ben, listed := f.addPhone("Ben"), f.addPhone("Listed")
	offers := object{"tag": "offers"}
	failed := f.waitItem(f.enqueue(textTo("5491199999999", "wrong number", offers)).ID, "failed")
	f.call("POST", "/opt-outs", object{"numbers": []string{listed}}, http.StatusOK, nil)

	f.closeHours()
	f.enqueue(textTo(ben, "first offer", offers))
	f.changeBatch("offers", object{"paused": true, "expires_at": time.Now().Add(48 * time.Hour)})
	f.openHours()

	f.restartAs(v04)
	f.enqueue(textTo(ben, "second offer", offers))
	f.waitFailure(f.enqueueExpiring(ben, "short offer", "offers").ID, "expired", "OUTBOX_EXPIRED")
	f.deliver(ben, "receipt")
	f.wantChat(ben, "receipt")
	f.wantItem(failed.ID, "failed NOT_ON_WHATSAPP")
	f.wantError("POST", "/send", textTo(listed, "offer"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")

	f.restartAs(currentProgram(t))
	if b := f.waitCounts("offers", map[string]int{"queued": 2, "failed": 1, "expired": 1}); !b.Paused {
		t.Errorf("got %+v, want it to be still paused", b)
	}
	f.waitBody(f.c, "/outbox/"+failed.ID, `"text":"wrong number"`)
	f.changeBatch("offers", object{"paused": false})
	f.wantChat(ben, "receipt", "first offer", "second offer")
	f.waitCounts("offers", map[string]int{"sent": 2, "delivered": 2, "failed": 1, "expired": 1})
	f.wantNoViolations(0)
}

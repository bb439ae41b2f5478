package endtoend_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// The owner accepts an upload and sends an item whose acknowledgement is lost. Then it is lost itself, along with its disk.
func TestOutboxSurvivesTheLossOfANode(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres}).withOutbox()
	owner := f.owner(f.c)
	f.inject(fault.Fault{Kind: fault.LoseAck})
	unconfirmed := f.enqueue(textTo(f.ana, "unconfirmed", object{"tag": "all"}))
	shown := f.wantChat(f.ana, "unconfirmed")[0]
	form := map[string]string{"to": f.ana, "type": "document", "caption": "uploaded"}
	uploaded := f.accepted(f.upload(owner, "upload", form, document(1)))
	wantNotCanceled := func() {
		t.Helper()
		f.wantError("DELETE", "/outbox/"+unconfirmed.ID, nil, http.StatusConflict, "OUTBOX_ALREADY_SENT")
		if n, err := f.node.Client().CancelTag(waitCtx(t), f.c, "all"); n != 0 || err != nil {
			t.Errorf("canceled %d items by tag (%v), want 0", n, err)
		}
	}
	f.wantItem(unconfirmed.ID, "sending")
	wantNotCanceled()

	owner.Kill()
	f.must(os.RemoveAll(filepath.Join(f.Dir(), owner.Name())))
	f.endFault(fault.LoseAck)
	wantNotCanceled()
	f.enqueue(textTo(f.ana, "without an owner"))
	if again := f.accepted(f.upload(f.node, "upload", form, document(1))); again.ID != uploaded.ID {
		t.Errorf("the repeated upload returned the item %s, want %s", again.ID, uploaded.ID)
	}

	if sent := f.waitItem(unconfirmed.ID, "sent"); sent.MessageID != shown.ID {
		t.Errorf("got the message ID %s, want %s", sent.MessageID, shown.ID)
	}
	f.wantBytes(f.waitFile(f.waitItem(uploaded.ID, "sent").MessageID), document(1))
	f.wantChat(f.ana, "unconfirmed", "uploaded", "without an owner")
	if events := f.eventsSoFar("message.sent"); len(events) != 3 {
		t.Errorf("got %d message.sent events, want 3: %v", len(events), events)
	}
	f.wantNoViolations(0)
}

func TestSendingRulesSurviveFailover(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres}).withOutbox()
	ben, eva, leo := f.addPhone("Ben"), f.addPhone("Eva"), f.addPhone("Leo")
	f.set(settings{"opt_out_keywords": []string{"stop"}, "new_chats_per_day": 2})
	f.optOutByKeyword(eva, "stop")
	f.inject(fault.Fault{Kind: fault.Nack, Code: 429, Count: 1})
	f.call("POST", "/send", textTo(ben, "throttled"), http.StatusTooManyRequests, nil)
	f.sendVia(f.node, "POST", "/send", f.c, textTo(ben, "the first chat"))
	f.sendVia(f.node, "POST", "/send", f.c, textTo(leo, "the second chat"))
	f.hear(f.ana, "hola")
	f.set(settings{"outbox_pace_ms": time.Hour.Milliseconds()})
	f.deliver(f.ana, "first")
	paced := f.enqueue(textTo(f.ana, "second"))
	before := f.limits()

	f.failOver()
	f.wantError("POST", "/send", textTo(eva, "hola"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")
	f.wantError("POST", "/send", textTo(f.addPhone("Mia"), "the third chat"), http.StatusTooManyRequests, "NEW_CHAT_LIMIT")
	f.sendVia(f.node, "POST", "/send", f.c, textTo(ben, "the first chat again"))
	f.wantNewChats(2, 2)
	was, is := before.NewChats.PausedUntil, f.limits().NewChats.PausedUntil
	if was == nil || is == nil || is.Sub(*was).Abs() > time.Second {
		t.Errorf("new chats were paused until %v, and after the failover until %v", was, is)
	}
	f.waitFailure(f.enqueueExpiring(f.ana, "too late", "").ID, "expired", "OUTBOX_EXPIRED") // the new owner has looked at the outbox
	f.wantItem(paced.ID, "queued pace")
	f.wantNoViolations(0)
}

// checkRestore takes a backup while an item is due, lets the item leave, and restores the backup while the only node is down.
func (f *outboxFixture) checkRestore() {
	f.t.Helper()
	f.closeHours()
	due, scheduled := f.enqueue(textTo(f.ana, "due")), f.enqueue(textTo(f.ana, "next week", nextWeek()))
	restore := f.backUp()
	f.openHours()
	f.waitItem(due.ID, "sent")
	_, err := f.node.Terminate(waitCtx(f.t))
	f.must(err)
	restore()
	f.runCLI("accept-backup", "--store", f.Store.URL(), "--yes")
	f.must(f.node.Start(waitCtx(f.t)))
	_, err = f.node.Client().WaitReady(waitCtx(f.t), f.c)
	f.must(err)

	f.openHours()
	f.deliver(f.ana, "after the restore")
	f.waitFailure(due.ID, "failed", "OUTBOX_RESTORED")
	f.wantItem(scheduled.ID, "queued send_at")
	if copies := f.wantChat(f.ana, "due", "after the restore")[0].Copies; copies != 1 {
		f.t.Errorf("the item was sent %d times", copies)
	}
	f.wantNoViolations(0)
}

func TestRestoredSQLiteBackupSendsNothingTwice(t *testing.T) {
	t.Parallel()
	startCluster(t, 1, oneNode(cluster.SQLite)).withOutbox().checkRestore()
}

func TestRestoredPostgresBackupSendsNothingTwice(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	startCluster(t, 1, cluster.Options{Nodes: 1, Store: cluster.Postgres}).withOutbox().checkRestore()
}

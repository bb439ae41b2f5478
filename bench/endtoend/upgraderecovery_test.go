package endtoend_test

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// upgradeWithUnacknowledgedSend kills the previous release before WhatsApp has acknowledged a message. The retry must send it with the same
// ID, so that the phone shows it once.
func upgradeWithUnacknowledgedSend(t *testing.T, store, previous, current string) {
	f := startForStoredData(t, store, previous).withOutbox()
	request := f.keyedSend("unacknowledged", object{"message": "hola"})
	body := f.marshal(request.body.(object))
	f.inject(fault.Fault{Kind: fault.LoseAck})

	firstStatus := make(chan int, 1)
	go func() {
		status, _, _ := f.postSend(f.node, "application/json", request.key, body) // the kill breaks the connection
		firstStatus <- status
	}()
	shown := f.wantChat(f.ana, "hola")[0]
	f.node.Kill()
	if <-firstStatus == http.StatusOK {
		t.Fatal("the send succeeded without an acknowledgement")
	}

	f.must(f.Emulator.ClearFaults(waitCtx(t)))
	f.node.SetProgram(current)
	f.must(f.node.Start(testCtx(t)))
	_, err := f.Client().WaitReady(testCtx(t), f.c)
	f.must(err)

	retried, _ := f.doKeyed(f.node, request)
	if retried.MessageID != shown.ID {
		t.Fatalf("the retry has the ID %q, want %q", retried.MessageID, shown.ID)
	}
	f.waitInbox(shown.ID, func(m *phone.Message) bool { return m.Copies > shown.Copies && m.Problem == "" })
	f.wantChat(f.ana, "hola")
	if events := f.eventsSoFar("message.sent"); len(events) != 1 {
		t.Errorf("got %d message.sent events, want 1", len(events))
	}

	f.wantReplays(f.node, []keyedRequest{request}, map[string]keyedResult{request.key: retried})
	f.wantNoViolations(0)
}

// rollBackWithHistory imports what release 0.4 doesn't know: the copies of a broadcast with their status and reactions, and the
// point at which a long chat was cut. It then runs that release alone, and continues the import after the upgrade.
func rollBackWithHistory(t *testing.T, store, v04, v05 string) {
	f := startForStoredData(t, store, v05).withOutbox()
	f.set(settings{"history": "recent"})
	bea := f.addPhone("Bea")
	talker := f.addPhone("Talker")
	at := time.Now().Add(-time.Hour)

	offer := importedText("OFFER", "Half price", at)
	offer.Message.Key.FromMe = new(true)
	offer.Message.Broadcast = new(true)
	offer.Message.Status = waWeb.WebMessageInfo_READ.Enum()
	offer.Message.Reactions = []*waWeb.Reaction{{Key: &waCommon.MessageKey{ID: new("REACTION")}, Text: new("👍")}}
	wantOffer := func(fields ...string) {
		t.Helper()
		for _, recipient := range []string{f.ana, bea} {
			f.waitBody(f.c, "/chats/"+recipient+"/messages", append(fields, "Half price", `"broadcast":true`, `"emoji":"👍"`)...)
		}
	}

	// The first chunk exceeds the limit of 2,000 messages. Nearly all of them are empty, which makes the import quick.
	long := slices.Repeat([]*waHistorySync.HistorySyncMsg{importedText("EMPTY", "", at)}, 2000)
	long[0].Message.Message = &waE2E.Message{}
	f.shareChunk(1, importedChats{talker: append(long, importedText("CUT", "hola", at.Add(-time.Minute)))})
	f.shareChunk(2, importedChats{f.ana: {offer}, bea: {offer}})
	wantOffer(`"ack_name":"READ"`)

	f.restartAs(v04)
	wantOffer()
	live := f.hear(f.ana, "I'll take two")

	// Chunks are imported in order, so the last one shows that the one before it is done.
	f.restartAs(currentProgram(t))
	wantOffer(`"ack_name":"READ"`)
	f.shareChunk(3, importedChats{f.ana: {offer}, talker: {importedText("BEYOND", "hola", at.Add(-time.Hour))}})
	f.shareChunk(4, importedChats{f.ana: {importedText("OLDEST", "hola", at.Add(-time.Hour))}})
	f.waitBody(f.c, "/chats/"+f.ana+"/messages", "OLDEST")

	if got, want := f.listedWithAna(f.c), []string{"OLDEST", "OFFER", live}; !slices.Equal(got, want) {
		t.Errorf("Ana's chat has %q, want %q", got, want)
	}
	f.call("GET", "/messages/BEYOND?chat="+talker, nil, http.StatusNotFound, nil)
	f.wantChat(f.ana)
	f.wantChat(bea)
	f.wantNoViolations(0)
}

// rollBackWhileUnlinked lets release 0.4 rewrite the snapshot of an unlinked account. After the upgrade and a new link, the
// opt-outs that were written since the unlink must still count, and earlier ones must not.
func rollBackWhileUnlinked(t *testing.T, store, v04, v05 string) {
	f := startForStoredData(t, store, v05).withOutbox()
	f.set(settings{"history": "recent", "opt_out_keywords": []string{"stop"}})
	number := cluster.NumberOf(f.c)
	early := f.addPhone("Early")

	f.waitEvent(f.c, func(e *envelope) bool { return e.Event == "session.status" && e.Payload["state"] == "READY" })
	devices, err := f.Emulator.Devices(waitCtx(t))
	f.must(err)
	f.must(f.Emulator.Unlink(waitCtx(t), number, fmt.Sprint(devices[0].Device)))
	f.waitEvent(f.c, func(e *envelope) bool {
		return e.Event == "session.status" && e.Payload["state"] == "DISCONNECTED_LOGOUT"
	})
	_, err = f.Emulator.SendMessage(waitCtx(t), f.ana, number, "stop")
	f.must(err)
	f.wantChat(number, "stop")
	time.Sleep(time.Second) // WhatsApp's times are whole seconds, and the rollback must be later than the message
	whileUnlinked := time.Now()

	f.switchProgram(f.node, v04)
	f.waitQR(f.c)
	db := openDatabase(t, f.Store.URL())
	defer db.Close()
	testwait.Eventually(t, "the old release's snapshot", func() bool {
		return len(column(waitCtx(t), t, db, "SELECT snapshot FROM states WHERE snapshot NOT LIKE '%UnlinkedAt%'")) > 0
	})

	f.switchProgram(f.node, currentProgram(t))
	f.pairAccounts()

	f.shareChunk(2, importedChats{early: {importedText("EARLY", "stop", time.Now().Add(-time.Hour))}})
	f.waitBody(f.c, "/chats/"+early+"/messages", "EARLY")
	f.waitBody(f.c, "/chats/"+f.ana+"/messages", "stop")

	f.wantError("POST", "/send", textTo(f.ana, "offer"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")
	f.deliver(early, "offer")

	// So must one in a chunk that only the next owner gets.
	late := f.addPhone("Late")
	f.restartAs(currentProgram(t))
	f.shareChunk(3, importedChats{late: {importedText("LATE", "stop", whileUnlinked)}})
	f.waitBody(f.c, "/opt-outs", late)
	f.wantNoViolations(0)
}

// importedChats holds the messages of each phone number's chat, latest first.
type importedChats map[string][]*waHistorySync.HistorySyncMsg

func importedText(id, text string, at time.Time) *waHistorySync.HistorySyncMsg {
	return &waHistorySync.HistorySyncMsg{Message: &waWeb.WebMessageInfo{
		Key: &waCommon.MessageKey{ID: &id}, Message: &waE2E.Message{Conversation: &text}, MessageTimestamp: new(uint64(at.Unix())),
	}}
}

// shareChunk makes the account's phone send a chunk of recent history.
func (f *outboxFixture) shareChunk(order uint32, chats importedChats) {
	f.t.Helper()
	f.lastChunk = order
	chunk := &waHistorySync.HistorySync{SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: &order}
	for number, messages := range chats {
		chunk.Conversations = append(chunk.Conversations, &waHistorySync.Conversation{ID: new(number + "@s.whatsapp.net"), Messages: messages})
	}

	f.must(f.Emulator.ShareHistory(waitCtx(f.t), cluster.NumberOf(f.c), chunk))
}

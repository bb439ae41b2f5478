package endtoend_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"

	"session-manager/bench/testkit/cluster"
)

// sendAndGetID sends a message and returns its ID.
func (f *gapFixture) sendAndGetID(body object) string {
	f.t.Helper()
	var sent object
	f.call("POST", "/send", body, http.StatusOK, &sent)
	return sent["message_id"].(string)
}

func (f *gapFixture) askToConfirm(to string) string {
	f.t.Helper()
	options := []object{{"id": "confirm", "title": "Confirm"}, {"id": "cancel", "title": "Cancel"}, {"id": "stop", "title": "Stop"}}
	return f.sendAndGetID(object{"to": to, "message": "Tomorrow at 9?", "choices": object{"kind": "buttons", "options": options}})
}

func TestMissedChoiceOptsOut(t *testing.T) {
	t.Parallel()
	for _, recovers := range []bool{true, false} {
		f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
		f.set(settings{"recover_missed": recovers})
		ben := f.addPhone("Ben")
		f.askToConfirm(f.ana)
		f.askToConfirm(ben)
		f.unlink()
		offer := f.enqueue(textTo(f.ana, "offer"))
		at := time.Now().Add(2 * time.Hour) // a greeting needs a new conversation

		f.link(f.own)
		f.shareChunk(1, importedChats{
			f.ana: {gapText("3", false, at), gapText("Welcome!", true, at), gapText("hello", false, at)},
			ben:   {gapText("3", false, at), gapText("How many?", true, at), gapText("Sure", true, at)},
		})
		f.shareLastChunk()

		f.waitFailure(offer.ID, "failed", "RECIPIENT_OPTED_OUT")
		f.wantOptOuts(f.ana)
	}
}

func TestMissedChoiceBesideDeletedMessages(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	ben := f.addPhone("Ben")
	eva := f.addPhone("Eva")
	menu := f.askToConfirm(f.ana)
	f.askToConfirm(ben)
	f.askToConfirm(eva)
	f.unlink()
	at := time.Now().Add(2 * time.Hour) // a greeting needs a new conversation
	deleted := func(id string, fromMe bool) *waHistorySync.HistorySyncMsg {
		m := gapText("", fromMe, at)
		m.Message.Key.ID = &id
		m.Message.Message = nil
		m.Message.MessageStubType = waWeb.WebMessageInfo_REVOKE.Enum()
		return m
	}

	f.link(f.own)
	f.shareChunk(1, importedChats{
		f.ana: {gapText("3", false, at), deleted(menu, true)},
		ben:   {gapText("3", false, at), deleted("HOWMANY", true)},
		eva:   {gapText("3", false, at), gapText("Welcome!", true, at), deleted("HELLO", false)},
	})
	f.shareLastChunk()
	f.waitGap("recovered", 4)
	f.wantOptOuts(f.ana, eva)
}

func TestMissedChoiceAnswersTheMenuOfItsTime(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	menu := f.askToConfirm(f.ana)
	f.unlink()
	answer := gapText("2", false, time.Now())

	f.link(f.own)
	f.sendButtons(f.ana)
	f.shareChunk(1, importedChats{f.ana: {answer}})
	f.shareLastChunk()
	f.waitChoice(answer.Message.Key.GetID(), menu, "cancel")
}

func TestGapChangesEarlierMessages(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	card := f.hear(f.ana, "my card")
	id := f.sendAndGetID(object{"to": f.ana, "type": "poll", "poll": object{"name": "When?", "options": []string{"Monday", "Friday"}}})
	f.unlink()

	poll := phonesCopy(id, &waE2E.Message{PollCreationMessage: &waE2E.PollCreationMessage{Name: new("When?")}})
	poll.Message.Key.FromMe = new(true)
	poll.Message.MessageTimestamp = new(uint64(time.Now().AddDate(0, 0, -2).Unix()))
	poll.Message.Status = waWeb.WebMessageInfo_READ.Enum()
	poll.Message.PollUpdates = []*waWeb.PollUpdate{{
		PollUpdateMessageKey: phonesCopy("VOTE", nil).Message.Key, SenderTimestampMS: new(time.Now().UnixMilli()),
		Vote: &waE2E.PollVoteMessage{SelectedOptions: whatsmeow.HashPollOptions([]string{"Friday"})},
	}}
	stub := phonesCopy("DELETION", nil)
	stub.Message.MessageStubType = waWeb.WebMessageInfo_REVOKE.Enum()
	stub.Message.MessageStubParameters = []string{card}

	f.link(f.own)
	f.shareChunk(1, importedChats{f.ana: {stub, poll}})
	f.shareLastChunk()
	f.waitBody(f.c, "/chats/"+f.ana+"/messages", `"ack_name":"READ"`, `"options":["Friday"]`, `"revoked":{`)
}

func TestHeldMessagesPrecedeALiveOne(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	ben := f.addPhone("Ben")
	f.unlink()
	at := time.Now()

	f.link(f.own)
	f.shareChunk(1, importedChats{f.ana: {gapText("Cancel my order", false, at)}})
	f.shareChunk(2, importedChats{ben: {gapText("stop", false, at)}})
	f.waitBody(f.c, "/opt-outs", ben) // so the first chunk has been read
	f.hear(f.ana, "Keep it")
	f.shareLastChunk()
	f.waitGap("recovered", 2)

	var got []any
	for _, e := range f.eventsSoFar("message") {
		got = append(got, e.Payload["text"])
	}
	if want := []any{"Cancel my order", "Keep it", "stop", "the end"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRecoveryWaitsForAnOvertakenChunk(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	ben := f.addPhone("Ben")
	f.unlink()
	at := time.Now()

	f.link(f.own)
	f.must(f.Emulator.ShareHistory(waitCtx(t), f.own, &waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: new(uint32(2)), Progress: new(uint32(100)),
		Conversations: []*waHistorySync.Conversation{{
			ID: new(ben + "@s.whatsapp.net"), Messages: []*waHistorySync.HistorySyncMsg{gapText("stop", false, at)},
		}},
	}))
	f.waitBody(f.c, "/opt-outs", ben)
	f.shareChunk(1, importedChats{ben: {gapText("Done", true, at.Add(time.Minute))}})

	f.waitGap("recovered", 2)
	f.wantImported("stop [missed history]")
}

package endtoend_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
)

// phonesCopy returns the phone's copy of a message that has just arrived.
func phonesCopy(id string, content *waE2E.Message) *waHistorySync.HistorySyncMsg {
	m := gapText("", false, time.Now())
	m.Message.Key.ID = &id
	m.Message.Message = content
	return m
}

func TestGapHasOnlyRealEdits(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	ben := f.addPhone("Ben")
	eva := f.addPhone("Eva")
	const lid = "987650000012345"
	mention := phone.SendRequest{To: f.own, Text: "ask @" + lid}
	chats := importedChats{
		f.ana: {
			phonesCopy(f.hear(f.ana, "call "+eva), &waE2E.Message{Conversation: new("call " + eva)}),
			phonesCopy(f.hear(f.ana, "order 123456"), &waE2E.Message{Conversation: new("order 123457")}),
			phonesCopy(f.hear(f.ana, "withheld"), &waE2E.Message{PlaceholderMessage: &waE2E.PlaceholderMessage{}}),
			phonesCopy(f.receive(f.c, f.ana, mention), &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
				Text: &mention.Text, ContextInfo: &waE2E.ContextInfo{MentionedJID: []string{lid + "@lid"}},
			}}),
		},
		ben: {
			gapText("Six it is", true, time.Now().Add(time.Hour)),
			phonesCopy(f.hear(ben, "table for 2"), &waE2E.Message{Conversation: new("table for 6")}),
		},
	}
	f.deleteUntilErased(f.c, "/contacts/"+eva+"/data")
	f.unlink()

	f.link(f.own)
	f.must(f.Emulator.ShareHistory(waitCtx(t), f.own, &waHistorySync.HistorySync{
		SyncType:                 waHistorySync.HistorySync_INITIAL_BOOTSTRAP.Enum(),
		PhoneNumberToLidMappings: []*waHistorySync.PhoneNumberToLIDMapping{{PnJID: new("34600012345@s.whatsapp.net"), LidJID: new(lid + "@lid")}},
	}))
	f.shareChunk(1, chats)
	f.shareLastChunk()
	f.waitGap("recovered", 1)

	var got []string
	for _, e := range f.eventsSoFar("message.edited") {
		got = append(got, fmt.Sprintf("%v, history %v", e.Payload["text"], e.Payload["history"] == true))
	}
	slices.Sort(got)
	if want := []string{"order 123457, history false", "table for 6, history true"}; !slices.Equal(got, want) {
		t.Errorf("got the edits %q, want %q", got, want)
	}
}

func TestGapDoesNotUndoALaterOptIn(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	f.unlink()
	stop := gapText("stop", false, time.Now())

	f.link(f.own)
	f.hear(f.ana, "start")
	f.shareChunk(1, importedChats{f.ana: {stop}})
	f.shareLastChunk()

	f.waitGap("recovered", 1)
	f.wantOptOuts()
	f.waitBody(f.c, "/chats", `"text":"stop"`, `"unread":2`) // the missed message comes last, so that nobody overlooks it
}

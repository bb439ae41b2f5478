package emulator

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
)

func TestHistoryFollowsThePolicy(t *testing.T) {
	t.Parallel()
	e := startFull(t, Options{})
	addPhones(t, e, ana, beto)
	done := func(id string, err error) string {
		t.Helper()
		_, betoErr := e.Inbox(beto) // waits for pending stanzas
		_, anaErr := e.Inbox(ana)
		if err := errors.Join(err, betoErr, anaErr); err != nil {
			t.Fatal(err)
		}
		return id
	}

	if err := e.SetHistoryPolicy(ana, phone.HistoryPolicy{Chunks: 2, Order: []int{3}}); !errors.Is(err, server.ErrBadInput) {
		t.Errorf("an unknown chunk: got %v, want ErrBadInput", err)
	}
	done("", e.SetHistoryPolicy(ana, phone.HistoryPolicy{Chunks: 3, Order: []int{3, 1}, Hold: true, Details: true}))
	for _, text := range []string{"oldest", "lost", "newer"} {
		done(e.SendMessage(beto, ana, text))
	}

	poll := done(e.Write(ana, phone.SendRequest{To: beto, Type: "poll", Poll: &phone.Poll{Name: "When?", Options: []string{"now", "later"}}}))
	done(e.Vote(beto, phone.SendRequest{ID: poll, Options: []string{"now"}}))
	vote := done(e.Vote(beto, phone.SendRequest{ID: poll, Options: []string{"later"}}))
	done(e.React(beto, phone.SendRequest{ID: poll, Emoji: "👍"}))
	done(e.React(ana, phone.SendRequest{ID: poll, Emoji: "🙏"}))
	done("", e.Read(beto, phone.ReadRequest{IDs: []string{poll}}))

	done("", e.SetGreeting(ana, phone.Greeting{Text: "We are closed", DelayMS: 10, Always: true}))
	mistake := done(e.SendMessage(beto, ana, "wrong chat"))
	inboxOf(t, e, beto, 2)
	deletion := done(e.Revoke(beto, phone.SendRequest{ID: mistake}))

	c := pair(t, e, ana)
	var last *waHistorySync.HistorySync
	next := func(kind waHistorySync.HistorySync_HistorySyncType) *waHistorySync.HistorySync {
		last = await(c, func(h *events.HistorySync) bool { return h.Data.GetSyncType() == kind && h.Data != last }).Data
		return last
	}
	chat := next(waHistorySync.HistorySync_INITIAL_BOOTSTRAP).Conversations[0]
	if chat.GetUnreadCount() != 1 || chat.Messages[0].Message.GetMessage().GetConversation() != "We are closed" {
		t.Errorf("got %v, want an unread message before the greeting", chat)
	}
	if m := chat.Messages[1].Message; m.Key.GetID() != deletion || !slices.Equal(m.MessageStubParameters, []string{mistake}) {
		t.Errorf("got %v, want the stub %s for %s", m, deletion, mistake)
	}
	m := chat.Messages[2].Message
	if len(m.PollUpdates) != 1 || m.PollUpdates[0].PollUpdateMessageKey.GetID() != vote || len(m.Reactions) != 2 {
		t.Errorf("got %v, want the last vote and two reactions", m)
	}
	if m.GetStatus() != waWeb.WebMessageInfo_READ || len(m.UserReceipt) != 1 || m.UserReceipt[0].ReadTimestamp == nil {
		t.Errorf("got %v, want a read receipt", m)
	}

	done("", e.SetHistoryPolicy(ana, phone.HistoryPolicy{Chunks: 3, Order: []int{3, 1}, DelayMS: 10}))
	for _, want := range []string{"3 100% oldest", "1 33% newer"} {
		chunk := next(waHistorySync.HistorySync_RECENT)
		text := chunk.Conversations[0].Messages[0].Message.GetMessage().GetConversation()
		if got := fmt.Sprintf("%d %d%% %s", chunk.GetChunkOrder(), chunk.GetProgress(), text); got != want {
			t.Errorf("got the chunk %q, want %q", got, want)
		}
	}
}

package session

import (
	"context"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waHistorySync"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// The account's messages have the chat's timer, whoever has set it, even after a change of owner, so no phone warns
// about a missing one.
func TestMessagesLastAsLongAsTheirChatSays(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	set := func(by, chat, known string, seconds int) {
		t.Helper()
		if err := w.emu.SetTimer(by, phone.Timing{To: chat, Seconds: seconds}); err != nil {
			t.Fatal(err)
		}
		w.eventually("the account to know the timer", func() bool { return m.Timer(known).Seconds == uint32(seconds) })
	}
	sends := func(chat, text string, want int) {
		t.Helper()
		if _, err := s.Send(context.Background(), to(chat, text)); err != nil {
			t.Fatal(err)
		}
		w.eventually(text, func() bool { inbox := w.inbox(friend); return len(inbox) > 0 && inbox[len(inbox)-1].Text == text })
		inbox := w.inbox(friend)
		if got := inbox[len(inbox)-1].ExpiresInSeconds; got != want {
			t.Errorf("%s lasts %d s, want %d", text, got, want)
		}
	}
	person := friend + "@s.whatsapp.net"
	sends(friend, "no timer", 0)
	set(friend, mine, person, 86_400)
	sends(friend, "a day", 86_400)
	set(mine, friend, person, 604_800)
	sends(friend, "a week, by our own phone", 604_800)
	sends(group, "no timer in the group", 0)
	set(friend, group, group, 7_776_000)
	sends(group, "90 days in the group", 7_776_000)

	stopNow(t, s)
	s = w.start(m)
	w.waitFor(s, account.Ready)
	sends(friend, "a week, after a restart", 604_800)
	sends(group, "90 days, after a restart", 7_776_000)
	set(friend, mine, person, 0)
	sends(friend, "for good again", 0)
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindNoTimer {
			t.Errorf("a message lacks its timer: %+v", e)
		}
	}
}

// The first message to a chat has the timer from before the pairing, unless a newer one has been set since.
func TestTimersComeWithTheHistory(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.rename(s, "phone") // otherwise a message from the phone makes the first send wait for the name
	lid := server.LIDOf(friend) + "@lid"
	share := func(seconds uint32, since int64, people int) {
		t.Helper()
		piece := taught(people, 1)
		piece.Conversations = append([]*waHistorySync.Conversation{{
			ID: &lid, EphemeralExpiration: &seconds, EphemeralSettingTimestamp: &since}}, piece.Conversations...)
		if err := w.emu.ShareHistory(mine, piece); err != nil {
			t.Fatal(err)
		}
		w.eventually("all of the piece", func() bool { return m.knows(t)[0] == people })
	}
	set := time.Now().Add(-time.Hour).Unix()
	share(86_400, set, 1)
	if _, err := s.Send(context.Background(), to(friend, "a day")); err != nil {
		t.Fatal(err)
	}
	w.eventually("the message", func() bool { return len(w.inbox(friend)) == 1 })
	if got := w.inbox(friend)[0].ExpiresInSeconds; got != 86_400 {
		t.Errorf("it lasts %d s", got)
	}
	share(604_800, set-1, 2)
	if got := m.Timer(lid); got.Seconds != 86_400 || got.SetAt.Unix() != set {
		t.Errorf("an older piece has set %+v", got)
	}
}

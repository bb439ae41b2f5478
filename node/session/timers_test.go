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

// Messages carry the chat's disappearing-message timer, whoever set it and across owners, so no phone warns about a
// missing timer.
func TestMessagesCarryChatTimer(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	set := func(by, chat, known string, seconds int) {
		t.Helper()
		if err := fx.emu.SetTimer(by, phone.TimerRequest{To: chat, Seconds: seconds}); err != nil {
			t.Fatal(err)
		}
		fx.eventually("the account to know the timer", func() bool { return acct.Timer(known).Seconds == uint32(seconds) })
	}
	wantTimer := func(chat, text string, want int) {
		t.Helper()
		if _, err := s.Send(context.Background(), textTo(chat, text)); err != nil {
			t.Fatal(err)
		}
		fx.eventually(text, func() bool { inbox := fx.inbox(friend); return len(inbox) > 0 && inbox[len(inbox)-1].Text == text })
		inbox := fx.inbox(friend)
		if got := inbox[len(inbox)-1].ExpiresInSeconds; got != want {
			t.Errorf("%s: expires in %d s, want %d", text, got, want)
		}
	}
	person := friend + "@s.whatsapp.net"
	wantTimer(friend, "no timer", 0)
	set(friend, mine, person, 86_400)
	wantTimer(friend, "a day", 86_400)
	set(mine, friend, person, 604_800)
	wantTimer(friend, "a week, by our own phone", 604_800)
	wantTimer(group, "no timer in the group", 0)
	set(friend, group, group, 7_776_000)
	wantTimer(group, "90 days in the group", 7_776_000)

	stopNow(t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	wantTimer(friend, "a week, after a restart", 604_800)
	wantTimer(group, "90 days, after a restart", 7_776_000)
	set(friend, mine, person, 0)
	wantTimer(friend, "timer off again", 0)
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindNoTimer {
			t.Errorf("a message lacks its timer: %+v", e)
		}
	}
}

// The first message to a chat has the timer from the history sync. An older chunk doesn't replace a newer timer.
func TestTimersAreImportedFromHistory(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.rename(s, "phone") // otherwise a message from the phone makes the first send wait for the name
	lid := server.LIDOf(friend) + "@lid"
	share := func(seconds uint32, since int64, people int) {
		t.Helper()
		chunk := historyChunk(people, 1)
		chunk.Conversations = append([]*waHistorySync.Conversation{{
			ID: &lid, EphemeralExpiration: &seconds, EphemeralSettingTimestamp: &since}}, chunk.Conversations...)
		if err := fx.emu.ShareHistory(mine, chunk); err != nil {
			t.Fatal(err)
		}
		fx.eventually("the chunk to be imported", func() bool { return acct.importedCounts(t)[0] == people })
	}
	set := time.Now().Add(-time.Hour).Unix()
	share(86_400, set, 1)
	if _, err := s.Send(context.Background(), textTo(friend, "a day")); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the message", func() bool { return len(fx.inbox(friend)) == 1 })
	if got := fx.inbox(friend)[0].ExpiresInSeconds; got != 86_400 {
		t.Errorf("the message expires in %d s, want one day", got)
	}
	share(604_800, set-1, 2)
	if got := acct.Timer(lid); got.Seconds != 86_400 || got.SetAt.Unix() != set {
		t.Errorf("an older chunk changed the timer to %+v", got)
	}
}

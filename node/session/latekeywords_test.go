package session

import (
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
)

func TestStopWrittenWhileUnlinkedCounts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings = account.Settings{Rules: keywordRules}
	acct.settings.Rules.OptOutReply = "Listo"
	s := fx.pair(acct)
	const early, sameChunk, otherChunk, listed = "34600000001", "34600000002", "34600000003", "34600000004"
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: listed}))
	awaitFetches(t, s)
	fx.must(fx.emu.Unlink(mine, fx.emu.Devices()[0].Device))
	last := fx.waitState(s, account.DisconnectedLogout)
	stopNow(t, s)
	now := time.Now()

	acct.last = last
	s = fx.start(acct)
	_, err := fx.emu.Scan(t.Context(), mine, fx.waitState(s, account.QRRequired).QR)
	fx.must(err)
	fx.waitState(s, account.Ready)
	fx.shareRecent(50, oldChat(otherChunk, oldText("A", "start", now)), oldChat(listed, oldText("B", "start", now)))
	if _, ok := s.Online(); ok {
		t.Error("the outbox may send before the import has ended")
	}

	fx.shareRecent(100,
		oldChat(friend, oldText("C", "thanks", now), oldText("D", "stop", now)),
		oldChat(early, oldText("E", "stop", now.Add(-time.Hour))),
		oldChat(sameChunk, oldText("F", "start", now), oldText("G", "stop", now)),
		oldChat(otherChunk, oldText("H", "stop", now)))
	fx.awaitImport(acct)
	fx.eventually("the outbox to resume", func() bool { _, ok := s.Online(); return ok })
	fx.wantOptOuts(acct, 2, 2, 0)
	fx.wantSend(s, textTo(friend, "offer"), account.ErrOptedOut)
	if replies := acct.payloads(account.EventSent); len(replies) > 0 {
		t.Errorf("got replies %q", replies)
	}

	fx.must(s.Do(t.Context(), &account.RemoveOptOut{Who: friend}))
	fx.shareRecent(100, oldChat(friend, oldText("D", "stop", now)))
	fx.awaitImport(acct)
	fx.wantOptOuts(acct, 1, 2, 1)
}

func TestEditOptsOutButNotIn(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(keywordRules)
	edit := func(id, text string) *events.Message {
		e := textFromFriend(id, text)
		e.Message = &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
			Type: waE2E.ProtocolMessage_MESSAGE_EDIT.Enum(), Key: &waCommon.MessageKey{ID: new("A"), FromMe: new(true)}, EditedMessage: e.Message,
		}}
		return e
	}

	fx.handle(s, acct, textFromFriend("A", "stpo"))
	fx.handle(s, acct, edit("B", "stop"))
	fx.handle(s, acct, edit("C", "start"))
	fx.wantOptOuts(acct, 1, 1, 0)

	fx.must(s.Do(t.Context(), &account.RemoveOptOut{Who: friend}))
	fx.handle(s, acct, edit("B", "stop")) // a redelivery
	fx.wantOptOuts(acct, 0, 1, 1)
}

func TestLateStartUndoesOnlyAnEarlierOptOut(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(keywordRules)
	write := func(id, text string, ago time.Duration) {
		e := textFromFriend(id, text)
		e.Info.Timestamp = time.Now().Add(-ago)
		fx.handle(s, acct, e)
	}

	write("A", "stop", 3*time.Hour)
	write("B", "start", 4*time.Hour)
	fx.wantOptOuts(acct, 1, 1, 0)

	write("C", "start", 2*time.Hour)
	fx.wantOptOuts(acct, 0, 1, 1)

	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: friend}))
	write("D", "start", time.Hour)
	fx.wantOptOuts(acct, 1, 2, 1)
}

package session

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/autokey"
)

type noStorageLimit struct{}

func (noStorageLimit) CheckStorage(context.Context) error { return nil }

func (noStorageLimit) AwaitsReply(context.Context, address.Chat) (bool, error) { return false, nil }

func (noStorageLimit) HistoryRoom(context.Context) (int64, error) { return math.MaxInt64, nil }

func TestFullAccountSendsOnlyRetriesDeletionsAndOutboxItems(t *testing.T) {
	t.Parallel()
	fx, acct := newFixture(t), newFakeAccount(t)
	s := fx.pair(acct)
	done, interrupted, keyless := textTo(friend, "done"), textTo(friend, "interrupted"), textTo(friend, "keyless")
	keyless.Key = autokey.NewKey()
	for _, m := range []account.Message{done, interrupted, keyless} {
		fx.wantSend(s, m, nil)
	}
	deletion := textTo(friend, "")
	acct.update(func() {
		send := acct.sends[interrupted.Key]
		send.Acked = false
		acct.sends[interrupted.Key], acct.storageFull = send, true
		deletion.Change = &account.Change{Kind: account.Revoke, Of: account.Reference{ID: acct.sends[done.Key].MessageID}}
	})

	fresh := textTo(friend, "new")
	fx.wantSend(s, fresh, account.ErrStorageFull)
	fresh.Key = autokey.NewKey()
	fx.wantSend(s, fresh, account.ErrStorageFull)
	fx.wantReplay(s, done)
	fx.wantReplay(s, keyless)
	for _, m := range []account.Message{interrupted, deletion, queuedTo(friend, "queued")} {
		fx.wantSend(s, m, nil)
	}
}

// roomForOneLongText is the room in which history can store longOldText once, but not twice.
const roomForOneLongText = 200_000

var longOldText = strings.Repeat("x", 60_000)

func TestLinkingImportsOnlyTheLatestMessagesThatFit(t *testing.T) {
	t.Parallel()
	fx := &phoneFixture{fixture: newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{}), acct: newFakeAccount(t)}
	for _, number := range []string{mine, friend} {
		_, err := fx.emu.AddPhone(number, "phone")
		fx.must(err)
	}
	var latest string
	for range 3 {
		var err error
		latest, err = fx.emu.Write(friend, phone.SendRequest{To: mine, Text: longOldText})
		fx.must(err)
	}
	fx.inbox(mine)

	fx.acct.settings.History = account.HistoryRecent
	fx.acct.historyRoom = roomForOneLongText
	s := fx.start(fx.acct)
	_, err := fx.emu.Scan(t.Context(), mine, fx.waitState(s, account.QRRequired).QR)
	fx.must(err)
	fx.waitState(s, account.Ready)

	fx.waitMessage(latest, account.EventMessage)
	fx.wantChat([]string{latest})
}

func TestOlderMessagesNeedRoom(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	long := phone.OldMessage{Text: longOldText, At: time.Now().Add(-time.Hour)}
	old, err := fx.emu.AddOldMessages(mine, phone.OldChat{Chat: friend, Messages: []phone.OldMessage{long, long, long}})
	fx.must(err)
	recent := fx.receiveText("recent")

	fx.acct.update(func() { fx.acct.historyRoom = roomForOneLongText })
	if answer := fx.fetchHistory("some room", friend, ""); !answer.More {
		t.Errorf("got %+v, want more", answer)
	}
	fx.wantChat(old[2:], []string{recent})

	fx.acct.update(func() { fx.acct.historyRoom = 1 })
	if _, err := fx.requestHistory("no room", friend, ""); !errors.Is(err, account.ErrStorageFull) {
		t.Errorf("got %v, want ErrStorageFull", err)
	}
}

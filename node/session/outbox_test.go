package session

import (
	"errors"
	"strings"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/keyed"
)

// queuedTo returns a text as the outbox sends it. The text is also the item's ID.
func queuedTo(recipient, text string) account.Message {
	m := textTo(recipient, text)
	m.Key, m.OutboxID = "outbox "+text, text
	return m
}

// sendErr sends a message and returns only the error.
func (fx *fixture) sendErr(s *Session, m account.Message) error {
	_, err := s.Send(testContext(fx.t), m)
	return err
}

// wantSend sends a message, and fails unless the error matches want, which may be nil.
func (fx *fixture) wantSend(s *Session, m account.Message, want error) {
	fx.t.Helper()
	if err := fx.sendErr(s, m); !errors.Is(err, want) {
		fx.t.Fatalf("send %q: got %v, want %v", m.Key, err, want)
	}
}

// wantReplay fails unless a message is recognized as delivered.
func (fx *fixture) wantReplay(s *Session, m account.Message) {
	fx.t.Helper()
	if sent, err := s.Send(testContext(fx.t), m); err != nil || !sent.Replayed {
		fx.t.Fatalf("send %q: got %+v, %v; want a replay", m.Key, sent, err)
	}
}

func queuedAlbum(t *testing.T, id string) account.Message {
	m := queuedTo(friend, id)
	m.Text, m.Album = "", []account.AlbumItem{{File: *fileOf("image", grayPNG(t))}, {File: *fileOf("image", grayPNG(t))}}
	return m
}

func TestOutboxIDReachesTheEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	sent, err := s.Send(t.Context(), queuedTo(friend, "out_1"))
	if err != nil || account.IsMarked(sent.MessageID) {
		t.Fatalf("got %+v, %v; want an unmarked ID", sent, err)
	}
	fx.wantSend(s, queuedAlbum(t, "out_2"), nil)
	if at := fx.engine.LastDirectSend(); !at.IsZero() {
		t.Errorf("the outbox counts as a direct send at %v", at)
	}
	before := time.Now()
	fx.wantSend(s, textTo(friend, "direct"), nil)
	if at := fx.engine.LastDirectSend(); at.Before(before) {
		t.Errorf("the last direct send is at %v, want %v or later", at, before)
	}
	events := acct.payloads(account.EventSent)
	if len(events) != 4 || strings.Contains(events[3], "outbox_id") {
		t.Fatalf("got events %q, want four, the last without outbox_id", events)
	}
	for i, id := range []string{"out_1", "out_2", "out_2"} {
		if !strings.Contains(events[i], `"outbox_id":"`+id+`"`) {
			t.Errorf("event %s lacks the item %s", events[i], id)
		}
	}
}

func TestOnlineOnlyWhileReady(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	// The end of the offline queue may be handled after READY. A new message arrives behind it.
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "hola"})
	s.conn.Offline.Received(&waBinary.Node{Tag: "ib", Content: []waBinary.Node{{Tag: "offline_preview"}}})
	if _, ok := s.Online(); ok {
		t.Error("online before the offline queue has arrived")
	}
	s.conn.Offline.End()
	if number, ok := s.Online(); !ok || number != "+"+mine {
		t.Errorf("got %q, %v; want the account's number", number, ok)
	}
	s.Stop(ownership.ErrReleased)
	if _, ok := s.Online(); ok {
		t.Error("a stopping session is online")
	}
}

func TestWithdrawnMessageLeavesNothing(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setRules(account.SendingRules{NewChatsPerDay: 5})
	acct.update(func() { acct.withdrawn = "canceled" })
	m := queuedTo(friend, "canceled")
	m.File = fileOf("image", grayPNG(t))
	fx.wantSend(s, m, account.ErrOutboxItemGone)
	if events, inbox := acct.payloads(account.EventSent), fx.inbox(friend); len(events)+len(inbox) > 0 {
		t.Errorf("got events %q and messages %+v", events, inbox)
	}
	acct.update(func() {
		if len(acct.sends)+len(acct.receipts)+len(acct.newChats)+len(acct.files) > 0 {
			t.Errorf("got sends %v, receipts %v, new chats %v and files %v", acct.sends, acct.receipts, acct.newChats, acct.files)
		}
	})
}

// This test uses the real store, which can't claim an item that doesn't exist.
func TestWithdrawnFileCannotBeFound(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours, _ := fx.twoTenants()
	m := queuedTo(friend, "out_51_0")
	m.File = fileOf("image", grayPNG(t))
	fx.wantSend(ours.Session, m, account.ErrOutboxItemGone)
	f, found, err := ours.stored.Files.File(t.Context(), keyed.MessageID(ours.cliente, m.Key, m.BodyHash))
	if err != nil || found {
		t.Errorf("got %+v, %v; want no file", f, err)
	}
	fx.wantSend(ours.Session, textTo(friend, "the next message"), nil)
}

func TestOutboxTakesOnlyFreeSlots(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(account.MaxSendPace)
	first, second := queuedTo(friend, "first"), queuedTo(friend, "second")
	fx.wantSend(s, first, nil)
	slot := s.sender.LastSlot()
	fx.wantReplay(s, first)
	acct.interrupt(first.Key)
	second.MaxPaceWait = time.Hour
	for _, m := range []account.Message{first, second} {
		if err := fx.sendErr(s, m); !errors.As(err, new(*account.PacedError)) || !s.sender.LastSlot().Equal(slot) {
			t.Errorf("%s: got %v, want a PacedError and no slot", m.Text, err)
		}
	}
}

func TestDirectSendWaitsOutTheOutboxSlot(t *testing.T) {
	t.Parallel()
	const pace = time.Second
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.setPace(pace)
	fx.wantSend(s, queuedTo(friend, "queued"), nil)
	slot := s.sender.LastSlot()
	direct := textTo(friend, "direct")
	direct.File = fileOf("image", grayPNG(t)) // a file's pace is also checked before its upload
	fx.wantSend(s, direct, nil)
	if gap := time.Since(slot); gap < pace {
		t.Errorf("the direct send followed after %v", gap)
	}
	acct.setPace(account.MaxSendPace)
	ctx := t.Context() // without a deadline, so that only the rule can end the wait
	if _, err := s.Send(ctx, textTo(friend, "next")); !errors.As(err, new(*account.PacedError)) {
		t.Errorf("after a direct send: got %v, want a PacedError", err)
	}
}

func TestRetryOfAnIncompleteSendReportsTheRule(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	queued, direct, album := queuedTo(friend, "queued"), textTo(friend, "direct"), queuedAlbum(t, "album")
	fx.wantSend(s, queued, nil)
	fx.wantSend(s, direct, nil)
	parent, err := s.Send(t.Context(), album)
	fx.must(err)
	fx.must(s.Do(t.Context(), &account.AddOptOut{Who: friend}))
	for _, m := range []account.Message{queued, direct, album} {
		fx.wantReplay(s, m)
	}
	for _, key := range []string{queued.Key, direct.Key, "album " + parent.MessageID + " 1"} {
		acct.interrupt(key)
	}
	fx.wantSend(s, queued, account.ErrOptedOut)
	fx.wantSend(s, album, account.ErrOptedOut)
	fx.wantSend(s, direct, ownership.ErrUnknownOutcome)

	acct.update(func() { acct.readSendErr = account.ErrStoreUnavailable })
	fx.wantSend(s, queued, account.ErrStoreUnavailable)
}

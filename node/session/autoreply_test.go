package session

import (
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

func TestTextForARejectedCallLeavesTheMenuOpen(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings.RejectCalls = true
	acct.settings.RejectCallsText = "Please write instead"
	s := fx.pair(acct)

	fx.mustSend(s, "menu", account.Message{To: friend, Text: "1. Hoy\n2. Mañana", Annotations: twoChoices})
	fx.ring(acct, friend, phone.CallRequest{})
	fx.eventually("the text", func() bool { return len(fx.inbox(friend)) == 2 })

	if option, _ := fx.choose(acct, "1", ""); option != "today" {
		t.Errorf("got option %q, want today", option)
	}
}

func TestOnlyThePhoneGreets(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	opened := time.Now().Add(-24 * time.Hour)

	for i, c := range []struct {
		device uint16
		delay  time.Duration
		want   bool
	}{{0, time.Minute, false}, {0, 0, true}, {0, 0, true}, {0, 0, true}, {0, time.Minute, true}, {7, 0, false}} {
		opened = opened.Add(2 * time.Hour) // the fake store doesn't tell chats apart
		chat := types.NewJID(fx.stranger(i), types.DefaultUserServer)
		write := func(id string, from types.JID, at time.Time, text string) {
			source := types.MessageSource{Chat: chat, Sender: from, IsFromMe: from != chat}
			info := types.MessageInfo{ID: fmt.Sprint(id, i), Timestamp: at, MessageSource: source}
			fx.handle(s, acct, &events.Message{Info: info, Message: &waE2E.Message{Conversation: &text}})
		}

		before := acct.eventCount()
		write("Q", chat, opened, "Open?")
		write("A", types.JID{User: mine, Device: c.device, Server: types.DefaultUserServer}, opened.Add(c.delay), "We are closed until Monday")
		if got := fx.waitEvent(acct, before, account.EventSent)["auto_reply"] == true; got != c.want {
			t.Errorf("chat %d, %+v: got %v", i, c, got)
		}
	}
}

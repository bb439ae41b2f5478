package session

import (
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// The fixture has no store for pauses, so a query for one would panic.
func TestUnusedBotFeaturesCostNoQueries(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)

	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "Hi"})
	fx.must(s.Do(t.Context(), &account.ShowTyping{Chat: friend, State: account.TypingText, UnlessBotPaused: true}))
	fx.mustSend(s, "bot", account.Message{To: friend, Text: "Hello", UnlessBotPaused: true})
	fx.mustSend(s, "person", textFrom(account.OriginPerson))
	_, err := fx.emu.Write(mine, phone.SendRequest{To: friend, Text: "By hand"})
	fx.must(err)
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "Thanks"}) // messages are handled in order

	if n := acct.ruleQueryCount(); n != 2 { // for the lock, once per session, and for whether the phone's message is a greeting
		t.Errorf("the conversation made %d queries", n)
	}
}

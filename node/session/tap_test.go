package session

import (
	"fmt"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// Phones report a tap in one of two forms. Both arrive like a typed answer, with the option as it was offered.
func TestTapOnNativeButtonIsAChoice(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	choices := &account.Choices{Kind: account.ButtonChoices, Native: true, Options: []account.Option{
		{ID: "today", Title: "Hoy"}, {ID: "tomorrow", Title: "Mañana", Description: "a las 9"},
	}}
	id := fx.mustSend(s, "question", account.Message{To: friend, Text: choices.Lines(), Annotations: account.Annotations{Choices: choices}})
	fx.waitShown(friend, id)
	want := "map[description:a las 9 id:tomorrow kind:buttons message_id:" + id + " title:Mañana]"
	for _, template := range []bool{false, true} {
		before := acct.eventCount()
		_, err := fx.emu.Tap(friend, phone.SendRequest{ID: id, Button: "tomorrow", Template: template})
		fx.must(err)
		got := fx.waitEvent(acct, before, account.EventMessage)
		if got["type"] != "text" || got["text"] != "Mañana" || fmt.Sprint(got["choice"]) != want {
			t.Errorf("template %v: got %v, want a text with the choice %s", template, got, want)
		}
	}
}

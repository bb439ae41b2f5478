package session

import (
	"context"
	"encoding/json"
	"errors"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// twoChoices offers two options.
var twoChoices = account.Annotations{CallbackData: "order-7",
	Choices: &account.Choices{Kind: account.ButtonChoices, Options: []account.Option{
		{ID: "today", Title: "Hoy"}, {ID: "tomorrow", Title: "Mañana", Description: "por la tarde"},
	}}}

// choose makes the friend write a text, and returns the IDs of the option and the question in its event.
func (fx *fixture) choose(acct *fakeAccount, text, quoted string) (option, question string) {
	fx.t.Helper()
	writing := phone.SendRequest{To: mine, Text: text}
	if quoted != "" {
		writing.ReplyTo = &phone.ReplyTo{ID: quoted, Sender: mine}
	}
	before := acct.eventCount()
	if _, err := fx.emu.Write(friend, writing); err != nil {
		fx.t.Fatal(err)
	}
	event, err := json.Marshal(fx.waitEvent(acct, before, account.EventMessage))
	var p struct{ Choice *account.Choice }
	if err = errors.Join(err, json.Unmarshal(event, &p)); err != nil {
		fx.t.Fatal(err)
	}
	if p.Choice == nil {
		return "", ""
	}
	return p.Choice.ID, p.Choice.MessageID
}

// A text is a choice if it names an option of the message that it quotes, or of the account's last message in the chat.
func TestTextRepliesSelectOptions(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	if option, _ := fx.choose(acct, "1", ""); option != "" {
		t.Errorf("got option %q without a question", option)
	}
	first := fx.mustSend(s, "first", account.Message{To: friend, Text: "¿Cuándo?\n\n1. Hoy\n2. Mañana", Annotations: twoChoices})
	if !account.IsMarked(first) {
		t.Errorf("ID %s is not marked as having choices", first)
	}
	fx.waitShown(friend, first)
	check := func(text, quoted, option, question string) {
		t.Helper()
		if got, of := fx.choose(acct, text, quoted); got != option || of != question {
			t.Errorf("text %q quoting %q: got option %q of %q, want %q of %q", text, quoted, got, of, option, question)
		}
	}
	check("1", "", "today", first)
	check(" mañana\n", "", "tomorrow", first)
	check("3", "", "", "")
	check("hoy no", "", "", "")

	plain := fx.mustSend(s, "plain", account.Message{To: friend, Text: "¿Cuántos?"})
	fx.waitShown(friend, plain)
	check("1", "", "", "") // it refers to the last message, which has no options
	check("1", plain, "", "")
	check("HOY", first, "today", first)

	second := fx.mustSend(s, "second", account.Message{To: friend, Text: "¿Hoy?", Annotations: twoChoices})
	fx.waitShown(friend, second)
	check("2", "", "tomorrow", second)
	check("2", plain, "", "")
	acct.backdate(time.Minute) // an immediate reply would be a greeting
	before := acct.eventCount()
	if _, err := fx.emu.SendMessage(mine, friend, "by hand"); err != nil {
		t.Fatal(err)
	}
	fx.waitEvent(acct, before, account.EventSent)
	check("2", "", "", "")
	check("2", second, "tomorrow", second)
	again := account.Message{To: friend, Text: "¿Hoy?", Key: "second", Annotations: twoChoices, BodyHash: [32]byte{6, 's'}}
	if _, err := s.Send(context.Background(), again); err != nil {
		t.Fatal(err)
	}
	check("2", "", "", "") // a repeated request doesn't reopen the question
}

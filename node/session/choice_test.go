package session

import (
	"context"
	"encoding/json"
	"errors"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// when offers two answers.
var when = account.Remarks{CallbackData: "order-7", Choices: &account.Choices{Kind: account.ButtonChoices, Options: []account.Option{
	{ID: "today", Title: "Hoy"}, {ID: "tomorrow", Title: "Mañana", Description: "por la tarde"},
}}}

// chosen has a phone write a text, and returns the ID of the option that its event names, and of the question.
func (w *world) chosen(m *memory, text, quoted string) (option, question string) {
	w.t.Helper()
	says := phone.Writing{To: mine, Text: text}
	if quoted != "" {
		says.ReplyTo = &phone.ReplyTo{ID: quoted, Sender: mine}
	}
	before := m.events()
	if _, err := w.emu.Write(friend, says); err != nil {
		w.t.Fatal(err)
	}
	event, err := json.Marshal(w.happened(m, before, account.EventMessage))
	var p struct{ Choice *account.Choice }
	if err = errors.Join(err, json.Unmarshal(event, &p)); err != nil {
		w.t.Fatal(err)
	}
	if p.Choice == nil {
		return "", ""
	}
	return p.Choice.ID, p.Choice.MessageID
}

// A text is a choice if it names an option of the message that it quotes, or of the last one that the account has written in the chat.
func TestChoices(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	if option, _ := w.chosen(m, "1", ""); option != "" {
		t.Errorf("nobody has asked, and %q is chosen", option)
	}
	first := w.kind(s, "first", account.Message{To: friend, Text: "¿Cuándo?\n\n1. Hoy\n2. Mañana", Remarks: when})
	if !account.IsMarked(first) {
		t.Errorf("the ID %s does not say that there are choices", first)
	}
	w.shown(friend, first)
	check := func(text, quoted, option, question string) {
		t.Helper()
		if got, of := w.chosen(m, text, quoted); got != option || of != question {
			t.Errorf("%q, quoting %q, chooses %q of %q; want %q of %q", text, quoted, got, of, option, question)
		}
	}
	check("1", "", "today", first)
	check(" mañana\n", "", "tomorrow", first)
	check("3", "", "", "")
	check("hoy no", "", "", "")

	plain := w.kind(s, "plain", account.Message{To: friend, Text: "¿Cuántos?"})
	w.shown(friend, plain)
	check("1", "", "", "") // it answers the last message
	check("1", plain, "", "")
	check("HOY", first, "today", first)

	second := w.kind(s, "second", account.Message{To: friend, Text: "¿Hoy?", Remarks: when})
	w.shown(friend, second)
	check("2", "", "tomorrow", second)
	check("2", plain, "", "")
	before := m.events()
	if _, err := w.emu.SendMessage(mine, friend, "by hand"); err != nil {
		t.Fatal(err)
	}
	w.happened(m, before, account.EventSent)
	check("2", "", "", "")
	check("2", second, "tomorrow", second)
	again := account.Message{To: friend, Text: "¿Hoy?", Key: "second", Remarks: when, BodyHash: [32]byte{6, 's'}}
	if _, err := s.Send(context.Background(), again); err != nil {
		t.Fatal(err)
	}
	check("2", "", "", "") // a repeated request asks nothing again
}

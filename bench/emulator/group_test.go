package emulator

import (
	"errors"
	"testing"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/server"
)

func TestGroupMessageReachesAllMembers(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	name, err := e.AddGroup("los tres", []string{ana, beto, caro})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	a, b := pair(t, e, ana), pair(t, e, beto)
	sent, err := a.SendMessage(t.Context(), g, textMessage("a todos"))
	if err != nil {
		t.Fatal(err)
	}
	await(b, func(m *events.Message) bool { return m.Info.ID == sent.ID && m.Message.GetConversation() == "a todos" })
	for _, number := range []string{beto, caro} {
		if m := inboxOf(t, e, number, 1)[0]; m.Text != "a todos" || m.Chat != name || m.From != ana {
			t.Fatalf("%+v", m)
		}
	}
	if _, err = a.SendMessage(t.Context(), g, textMessage("otra vez")); err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, caro, 2)
	if _, err := e.AddGroup("x", []string{ana, "5490000000000"}); !errors.Is(err, server.ErrNotFound) {
		t.Fatal(err)
	}
	if s := e.Stats(); s.Undecryptable+s.RatchetForks+s.Duplicates != 0 || s.Messages != 2 {
		t.Fatalf("%+v", s)
	}
}

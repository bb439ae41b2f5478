package emulator

import (
	"errors"
	"testing"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/server"
)

func TestPhoneDistributesItsSenderKeyOnce(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)

	for i, wantKey := range []bool{true, false} {
		id, err := e.SendMessage(beto, group, "hola")
		if err != nil {
			t.Fatal(err)
		}

		// whatsmeow reports a sender key as a separate event, before the text.
		first := await(c, func(m *events.Message) bool { return m.Info.ID == id })
		if hasKey := first.Message.SenderKeyDistributionMessage != nil; hasKey != wantKey {
			t.Errorf("message %d carries the sender key: %v, want %v", i+1, hasKey, wantKey)
		}
	}
}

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

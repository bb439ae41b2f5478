package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
)

// A phone sets a direct chat's timer with a message and adds the expiration to its later messages. A device's message
// without the expiration is recorded.
func TestDirectChatTimer(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	c := pair(t, e, ana)
	if err := ctl.SetTimer(t.Context(), beto, phone.TimerRequest{To: ana, Seconds: 86_400}); err != nil {
		t.Fatal(err)
	}
	set := await(c, func(m *events.Message) bool {
		return m.Message.GetProtocolMessage() != nil && m.Info.Sender.User == lidJID(beto).User
	})
	if got := set.Message.GetProtocolMessage(); got.GetEphemeralExpiration() != 86_400 || got.GetEphemeralSettingTimestamp() == 0 {
		t.Errorf("the setting is %v", got)
	}
	if _, err := ctl.Write(t.Context(), beto, phone.SendRequest{To: ana, Text: "hola"}); err != nil {
		t.Fatal(err)
	}
	text := await(c, func(m *events.Message) bool { return m.Message.GetExtendedTextMessage() != nil })
	if got := text.Message.GetExtendedTextMessage().GetContextInfo(); got.GetExpiration() != 86_400 {
		t.Errorf("context of the phone's text = %v, want an expiration of a day", got)
	}
	sent, err := c.SendMessage(t.Context(), userJID(beto), textMessage("from an old app"))
	if err != nil {
		t.Fatal(err)
	}
	awaitKind(t, e, referee.KindNoTimer, sent.ID)
	if inbox, err := e.Inbox(beto); err != nil || len(inbox) != 1 {
		t.Errorf("the phone lists %+v, %v", inbox, err)
	}
}

// A group's timer is part of its metadata, and the members are notified of changes.
func TestGroupTimer(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	name, err := e.AddGroup("los dos", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	group, err := types.ParseJID(name)
	if err != nil {
		t.Fatal(err)
	}
	c := pair(t, e, ana)
	for _, seconds := range []int{604_800, 0} {
		c.clearEvents()
		if got, err := e.ChangeGroup(name, server.GroupChange{DisappearingSeconds: &seconds}); err != nil || got.Timer != seconds {
			t.Fatalf("%+v, %v", got, err)
		}
		notified := await(c, func(g *events.GroupInfo) bool { return g.Ephemeral != nil })
		info, err := c.GetGroupInfo(t.Context(), group)
		if err != nil || notified.Ephemeral.DisappearingTimer != uint32(seconds) || info.GroupEphemeral != *notified.Ephemeral {
			t.Errorf("%d s: notified %+v, queried %+v, %v", seconds, notified.Ephemeral, info, err)
		}
	}
	odd := 5
	if _, err := e.ChangeGroup(name, server.GroupChange{DisappearingSeconds: &odd}); err == nil {
		t.Error("a timer of 5 s was accepted")
	}
}

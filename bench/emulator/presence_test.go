package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
)

// setAvailable sends a client's "available" presence.
func setAvailable(t *testing.T, c *client) {
	t.Helper()
	c.Store.PushName = "Ana" // whatsmeow requires a push name for presence
	if err := c.SendPresence(t.Context(), types.PresenceAvailable); err != nil {
		t.Fatal(err)
	}
}

// An available client receives chat states in direct chats and groups, and the presence of the accounts that it
// subscribes to.
func TestClientReceivesPhonesPresence(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	group, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	c := pair(t, e, ana)
	typing := func(to, state string) {
		t.Helper()
		if err := ctl.Type(t.Context(), beto, phone.Typing{To: to, State: state}); err != nil {
			t.Fatal(err)
		}
	}
	typing(ana, "paused") // the client isn't available yet
	setAvailable(t, c)
	if err := c.SubscribePresence(t.Context(), userJID(beto)); err != nil {
		t.Fatal(err)
	}
	await(c, func(p *events.Presence) bool { return p.From == userJID(beto) && p.Unavailable && p.LastSeen.IsZero() })
	for _, isOnline := range []bool{true, false} {
		if err := ctl.SetOnline(t.Context(), beto, isOnline); err != nil {
			t.Fatal(err)
		}
		await(c, func(p *events.Presence) bool { return p.Unavailable != isOnline && p.LastSeen.IsZero() == isOnline })
	}
	for _, chat := range []string{ana, group} {
		typing(chat, "typing")
		typing(chat, "recording")
		for _, media := range []string{"", "audio"} {
			p := await(c, func(p *events.ChatPresence) bool {
				return p.State == "composing" && string(p.Media) == media && p.IsGroup == (chat == group)
			})
			if p.Sender != lidJID(beto) {
				t.Fatalf("%+v", p)
			}
		}
	}
	c.mu.Lock()
	for _, event := range c.seen {
		if p, ok := event.(*events.ChatPresence); ok && p.State == "paused" {
			t.Error("received a chat state from before the client was available")
		}
	}
	c.mu.Unlock()
	typing(group, "paused")
	await(c, func(p *events.ChatPresence) bool { return p.State == "paused" })
	if e.Devices()[0].Queued != 0 {
		t.Fatal("presence stanzas were queued")
	}
}

// A client's presence and chat states reach its subscribers. Disconnecting makes it unavailable.
func TestClientPresenceReachesSubscribers(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	a, b := pair(t, e, ana), pair(t, e, beto)
	setAvailable(t, a)
	setAvailable(t, b)
	if err := a.SubscribePresence(t.Context(), userJID(beto)); err != nil {
		t.Fatal(err)
	}
	await(a, func(p *events.Presence) bool { return p.From == userJID(beto) && !p.Unavailable })
	if err := b.SendChatPresence(t.Context(), userJID(ana), types.ChatPresenceComposing, types.ChatPresenceMediaAudio); err != nil {
		t.Fatal(err)
	}
	await(a, func(p *events.ChatPresence) bool { return p.Media == types.ChatPresenceMediaAudio })
	if ev := awaitKind(t, e, referee.KindTyping, ""); ev.Number != beto || ev.Detail != "recording" {
		t.Fatalf("%+v", ev)
	}
	b.disconnect()
	await(a, func(p *events.Presence) bool { return p.Unavailable })
}

// The server learns a linked device's push name only from its presence, and keeps it across logins.
func TestPushNameComesFromPresence(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	checkName := func(text, want string) {
		t.Helper()
		if _, err := c.SendMessage(t.Context(), userJID(beto), textMessage(text)); err != nil {
			t.Fatal(err)
		}
		inbox, err := e.Inbox(beto)
		if err != nil || len(inbox) == 0 {
			t.Fatal(len(inbox), err)
		}
		if last := inbox[len(inbox)-1]; last.Text != text || last.Name != want {
			t.Errorf("%q has the push name %q, want %q", last.Text, last.Name, want)
		}
	}
	checkName("before", "-")
	c.Store.PushName = "Ana"
	if err := c.SendPresence(t.Context(), types.PresenceUnavailable); err != nil {
		t.Fatal(err)
	}
	checkName("after", "Ana")
	c.disconnect()
	c.clearEvents()
	c.connect()
	await[*events.Connected](c, nil)
	checkName("at the next login", "Ana")
}

package session

import (
	"context"
	"slices"
	"strings"
	"testing"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
)

// rename changes the account's name as whatsmeow does after a change on the phone.
func (w *world) rename(s *Session, name string) {
	w.t.Helper()
	device := s.client.Store
	device.PushName = name
	if err := device.Save(context.Background()); err != nil {
		w.t.Fatal(err)
	}
}

// Recipients see the account's name after the first login, after a change and after a restart. The account never
// appears online, which would silence its phone.
func TestRecipientsSeeTheNameOfTheAccount(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.rename(s, "phone")
	seen := func(key, want string) {
		t.Helper()
		if _, err := s.Send(context.Background(), message(key, key)); err != nil {
			t.Fatal(err)
		}
		inbox := w.inbox(friend)
		if last := inbox[len(inbox)-1]; last.Text != key || last.Name != want {
			t.Errorf("%q comes from %q, want %q", last.Text, last.Name, want)
		}
	}
	seen("first", "phone")

	w.rename(s, "Tienda")
	seen("renamed", "Tienda")

	stopNow(t, s)
	s = w.start(m)
	w.waitFor(s, account.Ready)
	seen("restarted", "Tienda")
	w.eventually("presences at both logins", func() bool {
		logins := make(map[int]bool)
		for _, e := range w.emu.Events(0) {
			if e.Kind != referee.KindPresence {
				continue
			}
			if e.Detail != "unavailable" {
				t.Fatalf("the account shows itself %s", e.Detail)
			}
			logins[e.Login] = true
		}
		return len(logins) == 2
	})
}

// An account that is set to be online receives the presence of the people it follows, and who is typing, after each
// login. Another account receives neither.
func TestPresenceOnRequest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.rename(s, "phone")
	told := func(detail string) (n int) {
		for _, e := range w.emu.Events(0) {
			if e.Kind == referee.KindPresence && e.Number == mine && e.Detail == detail {
				n++
			}
		}
		return n
	}
	set := func(online bool, watched string) {
		t.Helper()
		m.mu.Lock()
		m.set.Online, m.set.Watched = online, watched
		m.mu.Unlock()
		if err := s.ReadSettings(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	set(true, friend+"@s.whatsapp.net")
	w.eventually("the subscription", func() bool { return told("available") == 1 && told("subscribe") == 1 })
	after := func(do func() error, state string) {
		t.Helper()
		before := m.events()
		if err := do(); err != nil {
			t.Fatal(err)
		}
		w.eventually(state, func() bool { // the answer to a subscription is an event too
			m.mu.Lock()
			defer m.mu.Unlock()
			return slices.ContainsFunc(m.log[before:], func(e account.Event) bool {
				return e.Name == account.EventPresence && strings.Contains(string(e.Payload), `"state":"`+state+`"`)
			})
		})
	}
	looks := func(online bool) func() error { return func() error { return w.emu.SetOnline(friend, online) } }
	after(looks(true), "online")
	after(looks(false), "offline")
	after(func() error { return w.emu.Type(friend, phone.Typing{To: mine, State: "typing"}) }, "typing")

	w.fault(fault.Fault{Kind: fault.Drop})
	w.eventually("the next login to say so again", func() bool { return told("available") == 2 && told("subscribe") == 2 })
	after(looks(true), "online")

	set(false, "")
	w.eventually("the end of it", func() bool { return told("unsubscribe") == 1 && told("unavailable") == 2 })
}

// brokenTokens panics when whatsmeow looks up a person's token for a subscription.
type brokenTokens struct{ wastore.PrivacyTokenStore }

func (brokenTokens) GetPrivacyToken(context.Context, types.JID) (*wastore.PrivacyToken, error) {
	panic("on purpose")
}

// A panic in a subscription doesn't leave the session, which restarts with a new client.
func TestPanicInASubscription(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.rename(s, "phone")
	device := s.client.Store
	device.PrivacyTokens = brokenTokens{device.PrivacyTokens}
	m.mu.Lock()
	m.set.Online, m.set.Watched = true, friend+"@s.whatsapp.net"
	m.mu.Unlock()
	if err := s.ReadSettings(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Error)
	if err := s.operator.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.eventually("the subscription", func() bool {
		return slices.ContainsFunc(w.emu.Events(0), func(e referee.Event) bool {
			return e.Kind == referee.KindPresence && e.Detail == "subscribe"
		})
	})
}

// A person is followed by either national form of the number, though WhatsApp has presence for one alone.
func TestPresenceByAnotherNationalForm(t *testing.T) {
	t.Parallel()
	const written, known = "541155550001", "5491155550001"
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.rename(s, "phone")
	addPhone(t, w, known)
	if err := w.emu.SetOnline(known, true); err != nil {
		t.Fatal(err)
	}
	before := m.events()
	m.mu.Lock()
	m.set.Online, m.set.Watched = true, written+"@s.whatsapp.net"
	m.mu.Unlock()
	if err := s.ReadSettings(t.Context()); err != nil {
		t.Fatal(err)
	}
	if event := w.happened(m, before, account.EventPresence); event["phone"] != known || event["state"] != "online" {
		t.Errorf("%v", event)
	}
}

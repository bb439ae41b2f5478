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
func (fx *fixture) rename(s *Session, name string) {
	fx.t.Helper()
	device := s.client.Store
	device.PushName = name
	if err := device.Save(context.Background()); err != nil {
		fx.t.Fatal(err)
	}
}

// Recipients see the account's name after the first login, a rename and a restart. Without keep_active, the account never
// appears online, which would silence its phone's notifications.
func TestRecipientsSeeTheNameOfTheAccount(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings.NoKeepActive = true
	s := fx.pair(acct)
	fx.rename(s, "phone")
	wantName := func(key, want string) {
		t.Helper()
		if _, err := s.Send(context.Background(), keyedText(key, key)); err != nil {
			t.Fatal(err)
		}
		inbox := fx.inbox(friend)
		if last := inbox[len(inbox)-1]; last.Text != key || last.Name != want {
			t.Errorf("message %q: got sender name %q, want %q", last.Text, last.Name, want)
		}
	}
	wantName("first", "phone")

	fx.rename(s, "Tienda")
	wantName("renamed", "Tienda")

	stopNow(t, s)
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	wantName("restarted", "Tienda")
	fx.eventually("presences at both logins", func() bool {
		logins := make(map[int]bool)
		for _, e := range fx.emu.Events(0) {
			if e.Kind != referee.KindPresence {
				continue
			}
			if e.Detail != "unavailable" {
				t.Fatalf("got presence %s, want unavailable", e.Detail)
			}
			logins[e.Login] = true
		}
		return len(logins) == 2
	})
}

// An account that is set to be online receives the presence and typing state of the people it follows, after every
// login.
func TestPresenceFollowsSettings(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings.NoKeepActive = true
	s := fx.pair(acct)
	fx.rename(s, "phone")
	presences := func(detail string) (n int) {
		for _, e := range fx.emu.Events(0) {
			if e.Kind == referee.KindPresence && e.Number == mine && e.Detail == detail {
				n++
			}
		}
		return n
	}
	set := func(online bool, watched string) {
		t.Helper()
		acct.mu.Lock()
		acct.settings.Online, acct.settings.Watched = online, watched
		acct.mu.Unlock()
		if err := s.ReadSettings(context.Background()); err != nil {
			t.Fatal(err)
		}
	}
	set(true, friend+"@s.whatsapp.net")
	fx.eventually("the subscription", func() bool { return presences("available") == 1 && presences("subscribe") == 1 })
	after := func(do func() error, state string) {
		t.Helper()
		before := acct.eventCount()
		if err := do(); err != nil {
			t.Fatal(err)
		}
		fx.eventually(state, func() bool { // the response to a subscription is an event too
			acct.mu.Lock()
			defer acct.mu.Unlock()
			return slices.ContainsFunc(acct.log[before:], func(e account.Event) bool {
				return e.Name == account.EventPresence && strings.Contains(string(e.Payload), `"state":"`+state+`"`)
			})
		})
	}
	setOnline := func(online bool) func() error { return func() error { return fx.emu.SetOnline(friend, online) } }
	after(setOnline(true), "online")
	after(setOnline(false), "offline")
	after(func() error { return fx.emu.Type(friend, phone.Typing{To: mine, State: "typing"}) }, "typing")

	fx.setFault(fault.Fault{Kind: fault.Drop})
	fx.eventually("both after the next login", func() bool { return presences("available") == 2 && presences("subscribe") == 2 })
	after(setOnline(true), "online")

	set(false, "")
	fx.eventually("the account to go offline", func() bool { return presences("unsubscribe") == 1 && presences("unavailable") == 2 })
}

// brokenTokens panics when whatsmeow looks up a person's token for a subscription.
type brokenTokens struct{ wastore.PrivacyTokenStore }

func (brokenTokens) GetPrivacyToken(context.Context, types.JID) (*wastore.PrivacyToken, error) {
	panic("on purpose")
}

// A panic during a subscription is contained in the session, which restarts with a new client.
func TestPanicInASubscription(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.rename(s, "phone")
	device := s.client.Store
	device.PrivacyTokens = brokenTokens{device.PrivacyTokens}
	acct.mu.Lock()
	acct.settings.Online, acct.settings.Watched = true, friend+"@s.whatsapp.net"
	acct.mu.Unlock()
	if err := s.ReadSettings(t.Context()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Error)
	if err := s.operator.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the subscription", func() bool {
		return slices.ContainsFunc(fx.emu.Events(0), func(e referee.Event) bool {
			return e.Kind == referee.KindPresence && e.Detail == "subscribe"
		})
	})
}

// A person can be followed by either national form of the number, although WhatsApp has presence for only one.
func TestPresenceByAnotherNationalForm(t *testing.T) {
	t.Parallel()
	const written, known = "541155550001", "5491155550001"
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.rename(s, "phone")
	addPhone(t, fx, known)
	if err := fx.emu.SetOnline(known, true); err != nil {
		t.Fatal(err)
	}
	before := acct.eventCount()
	acct.mu.Lock()
	acct.settings.Online, acct.settings.Watched = true, written+"@s.whatsapp.net"
	acct.mu.Unlock()
	if err := s.ReadSettings(t.Context()); err != nil {
		t.Fatal(err)
	}
	if event := fx.waitEvent(acct, before, account.EventPresence); event["phone"] != known || event["state"] != "online" {
		t.Errorf("%v", event)
	}
}

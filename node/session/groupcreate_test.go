package session

import (
	"crypto/sha256"
	"errors"
	"slices"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/groupchat"
	"session-manager/node/session/internal/send"
)

const (
	eva = "5491100000003"
	leo = "5491100000004"
	mia = "5491100000005"
	zoe = "5491100000006"
)

// create has the session create a group.
func (w *world) create(s *Session, key, subject string, people ...string) account.CreateGroup {
	w.t.Helper()
	c := account.CreateGroup{
		Key: key, BodyHash: sha256.Sum256([]byte(subject)), GroupSettings: account.GroupSettings{Subject: &subject}, People: people,
	}
	if err := s.Do(w.t.Context(), &c); err != nil {
		w.t.Fatal(err)
	}
	return c
}

// groups returns how many groups there are at WhatsApp.
func (w *world) groups() int {
	ids := make(map[string]bool)
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindGroup {
			ids[e.Peer] = true
		}
	}
	return len(ids)
}

// A request for a group that is repeated under its key gets the same group: if its caller has the answer, if the owner died before it had
// one itself, and if it died before it was done. The answer says who is in the group either way.
func TestAGroupIsCreatedOnceUnderItsKey(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	first := w.create(s, "k", "los dos", friend)
	if first.Replayed || first.Group.Subject != "los dos" || first.Group.Role != account.IsCreator || len(first.Group.Members) != 2 {
		t.Fatalf("%+v", first)
	}
	m.mu.Lock()
	done := m.sends["k"]
	m.mu.Unlock()
	for name, died := range map[string]account.Send{
		"answered":               done,
		"died before the answer": {Key: "k", MessageID: send.MessageID(51, "k", done.BodyHash), BodyHash: done.BodyHash},
		"died before the end":    {Key: "k", MessageID: first.Group.ID, BodyHash: done.BodyHash},
	} {
		m.mu.Lock()
		m.sends["k"] = died
		m.mu.Unlock()
		again := w.create(s, "k", "los dos", friend)
		if again.Group.ID != first.Group.ID || again.Replayed != died.Done || len(again.Results) != 1 || again.Results[0].Reason != "" {
			t.Errorf("%s: %+v", name, again)
		}
	}
	if n := w.groups(); n != 1 {
		t.Errorf("%d groups were created", n)
	}
	other := account.CreateGroup{Key: "k", GroupSettings: account.GroupSettings{Subject: new("otro")}, People: []string{friend}}
	if err := s.Do(t.Context(), &other); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("another body: %v", err)
	}
}

// Once the group is there, no error says that nothing was done.
func TestAGroupThatWasCreatedIsNotDenied(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	first := w.create(s, "k", "los dos", friend)
	m.mu.Lock()
	m.sends["k"] = account.Send{Key: "k", MessageID: first.Group.ID, BodyHash: m.sends["k"].BodyHash} // its owner died before the end
	m.mu.Unlock()
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query", Code: 503})
	again := account.CreateGroup{
		Key: "k", BodyHash: sha256.Sum256([]byte("los dos")),
		GroupSettings: account.GroupSettings{Subject: new("los dos")}, People: []string{friend},
	}
	if err := s.Do(t.Context(), &again); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("%v", err)
	}
}

// A caller without a key who has no answer gets the same group. With the answer, the same body is another group.
func TestAGroupWithoutAKeyIsCreatedOnceUntilItsCallerKnows(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	key := autokey.NewKey()
	first := w.create(s, key, "los dos", friend)
	if again := w.create(s, autokey.NewKey(), "los dos", friend); again.Group.ID != first.Group.ID {
		t.Errorf("without an answer: another group")
	}
	s.Answered(key)
	if next := w.create(s, autokey.NewKey(), "los dos", friend); next.Group.ID == first.Group.ID {
		t.Errorf("with an answer: the same group")
	}
}

// All settings of a new group take effect, and its members can read the first text at once.
func TestANewGroupIsAsItWasAskedFor(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	yes, no, day := true, false, 86400
	c := account.CreateGroup{Key: "k", People: []string{"+54 9 11 0000-0002"}, GroupSettings: account.GroupSettings{
		Subject: new("todo"), Description: new("de qué va"),
		Announce: &yes, Locked: &yes, JoinApproval: &yes, MembersAdd: &no, Disappearing: &day,
	}}
	if err := s.Do(t.Context(), &c); err != nil {
		t.Fatal(err)
	}
	g := c.Group
	if g.Description != "de qué va" || !g.Announce || !g.Locked || !g.JoinApproval || g.MembersAdd || g.Disappearing != day {
		t.Errorf("%+v", g)
	}
	if _, err := s.Send(t.Context(), to(g.ID, "hola")); err != nil {
		t.Fatal(err)
	}
	if inbox := w.inbox(friend); len(inbox) != 1 || inbox[0].ExpiresInSeconds != day || inbox[0].Problem != "" {
		t.Errorf("%+v", inbox)
	}
}

// Where nobody whom the caller names is on WhatsApp, there would be a group of the account alone, and somebody would have to leave it.
func TestNoGroupIsCreatedForNobody(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	c := account.CreateGroup{Key: "k", People: []string{"5491199999999"}, GroupSettings: account.GroupSettings{Subject: new("nadie")}}
	if err := s.Do(t.Context(), &c); !errors.Is(err, account.ErrNotOnWhatsApp) {
		t.Errorf("%v, %+v", err, c.Group)
	}
	if n := w.groups(); n != 0 {
		t.Errorf("%d groups were created", n)
	}
}

// People whom WhatsApp doesn't add are in the results, with the reason, and not in the group.
func TestPeopleWhoAreRefusedAreNoMembers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	for _, number := range []string{eva, leo, mia, zoe} {
		addPhone(t, w, number)
	}
	for number, refusal := range map[string]server.GroupRefusal{eva: {Code: 403}, leo: {Code: 408}, mia: {Code: 421}, zoe: {LeftOut: true}} {
		if err := w.emu.RefuseGroups(number, refusal); err != nil {
			t.Fatal(err)
		}
	}
	people := []string{eva, leo, mia, zoe, "5491199999999", friend}
	want := []string{"PRIVACY", "LEFT_RECENTLY", "REQUESTED", "UNKNOWN", "NOT_ON_WHATSAPP", ""}
	check := func(what string, results []account.MemberResult) {
		t.Helper()
		var reasons []string
		for i, r := range results {
			reasons = append(reasons, r.Reason)
			if r.Phone != people[i] {
				t.Errorf("%s: %s is answered as %+v", what, people[i], r)
			}
			if (r.Invite != nil) != (r.Code == 403) {
				t.Errorf("%s: %+v", what, r)
			}
		}
		if !slices.Equal(reasons, want) {
			t.Errorf("%s: %q, want %q", what, reasons, want)
		}
	}
	c := w.create(s, "k", "pocos", people...)
	check("created", c.Results)
	if len(c.Group.Members) != 2 {
		t.Errorf("members: %+v", c.Group.Members)
	}
	add := account.ChangeMembers{Key: "a", ID: c.Group.ID, Action: "add", People: people}
	if err := s.Do(t.Context(), &add); err != nil {
		t.Fatal(err)
	}
	want[5] = "ALREADY_MEMBER"
	check("added", add.Results)
}

// WhatsApp never answers a query with the account's own privacy token, which the history after a pairing may bring.
func TestAnAccountThatNamesItselfSendsNoTokenOfItsOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	own := s.client.Store.GetLID().ToNonAD()
	people := []groupchat.Person{{JID: own}, {JID: s.client.Store.GetJID().ToNonAD()}, {JID: types.NewJID("1", types.HiddenUserServer)}}
	for _, p := range people {
		token := wastore.PrivacyToken{User: p.JID, Token: []byte("t"), Timestamp: time.Now()}
		if err := s.client.Store.PrivacyTokens.PutPrivacyTokens(t.Context(), token); err != nil {
			t.Fatal(err)
		}
	}
	for i, want := range []bool{false, false, true} {
		if token, err := s.conn.PrivacyToken(t.Context(), people[i].JID); err != nil || (token != nil) != want {
			t.Errorf("%s: got token %q, %v; want a token: %t", people[i].JID, token, err, want)
		}
	}
}

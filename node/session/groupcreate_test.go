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
	"session-manager/node/session/internal/keyed"
)

const (
	eva = "5491100000003"
	leo = "5491100000004"
	mia = "5491100000005"
	zoe = "5491100000006"
)

// createGroup makes the session create a group.
func (fx *fixture) createGroup(s *Session, key, subject string, people ...string) account.CreateGroup {
	fx.t.Helper()
	c := account.CreateGroup{
		Key: key, BodyHash: sha256.Sum256([]byte(subject)), GroupSettings: account.GroupSettings{Subject: &subject}, People: people,
	}
	if err := s.Do(fx.t.Context(), &c); err != nil {
		fx.t.Fatal(err)
	}
	return c
}

// groupCount returns the number of groups that the emulator has.
func (fx *fixture) groupCount() int {
	ids := make(map[string]bool)
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindGroup {
			ids[e.Peer] = true
		}
	}
	return len(ids)
}

// A repeated request with the same key returns the same group and its members: after a success, if the owner died
// before WhatsApp responded, and if it died before finishing.
func TestCreateGroupIsIdempotent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	first := fx.createGroup(s, "k", "los dos", friend)
	if first.Replayed || first.Group.Subject != "los dos" || first.Group.Role != account.RoleCreator || len(first.Group.Members) != 2 {
		t.Fatalf("%+v", first)
	}
	acct.mu.Lock()
	done := acct.sends["k"]
	acct.mu.Unlock()
	for name, stored := range map[string]account.Send{
		"answered":                 done,
		"died before the response": {Key: "k", MessageID: keyed.MessageID(51, "k", done.BodyHash), BodyHash: done.BodyHash},
		"died before finishing":    {Key: "k", MessageID: first.Group.ID, BodyHash: done.BodyHash},
	} {
		acct.mu.Lock()
		acct.sends["k"] = stored
		acct.mu.Unlock()
		again := fx.createGroup(s, "k", "los dos", friend)
		if again.Group.ID != first.Group.ID || again.Replayed != stored.Acked || len(again.Results) != 1 || again.Results[0].Reason != "" {
			t.Errorf("%s: %+v", name, again)
		}
	}
	if n := fx.groupCount(); n != 1 {
		t.Errorf("got %d groups, want 1", n)
	}
	other := account.CreateGroup{Key: "k", GroupSettings: account.GroupSettings{Subject: new("otro")}, People: []string{friend}}
	if err := s.Do(t.Context(), &other); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("different body: got %v, want ErrKeyReused", err)
	}
}

// Once the group exists, no error may claim that nothing was done.
func TestFailureAfterGroupCreationHasUnknownOutcome(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	first := fx.createGroup(s, "k", "los dos", friend)
	acct.mu.Lock()
	acct.sends["k"] = account.Send{Key: "k", MessageID: first.Group.ID, BodyHash: acct.sends["k"].BodyHash} // the owner died before finishing
	acct.mu.Unlock()
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query", Code: 503})
	again := account.CreateGroup{
		Key: "k", BodyHash: sha256.Sum256([]byte("los dos")),
		GroupSettings: account.GroupSettings{Subject: new("los dos")}, People: []string{friend},
	}
	if err := s.Do(t.Context(), &again); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("%v", err)
	}
}

// A keyless request returns the same group until its response has been delivered. After that, the same body creates a
// new group.
func TestKeylessCreateGroupRetryReturnsSameGroup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	key := autokey.NewKey()
	first := fx.createGroup(s, key, "los dos", friend)
	if again := fx.createGroup(s, autokey.NewKey(), "los dos", friend); again.Group.ID != first.Group.ID {
		t.Errorf("undelivered response: got a new group, want the same one")
	}
	s.ResponseDelivered(key)
	if next := fx.createGroup(s, autokey.NewKey(), "los dos", friend); next.Group.ID == first.Group.ID {
		t.Errorf("delivered response: got the same group, want a new one")
	}
}

// All settings of a new group take effect, and its members can read the first message immediately.
func TestCreateGroupAppliesAllSettings(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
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
	if _, err := s.Send(t.Context(), textTo(g.ID, "hola")); err != nil {
		t.Fatal(err)
	}
	if inbox := fx.inbox(friend); len(inbox) != 1 || inbox[0].ExpiresInSeconds != day || inbox[0].Problem != "" {
		t.Errorf("%+v", inbox)
	}
}

// If none of the people is on WhatsApp, the group would contain only the account, which would then have to leave it.
func TestCreateGroupNeedsAMemberOnWhatsApp(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	c := account.CreateGroup{Key: "k", People: []string{"5491199999999"}, GroupSettings: account.GroupSettings{Subject: new("nadie")}}
	if err := s.Do(t.Context(), &c); !errors.Is(err, account.ErrNotOnWhatsApp) {
		t.Errorf("%v, %+v", err, c.Group)
	}
	if n := fx.groupCount(); n != 0 {
		t.Errorf("got %d groups, want 0", n)
	}
}

// People whom WhatsApp doesn't add appear in the results with a reason, and not among the members.
func TestRejectedMembersAreReportedWithReasons(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for _, number := range []string{eva, leo, mia, zoe} {
		addPhone(t, fx, number)
	}
	for number, refusal := range map[string]server.GroupAddPolicy{eva: {Code: 403}, leo: {Code: 408}, mia: {Code: 421}, zoe: {LeftOut: true}} {
		if err := fx.emu.SetGroupAddPolicy(number, refusal); err != nil {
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
				t.Errorf("%s: the result for %s is %+v", what, people[i], r)
			}
			if (r.Invite != nil) != (r.Code == 403) {
				t.Errorf("%s: %+v", what, r)
			}
		}
		if !slices.Equal(reasons, want) {
			t.Errorf("%s: %q, want %q", what, reasons, want)
		}
	}
	c := fx.createGroup(s, "k", "pocos", people...)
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

// WhatsApp never responds to a query that has the account's own privacy token, which the history sync may have stored.
func TestOwnPrivacyTokenIsNeverSent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	own := s.client.Store.GetLID().ToNonAD()
	people := []groupchat.Candidate{{JID: own}, {JID: s.client.Store.GetJID().ToNonAD()}, {JID: types.NewJID("1", types.HiddenUserServer)}}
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

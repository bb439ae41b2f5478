package session

import (
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// addOwnGroup creates a group of the account and the friend, in which the account is the admin.
func (fx *fixture) addOwnGroup() string {
	fx.t.Helper()
	group, err := fx.emu.AddGroup("friends", []string{mine, friend})
	if err != nil {
		fx.t.Fatal(err)
	}
	return group
}

func (fx *fixture) group(id string) server.GroupInfo {
	fx.t.Helper()
	now, err := fx.emu.Group(id)
	if err != nil {
		fx.t.Fatal(err)
	}
	return now
}

// A person who can't be added directly gets WhatsApp's invitation message, and can join with it. Nothing is sent unless
// Invite is set, and a repeated request sends no second invitation.
func TestInvitationIsSentOnceAndOnRequest(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	addPhone(t, fx, eva)
	if err := fx.emu.SetGroupAddPolicy(eva, server.GroupAddPolicy{Code: 403}); err != nil {
		t.Fatal(err)
	}
	add := func(key string, invite bool) account.MemberResult {
		t.Helper()
		c := account.ChangeMembers{ID: group, Action: "add", People: []string{eva}, Invite: invite, Key: key}
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		return c.Results[0]
	}
	if r := add("a", false); r.Invite == nil || r.Invite.MessageID != "" || time.Until(r.Invite.Expires) < time.Hour {
		t.Errorf("without Invite: got %+v, want an unsent invitation", r.Invite)
	}
	if inbox := fx.inbox(eva); len(inbox) != 0 {
		t.Errorf("without Invite: the phone has %+v, want nothing", inbox)
	}
	sent := add("b", true).Invite.MessageID
	if again := add("b", true).Invite.MessageID; again != sent {
		t.Errorf("again: %s, want %s", again, sent)
	}
	inbox := fx.inbox(eva)
	if len(inbox) != 1 || inbox[0].ID != sent || inbox[0].Problem != "" {
		t.Fatalf("%+v", inbox)
	}
	if i := inbox[0].Invitation; i == nil || i.Group != group || i.Subject != "friends" {
		t.Fatalf("%+v", i)
	}
	if err := fx.emu.Accept(eva, sent); err != nil {
		t.Fatal(err)
	}
	if now := fx.group(group); len(now.Participants) != 3 {
		t.Errorf("%+v", now)
	}
}

// A repeated request with the same key returns the first result. With a new key, the result says that the person is
// already a member, or no longer one.
func TestChangeMembersIsIdempotent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	addPhone(t, fx, eva)
	for _, c := range []struct{ key, action, want string }{
		{"a", "add", ""}, {"a", "add", ""}, {"b", "add", "ALREADY_MEMBER"},
		{"c", "remove", ""}, {"c", "remove", ""}, {"d", "remove", "NOT_MEMBER"},
	} {
		change := account.ChangeMembers{Key: c.key, ID: group, Action: c.action, People: []string{eva}}
		if err := s.Do(t.Context(), &change); err != nil || change.Results[0].Reason != c.want {
			t.Errorf("%s under %s: %+v, %v, want %q", c.action, c.key, change.Results, err, c.want)
		}
	}
	other := account.ChangeMembers{Key: "a", BodyHash: [32]byte{1}, ID: group, Action: "add", People: []string{leo}}
	if err := s.Do(t.Context(), &other); !errors.Is(err, account.ErrKeyReused) {
		t.Errorf("different body: got %v, want ErrKeyReused", err)
	}
}

// A repeated request isn't applied again, even if someone has reverted it since. The result shows that, and includes
// the invitation that was sent.
func TestRepeatedChangeMembersIsNotReapplied(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	addPhone(t, fx, eva)
	addPhone(t, fx, leo)
	if err := fx.emu.SetGroupAddPolicy(leo, server.GroupAddPolicy{Code: 403}); err != nil {
		t.Fatal(err)
	}
	changeMembers := func(action string, people ...string) account.ChangeMembers {
		t.Helper()
		c := account.ChangeMembers{Key: action, ID: group, Action: action, People: people, Invite: action == "add"}
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		return c
	}
	for _, c := range []struct {
		action string
		undone server.GroupChange
	}{
		{"add", server.GroupChange{Remove: []string{eva}}},
		{"promote", server.GroupChange{Demote: []string{friend}}},
		{"demote", server.GroupChange{Promote: []string{friend}}},
		{"remove", server.GroupChange{Add: []string{friend}}},
	} {
		people := []string{friend}
		if c.action == "add" {
			people = []string{eva, leo}
		}
		first := changeMembers(c.action, people...)
		if again := changeMembers(c.action, people...); first.Replayed || !again.Replayed || again.Results[0].Reason != "" {
			t.Errorf("%s: %+v, again %+v", c.action, first, again)
		}
		fx.changeGroup(group, c.undone)
		before := fx.group(group)
		again := changeMembers(c.action, people...)
		if now := fx.group(group); again.Results[0].Reason != "UNKNOWN" || !slices.Equal(now.Participants, before.Participants) {
			t.Errorf("%s, undone since: %+v, members %+v", c.action, again.Results, now.Participants)
		}
		if c.action != "add" {
			continue
		}
		if sent, now := first.Results[1], again.Results[1]; now.Reason != "PRIVACY" || now.Invite == nil ||
			now.Invite.MessageID != sent.Invite.MessageID {
			t.Errorf("invited: %+v, again %+v", sent, now)
		}
	}
}

// The caller gives phone numbers, while the group has only LIDs. The right person is promoted, and the account finds
// itself in the list.
func TestPromoteByNumberInGroupThatHidesNumbers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addFriendsGroup()
	addPhone(t, fx, leo)
	addPhone(t, fx, eva)
	fx.changeGroup(group, server.GroupChange{Add: []string{leo, eva}, Promote: []string{mine}})
	for _, number := range []string{mine, friend, leo, eva} {
		if err := fx.emu.HideNumber(number, nil); err != nil {
			t.Fatal(err)
		}
	}
	promote := account.ChangeMembers{Key: "a", ID: group, Action: "promote", People: []string{"+54 9 11 0000 0003", "5491199999999"}}
	if err := s.Do(t.Context(), &promote); err != nil {
		t.Fatal(err)
	}
	if r := promote.Results[0]; r.Reason != "" || r.Phone != eva || r.LID != server.LIDOf(eva)+"@lid" {
		t.Errorf("%+v", r)
	}
	if now := fx.group(group); now.Participants[3].Role != "admin" || now.Participants[2].Role != "member" {
		t.Errorf("%+v", now.Participants)
	}
	fx.changeGroup(group, server.GroupChange{Demote: []string{mine}})
	remove := account.ChangeMembers{Key: "b", ID: group, Action: "remove", People: []string{eva}}
	if err := s.Do(t.Context(), &remove); !errors.Is(err, account.ErrNotAdmin) {
		t.Errorf("as a plain member: %v", err)
	}
}

// Older groups identify members only by phone number. Callers can still use either address.
func TestChangeMembersOfPhoneAddressedGroup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addOwnGroup()
	fx.waitEvent(acct, 0, account.EventGroupJoined) // this notification says that the group uses LIDs
	if err := fx.emu.SetGroupKind(group, server.GroupKind{ByPhone: true}); err != nil {
		t.Fatal(err)
	}
	addPhone(t, fx, eva)
	for _, c := range []account.ChangeMembers{
		{Key: "a", Action: "promote", People: []string{friend}}, {Key: "b", Action: "demote", People: []string{server.LIDOf(friend) + "@lid"}},
		{Key: "c", Action: "add", People: []string{eva}},
	} {
		c.ID = group
		if err := s.Do(t.Context(), &c); err != nil || c.Results[0].Reason != "" || c.Results[0].Phone == "" || c.Results[0].LID == "" {
			t.Errorf("%s: %+v, %v", c.Action, c.Results, err)
		}
	}
}

// After members are added or removed, the next message reaches exactly the current members, without a retry receipt.
func TestTheFirstTextAfterAChangeReachesAllMembers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	addPhone(t, fx, eva)
	addPhone(t, fx, leo)
	id := fx.createGroup(s, "k", "tres", friend, eva).Group.ID
	sendText := func(text string, readers ...string) {
		t.Helper()
		if _, err := s.Send(t.Context(), textTo(id, text)); err != nil {
			t.Fatal(err)
		}
		for _, number := range readers {
			if inbox := fx.inbox(number); len(inbox) == 0 || inbox[len(inbox)-1].Text != text {
				t.Errorf("%s has not received %q: %+v", number, text, inbox)
			}
		}
	}
	sendText("uno", friend, eva)
	for _, c := range []account.ChangeMembers{{Action: "add", People: []string{leo}}, {Action: "remove", People: []string{eva}}} {
		c.ID, c.Key = id, c.Action
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		sendText("después de "+c.Action, friend, leo)
	}
	if got := fx.inbox(eva); got[len(got)-1].Text != "después de add" {
		t.Errorf("the removed member still receives messages: %+v", got)
	}
	if slices.ContainsFunc(fx.emu.Events(0), func(e referee.Event) bool { return e.Kind == referee.KindRetry }) {
		t.Error("a member sent a retry receipt")
	}
}

// WhatsApp's rate limit is returned with its backoff. The session must not retry automatically; a second query would
// succeed here.
func TestGroupRateLimitIsReturnedWithBackoff(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	addPhone(t, fx, eva)
	for _, command := range []account.Command{
		&account.ChangeMembers{Key: "a", ID: group, Action: "add", People: []string{eva}},
		&account.CreateGroup{Key: "k", GroupSettings: account.GroupSettings{Subject: new("otro")}, People: []string{eva}},
	} {
		tag := "add"
		if _, creates := command.(*account.CreateGroup); creates {
			tag = "create"
		}
		fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: tag, Code: 429, Backoff: 420, Count: 1})
		var refusal *account.RejectedError
		if err := s.Do(t.Context(), command); !errors.As(err, &refusal) || refusal.Code != 429 || refusal.Backoff != 7*time.Minute {
			t.Errorf("%s: %v", tag, err)
		}
	}
}

func TestUnansweredGroupChangeHasUnknownOutcome(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "subject"})
	c := account.ChangeGroup{ID: group, GroupSettings: account.GroupSettings{Subject: new("nuevo")}}
	if err := s.Do(fx.cancelAfter(referee.KindUnheard), &c); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("%v", err)
	}
}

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

// mineAndFriend creates a group of the account, which is its admin, and the friend.
func (w *world) mineAndFriend() string {
	w.t.Helper()
	group, err := w.emu.AddGroup("friends", []string{mine, friend})
	if err != nil {
		w.t.Fatal(err)
	}
	return group
}

func (w *world) group(id string) server.GroupInfo {
	w.t.Helper()
	now, err := w.emu.Group(id)
	if err != nil {
		w.t.Fatal(err)
	}
	return now
}

// Somebody who can only be invited gets WhatsApp's own invitation, and joins by it. Without invite nothing is sent. A repeated request
// sends none again.
func TestAnInvitationIsNoLink(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	addPhone(t, w, eva)
	if err := w.emu.RefuseGroups(eva, server.GroupRefusal{Code: 403}); err != nil {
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
		t.Errorf("not asked for: %+v", r.Invite)
	}
	if inbox := w.inbox(eva); len(inbox) != 0 {
		t.Errorf("sent, and nobody has asked for it: %+v", inbox)
	}
	sent := add("b", true).Invite.MessageID
	if again := add("b", true).Invite.MessageID; again != sent {
		t.Errorf("again: %s, want %s", again, sent)
	}
	inbox := w.inbox(eva)
	if len(inbox) != 1 || inbox[0].ID != sent || inbox[0].Problem != "" {
		t.Fatalf("%+v", inbox)
	}
	if i := inbox[0].Invitation; i == nil || i.Group != group || i.Subject != "friends" {
		t.Fatalf("%+v", i)
	}
	if err := w.emu.Accept(eva, sent); err != nil {
		t.Fatal(err)
	}
	if now := w.group(group); len(now.Participants) != 3 {
		t.Errorf("%+v", now)
	}
}

// A request that is repeated under its key answers as the first time. Under another key, people are in the group already, or not any more.
func TestRepeatedChangesOfMembers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	addPhone(t, w, eva)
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
		t.Errorf("another body: %v", err)
	}
}

// What was done under a key is not done again when the request is repeated, whatever somebody has changed since. The answer says so, and
// names the invitation that was sent.
func TestARepeatedRequestUndoesNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	addPhone(t, w, eva)
	addPhone(t, w, leo)
	if err := w.emu.RefuseGroups(leo, server.GroupRefusal{Code: 403}); err != nil {
		t.Fatal(err)
	}
	ask := func(action string, people ...string) account.ChangeMembers {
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
		first := ask(c.action, people...)
		if again := ask(c.action, people...); first.Replayed || !again.Replayed || again.Results[0].Reason != "" {
			t.Errorf("%s: %+v, again %+v", c.action, first, again)
		}
		w.change(group, c.undone)
		before := w.group(group)
		again := ask(c.action, people...)
		if now := w.group(group); again.Results[0].Reason != "UNKNOWN" || !slices.Equal(now.Participants, before.Participants) {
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

// A caller names people by phone number, and the group knows them by LIDs alone. The right person is promoted, and the account finds itself
// in such a list too.
func TestPromotingByNumberWhereAGroupHidesNumbers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.ofTwo()
	addPhone(t, w, leo)
	addPhone(t, w, eva)
	w.change(group, server.GroupChange{Add: []string{leo, eva}, Promote: []string{mine}})
	for _, number := range []string{mine, friend, leo, eva} {
		if err := w.emu.HideNumber(number, nil); err != nil {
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
	if now := w.group(group); now.Participants[3].Role != "admin" || now.Participants[2].Role != "member" {
		t.Errorf("%+v", now.Participants)
	}
	w.change(group, server.GroupChange{Demote: []string{mine}})
	remove := account.ChangeMembers{Key: "b", ID: group, Action: "remove", People: []string{eva}}
	if err := s.Do(t.Context(), &remove); !errors.Is(err, account.ErrNotAdmin) {
		t.Errorf("as a plain member: %v", err)
	}
}

// Groups of the older kind know people by their phone numbers alone. Callers name them as ever.
func TestMembersOfAGroupThatKnowsNumbers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.mineAndFriend()
	w.happened(m, 0, account.EventGroupJoined) // this notice says that the group knows LIDs
	if err := w.emu.SetGroupKind(group, server.GroupKind{ByPhone: true}); err != nil {
		t.Fatal(err)
	}
	addPhone(t, w, eva)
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

// After people were added and removed, the next text arrives at once at everybody who is in the group then, and nobody has to ask for it
// again.
func TestTheFirstTextAfterAChangeReachesAllMembers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	addPhone(t, w, eva)
	addPhone(t, w, leo)
	id := w.create(s, "k", "tres", friend, eva).Group.ID
	say := func(text string, readers ...string) {
		t.Helper()
		if _, err := s.Send(t.Context(), to(id, text)); err != nil {
			t.Fatal(err)
		}
		for _, number := range readers {
			if inbox := w.inbox(number); len(inbox) == 0 || inbox[len(inbox)-1].Text != text {
				t.Errorf("%s has not got %q: %+v", number, text, inbox)
			}
		}
	}
	say("uno", friend, eva)
	for _, c := range []account.ChangeMembers{{Action: "add", People: []string{leo}}, {Action: "remove", People: []string{eva}}} {
		c.ID, c.Key = id, c.Action
		if err := s.Do(t.Context(), &c); err != nil {
			t.Fatal(err)
		}
		say("después de "+c.Action, friend, leo)
	}
	if got := w.inbox(eva); got[len(got)-1].Text != "después de add" {
		t.Errorf("who was removed reads on: %+v", got)
	}
	if slices.ContainsFunc(w.emu.Events(0), func(e referee.Event) bool { return e.Kind == referee.KindRetry }) {
		t.Error("somebody had to ask for a text again")
	}
}

// WhatsApp's limit is passed on with its time. The session doesn't ask again by itself: the second query would succeed.
func TestALimitOfWhatsAppIsPassedOn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	addPhone(t, w, eva)
	for _, command := range []account.Command{
		&account.ChangeMembers{Key: "a", ID: group, Action: "add", People: []string{eva}},
		&account.CreateGroup{Key: "k", GroupSettings: account.GroupSettings{Subject: new("otro")}, People: []string{eva}},
	} {
		tag := "add"
		if _, creates := command.(*account.CreateGroup); creates {
			tag = "create"
		}
		w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: tag, Code: 429, Backoff: 420, Count: 1})
		var refusal *account.Refusal
		if err := s.Do(t.Context(), command); !errors.As(err, &refusal) || refusal.Code != 429 || refusal.Backoff != 7*time.Minute {
			t.Errorf("%s: %v", tag, err)
		}
	}
}

// If WhatsApp doesn't answer a change, its outcome is unknown.
func TestAChangeWithoutAnAnswerMayHaveBeenMade(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "subject"})
	c := account.ChangeGroup{ID: group, GroupSettings: account.GroupSettings{Subject: new("nuevo")}}
	if err := s.Do(w.until(referee.KindUnheard), &c); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("%v", err)
	}
}

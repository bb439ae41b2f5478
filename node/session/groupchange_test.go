package session

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// A description can be changed however often, also after it was deleted, and after the phone has changed it. If somebody else is faster,
// the caller learns that.
func TestADescriptionIsNeverFrozen(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	describe := func(text string) error {
		return s.Do(t.Context(), &account.ChangeGroup{ID: group, GroupSettings: account.GroupSettings{Description: &text}})
	}
	for _, text := range []string{"uno", "dos", "", "", "tres"} {
		if err := describe(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
		if now := w.group(group).Description; now != text {
			t.Errorf("it is %q, want %q", now, text)
		}
	}
	w.change(group, server.GroupChange{Description: new("del teléfono")})
	if err := describe("cuatro"); err != nil {
		t.Errorf("after the phone: %v", err)
	}
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "description", Code: 409, Count: 1})
	if err := describe("cinco"); !errors.Is(err, account.ErrGroupChanged) {
		t.Errorf("at the same time: %v", err)
	}
}

// All settings of a group can be changed at once. If WhatsApp refuses one, those that were changed before it are named.
func TestASettingThatIsRefusedNamesThoseBefore(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	yes, no, day := true, false, 86400
	change := account.ChangeGroup{ID: group, GroupSettings: account.GroupSettings{
		Subject: new("todo"), Description: new("de qué va"),
		Announce: &yes, Locked: &yes, JoinApproval: &yes, MembersAdd: &no, Disappearing: &day,
	}}
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "locked", Code: 423, Count: 1})
	var refusal *account.Refusal
	if err := s.Do(t.Context(), &change); !errors.As(err, &refusal) || refusal.Code != 423 {
		t.Fatalf("%v", err)
	}
	if want := []string{"description", "subject", "announce"}; !slices.Equal(change.Applied, want) {
		t.Errorf("applied %q, want %q", change.Applied, want)
	}
	if err := s.Do(t.Context(), &change); err != nil {
		t.Fatal(err)
	}
	now, err := s.groups.ReadGroup(t.Context(), group)
	if err != nil {
		t.Fatal(err)
	}
	if now.Subject != "todo" || now.Disappearing != day || !now.Locked || now.MembersAdd {
		t.Errorf("%+v", now)
	}
	if got := change.Group; !reflect.DeepEqual(got, now) {
		t.Errorf("answered %+v, and it is %+v", got, now)
	}
	if _, err := s.Send(t.Context(), to(group, "hola")); err != nil {
		t.Fatal(err)
	}
	if inbox := w.inbox(friend); inbox[0].ExpiresInSeconds != day {
		t.Errorf("the next message lasts for %d seconds", inbox[0].ExpiresInSeconds)
	}
}

// WhatsApp may tell of several changes in one notice. Each is an event.
func TestChangesThatComeTogether(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	w.pair(m)
	group := w.ofTwo()
	addPhone(t, w, eva)
	before := m.events()
	w.change(group, server.GroupChange{Subject: new("tres"), Add: []string{eva}, Promote: []string{mine}, Together: true})
	if update := w.happened(m, before, account.EventGroupUpdate); update["subject"] != "tres" {
		t.Errorf("%+v", update)
	}
	var actions []string
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, e := range m.log[before:] {
		var p struct{ Action string }
		if e.Name == account.EventParticipants && json.Unmarshal(e.Payload, &p) == nil {
			actions = append(actions, p.Action)
		}
	}
	if want := []string{"add", "promote"}; !slices.Equal(actions, want) {
		t.Errorf("%q, want %q", actions, want)
	}
}

// Whatever code WhatsApp refuses a change with, the account's role in the group says why.
func TestWhyAChangeIsRefused(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.ofTwo() // the friend's
	change := func(id string) error {
		return s.Do(t.Context(), &account.ChangeGroup{ID: id, GroupSettings: account.GroupSettings{Subject: new("mío")}})
	}
	for _, code := range []fault.Code{401, 403, 405} {
		w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "subject", Code: code, Count: 1})
		if err := change(group); !errors.Is(err, account.ErrNotAdmin) {
			t.Errorf("a plain member, with code %d: %v", code, err)
		}
	}
	w.change(group, server.GroupChange{Remove: []string{mine}})
	for id, want := range map[string]error{
		group: account.ErrNotInGroup, "120363999999999999@g.us": account.ErrGroupUnknown, friend: account.ErrInvalidRecipient,
	} {
		if err := change(id); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", id, err, want)
		}
	}
}

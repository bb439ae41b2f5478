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

// A description can be changed repeatedly, including after it was deleted or changed on the phone. A concurrent change
// is reported to the caller.
func TestGroupDescriptionCanBeChangedRepeatedly(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	describe := func(text string) error {
		return s.Do(t.Context(), &account.ChangeGroup{ID: group, GroupSettings: account.GroupSettings{Description: &text}})
	}
	for _, text := range []string{"uno", "dos", "", "", "tres"} {
		if err := describe(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
		if now := fx.group(group).Description; now != text {
			t.Errorf("description: got %q, want %q", now, text)
		}
	}
	fx.changeGroup(group, server.GroupChange{Description: new("del teléfono")})
	if err := describe("cuatro"); err != nil {
		t.Errorf("after a change on the phone: %v", err)
	}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "description", Code: 409, Count: 1})
	if err := describe("cinco"); !errors.Is(err, account.ErrGroupChanged) {
		t.Errorf("concurrent change: got %v, want ErrGroupChanged", err)
	}
}

// All settings of a group can be changed in one command. If WhatsApp rejects one, the result lists those that were
// already applied.
func TestRejectedGroupChangeListsAppliedSettings(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	yes, no, day := true, false, 86400
	change := account.ChangeGroup{ID: group, GroupSettings: account.GroupSettings{
		Subject: new("todo"), Description: new("de qué va"),
		Announce: &yes, Locked: &yes, JoinApproval: &yes, MembersAdd: &no, Disappearing: &day,
	}}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "locked", Code: 423, Count: 1})
	var refusal *account.RejectedError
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
		t.Errorf("the result has group %+v, want %+v", got, now)
	}
	if _, err := s.Send(t.Context(), textTo(group, "hola")); err != nil {
		t.Fatal(err)
	}
	if inbox := fx.inbox(friend); inbox[0].ExpiresInSeconds != day {
		t.Errorf("the next message expires in %d seconds, want one day", inbox[0].ExpiresInSeconds)
	}
}

// WhatsApp may report several changes in one notification.
func TestCombinedGroupChangesAreSeparateEvents(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	fx.pair(acct)
	group := fx.addFriendsGroup()
	addPhone(t, fx, eva)
	before := acct.eventCount()
	fx.changeGroup(group, server.GroupChange{Subject: new("tres"), Add: []string{eva}, Promote: []string{mine}, Together: true})
	if update := fx.waitEvent(acct, before, account.EventGroupUpdate); update["subject"] != "tres" {
		t.Errorf("%+v", update)
	}
	var actions []string
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range acct.log[before:] {
		var p struct{ Action string }
		if e.Name == account.EventParticipants && json.Unmarshal(e.Payload, &p) == nil {
			actions = append(actions, p.Action)
		}
	}
	if want := []string{"add", "promote"}; !slices.Equal(actions, want) {
		t.Errorf("actions: got %q, want %q", actions, want)
	}
}

// Whichever code WhatsApp rejects a change with, the account's role in the group determines the error.
func TestRejectedGroupChangeErrorDependsOnRole(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addFriendsGroup() // the friend is the admin
	change := func(id string) error {
		return s.Do(t.Context(), &account.ChangeGroup{ID: id, GroupSettings: account.GroupSettings{Subject: new("mío")}})
	}
	for _, code := range []fault.Code{401, 403, 405} {
		fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "subject", Code: code, Count: 1})
		if err := change(group); !errors.Is(err, account.ErrNotAdmin) {
			t.Errorf("a plain member, with code %d: %v", code, err)
		}
	}
	fx.changeGroup(group, server.GroupChange{Remove: []string{mine}})
	for id, want := range map[string]error{
		group: account.ErrNotInGroup, "120363999999999999@g.us": account.ErrGroupUnknown, friend: account.ErrInvalidRecipient,
	} {
		if err := change(id); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", id, err, want)
		}
	}
}

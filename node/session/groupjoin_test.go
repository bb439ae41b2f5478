package session

import (
	"errors"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// Where an admin lets people in, joining means to wait, however often one asks. The account is in the group once it was approved.
func TestJoiningMayMeanToWait(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	addPhone(t, w, eva)
	group, err := w.emu.AddGroup("cerrado", []string{friend, eva})
	if err != nil {
		t.Fatal(err)
	}
	w.change(group, server.GroupChange{Approval: new(true)})
	join := func(code string) (account.JoinGroup, error) {
		c := account.JoinGroup{Code: code}
		err := s.Do(t.Context(), &c)
		return c, err
	}
	code := w.group(group).Invite
	for range 2 {
		if c, err := join(code); err != nil || !c.Waiting || c.ID != group {
			t.Errorf("%+v, %v", c, err)
		}
	}
	before := m.events()
	w.change(group, server.GroupChange{Approve: []string{mine}})
	w.happened(m, before, account.EventGroupJoined)
	for _, code409 := range []fault.Code{0, 409} { // WhatsApp may call it a conflict that the account is there
		if code409 != 0 {
			w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "invite", Code: code409, Count: 1})
		}
		if c, err := join(code); err != nil || c.Waiting || c.ID != group {
			t.Errorf("approved: %+v, %v", c, err)
		}
	}
	w.change(group, server.GroupChange{Remove: []string{mine}, Limit: 2})
	if _, err := join(code); !errors.Is(err, account.ErrGroupFull) {
		t.Errorf("a full group: %v", err)
	}
	if _, err := join("NoSuchCodeAtAll123"); !errors.Is(err, account.ErrInviteRevoked) {
		t.Errorf("no code: %v", err)
	}
}

// An admin revokes a group's link, and decides on those who came by it. Whoever leaves a group twice has left it.
func TestRunningAGroup(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.mineAndFriend()
	addPhone(t, w, eva)
	addPhone(t, w, leo)
	do := func(c account.Command) {
		t.Helper()
		if err := s.Do(t.Context(), c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	old := w.group(group).Invite
	renew := account.RenewLink{ID: group}
	if do(&renew); renew.Code == old || renew.Code != w.group(group).Invite {
		t.Errorf("the link is %q, and was %q", renew.Code, old)
	}
	if err := s.Do(t.Context(), &account.JoinGroup{Code: old}); !errors.Is(err, account.ErrInviteRevoked) {
		t.Errorf("by the old link: %v", err)
	}
	w.change(group, server.GroupChange{Approval: new(true), Join: []string{eva, leo}})
	approve := account.DecideRequests{ID: group, People: []string{eva, friend, mia}, Approve: true}
	do(&approve)
	for i, want := range []string{"", "ALREADY_MEMBER", "NOT_ON_WHATSAPP"} {
		if got := approve.Results[i].Reason; got != want {
			t.Errorf("%s is approved: %q, want %q", approve.People[i], got, want)
		}
	}
	do(&account.DecideRequests{ID: group, People: []string{leo}})
	if now := w.group(group); len(now.Participants) != 3 || len(now.Requests) != 0 {
		t.Errorf("%+v", now)
	}
	for range 2 {
		do(&account.LeaveGroup{ID: group})
	}
	if now := w.group(group); len(now.Participants) != 2 || now.Participants[0].Role != "admin" {
		t.Errorf("%+v", now)
	}
	if err := s.Do(t.Context(), &account.LeaveGroup{ID: "120363999999999999@g.us"}); !errors.Is(err, account.ErrGroupUnknown) {
		t.Errorf("a group that is none: %v", err)
	}
}

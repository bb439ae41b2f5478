package session

import (
	"errors"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// If a group requires approval, every join reports a pending request until an admin has approved it.
func TestJoinGroupWaitsForApproval(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	addPhone(t, fx, eva)
	group, err := fx.emu.AddGroup("cerrado", []string{friend, eva})
	if err != nil {
		t.Fatal(err)
	}
	fx.changeGroup(group, server.GroupChange{Approval: new(true)})
	join := func(code string) (account.JoinGroup, error) {
		c := account.JoinGroup{Code: code}
		err := s.Do(t.Context(), &c)
		return c, err
	}
	code := fx.group(group).Invite
	for range 2 {
		if c, err := join(code); err != nil || !c.Waiting || c.ID != group {
			t.Errorf("%+v, %v", c, err)
		}
	}
	before := acct.eventCount()
	fx.changeGroup(group, server.GroupChange{Approve: []string{mine}})
	fx.waitEvent(acct, before, account.EventGroupJoined)
	for _, code409 := range []fault.Code{0, 409} { // WhatsApp may respond with a conflict if the account is already a member
		if code409 != 0 {
			fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "invite", Code: code409, Count: 1})
		}
		if c, err := join(code); err != nil || c.Waiting || c.ID != group {
			t.Errorf("approved: %+v, %v", c, err)
		}
	}
	fx.changeGroup(group, server.GroupChange{Remove: []string{mine}, Limit: 2})
	if _, err := join(code); !errors.Is(err, account.ErrGroupFull) {
		t.Errorf("a full group: %v", err)
	}
	if _, err := join("NoSuchCodeAtAll123"); !errors.Is(err, account.ErrInviteRevoked) {
		t.Errorf("no code: %v", err)
	}
}

// An admin can revoke a group's link, and approve or reject join requests. Leaving a group is idempotent.
func TestRenewLinkDecideRequestsAndLeave(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addOwnGroup()
	addPhone(t, fx, eva)
	addPhone(t, fx, leo)
	do := func(c account.Command) {
		t.Helper()
		if err := s.Do(t.Context(), c); err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
	old := fx.group(group).Invite
	renew := account.RenewLink{ID: group}
	if do(&renew); renew.Code == old || renew.Code != fx.group(group).Invite {
		t.Errorf("got link %q after %q, want the group's new link", renew.Code, old)
	}
	if err := s.Do(t.Context(), &account.JoinGroup{Code: old}); !errors.Is(err, account.ErrInviteRevoked) {
		t.Errorf("by the old link: %v", err)
	}
	fx.changeGroup(group, server.GroupChange{Approval: new(true), Join: []string{eva, leo}})
	approve := account.DecideRequests{ID: group, People: []string{eva, friend, mia}, Approve: true}
	do(&approve)
	for i, want := range []string{"", "ALREADY_MEMBER", "NOT_ON_WHATSAPP"} {
		if got := approve.Results[i].Reason; got != want {
			t.Errorf("approving %s: got reason %q, want %q", approve.People[i], got, want)
		}
	}
	do(&account.DecideRequests{ID: group, People: []string{leo}})
	if now := fx.group(group); len(now.Participants) != 3 || len(now.Requests) != 0 {
		t.Errorf("%+v", now)
	}
	for range 2 {
		do(&account.LeaveGroup{ID: group})
	}
	if now := fx.group(group); len(now.Participants) != 2 || now.Participants[0].Role != "admin" {
		t.Errorf("%+v", now)
	}
	if err := s.Do(t.Context(), &account.LeaveGroup{ID: "120363999999999999@g.us"}); !errors.Is(err, account.ErrGroupUnknown) {
		t.Errorf("unknown group: got %v, want ErrGroupUnknown", err)
	}
}

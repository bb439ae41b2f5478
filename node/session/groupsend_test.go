package session

import (
	"context"
	"errors"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

// addFriendsGroup creates a group of the account and the friend, in which the friend is the admin.
func (fx *fixture) addFriendsGroup() string {
	fx.t.Helper()
	group, err := fx.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		fx.t.Fatal(err)
	}
	return group
}

func (fx *fixture) changeGroup(group string, c server.GroupChange) {
	fx.t.Helper()
	if _, err := fx.emu.ChangeGroup(group, c); err != nil {
		fx.t.Fatal(err)
	}
}

// A message to a group in which the account may not write fails with the reason, whether or not the account has seen
// the change. Sending works again once the account may write.
func TestSendToUnwritableGroupFailsWithReason(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	jid, err := types.ParseJID(group)
	if err != nil {
		t.Fatal(err)
	}
	send := func(text string, want error) {
		t.Helper()
		if _, err := s.Send(context.Background(), textTo(group, text)); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", text, err, want)
		}
	}
	send("as a member", nil)
	yes, no := true, false
	for _, c := range []struct {
		name         string
		revoke       server.GroupChange
		event        string
		want         error
		restore      server.GroupChange
		restoreEvent string
	}{
		{"removed", server.GroupChange{Remove: []string{mine}}, account.EventGroupLeft, account.ErrNotInGroup,
			server.GroupChange{Add: []string{mine}}, account.EventGroupJoined},
		{"admins only", server.GroupChange{Announce: &yes}, account.EventGroupUpdate, account.ErrAdminsOnly,
			server.GroupChange{Announce: &no}, account.EventGroupUpdate},
	} {
		before := acct.eventCount()
		fx.changeGroup(group, c.revoke)
		fx.waitEvent(acct, before, c.event)
		send(c.name+", after the notification", c.want)
		s.rosters.MarkWritable(jid) // as before the notification
		send(c.name+", rejected by the server", c.want)
		before = acct.eventCount()
		fx.changeGroup(group, c.restore)
		fx.waitEvent(acct, before, c.restoreEvent)
		send(c.name+", restored", nil)
	}
}

// Members join and leave large groups often, so that must not cause a query for the group.
func TestMemberChangesDoNotCauseGroupQuery(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	third := addPhone(t, fx, "5491100000003")
	before := acct.eventCount()
	fx.changeGroup(group, server.GroupChange{Add: []string{third}})
	fx.waitEvent(acct, before, account.EventParticipants) // whatsmeow changes the list that a concurrent send reads
	if _, err := s.Send(context.Background(), textTo(group, "hola")); err != nil {
		t.Fatal(err)
	}
	before = acct.eventCount()
	fx.changeGroup(group, server.GroupChange{Remove: []string{third}})
	fx.waitEvent(acct, before, account.EventParticipants)
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query"}) // WhatsApp wouldn't respond to another query
	if _, err := s.Send(context.Background(), textTo(group, "otra vez")); err != nil {
		t.Error(err)
	}
}

// If WhatsApp rejects a message because of stale member addresses, the session queries the group and sends the message
// again.
func TestStaleMembersAreRefreshed(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addFriendsGroup()
	fx.setFault(fault.Fault{Kind: fault.Nack, Code: 421, Count: 1})
	if _, err := s.Send(context.Background(), textTo(group, "hola")); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the member to receive the message", func() bool { return len(fx.inbox(friend)) == 1 })
}

// While a group query is unanswered, the account still receives messages and sends to other chats. The message to the
// group fails with an error that says it was not sent.
func TestBlockedGroupSendDoesNotBlockOtherChats(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	third := addPhone(t, fx, "5491100000003")
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query"})
	ended := make(chan error, 1)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		_, err := s.Send(ctx, textTo(group, "hola"))
		ended <- err
	}()
	fx.eventually("the query", func() bool { return fx.countEvents(referee.KindUnheard) > 0 })
	before := acct.eventCount()
	fx.changeGroup(group, server.GroupChange{Add: []string{third}}) // whatsmeow updates its list of members
	if _, err := fx.emu.SendMessage(friend, mine, "are you there?"); err != nil {
		t.Fatal(err)
	}
	fx.waitEvent(acct, before, account.EventMessage)
	if _, err := s.Send(context.Background(), keyedText("k1", "yes")); err != nil {
		t.Error(err)
	}
	if len(ended) > 0 {
		t.Error("the account continued only after the message to the group had failed")
	}
	cancel()
	if err := <-ended; !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("the message to the group: %v, want %v", err, account.ErrNoResponse)
	}
}

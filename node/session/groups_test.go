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

// ofTwo creates a group of the account and the friend, who is its admin.
func (w *world) ofTwo() string {
	w.t.Helper()
	group, err := w.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		w.t.Fatal(err)
	}
	return group
}

func (w *world) change(group string, c server.GroupChange) {
	w.t.Helper()
	if _, err := w.emu.ChangeGroup(group, c); err != nil {
		w.t.Fatal(err)
	}
}

// A message to a group in which the account may not write fails with the reason, whether or not the account has seen
// the change. Messages go out again once it may write.
func TestGroupsThatTheAccountMayNotWriteTo(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	jid, err := types.ParseJID(group)
	if err != nil {
		t.Fatal(err)
	}
	send := func(text string, want error) {
		t.Helper()
		if _, err := s.Send(context.Background(), to(group, text)); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", text, err, want)
		}
	}
	send("as a member", nil)
	yes, no := true, false
	for _, c := range []struct {
		name      string
		away      server.GroupChange
		event     string
		want      error
		back      server.GroupChange
		backEvent string
	}{
		{"removed", server.GroupChange{Remove: []string{mine}}, account.EventGroupLeft, account.ErrNotInGroup,
			server.GroupChange{Add: []string{mine}}, account.EventGroupJoined},
		{"admins only", server.GroupChange{Announce: &yes}, account.EventGroupUpdate, account.ErrAdminsOnly,
			server.GroupChange{Announce: &no}, account.EventGroupUpdate},
	} {
		before := m.events()
		w.change(group, c.away)
		w.happened(m, before, c.event)
		send(c.name+", as it has heard", c.want)
		s.rosters.MarkWritable(jid) // as before the notice
		send(c.name+", as the server says", c.want)
		before = m.events()
		w.change(group, c.back)
		w.happened(m, before, c.backEvent)
		send(c.name+", and back", nil)
	}
}

// When other members join or leave, which is frequent in large groups, the client doesn't ask for the group again.
func TestAGroupIsAskedForOnceThoughOthersLeave(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	third := addPhone(t, w, "5491100000003")
	before := m.events()
	w.change(group, server.GroupChange{Add: []string{third}})
	w.happened(m, before, account.EventParticipants) // whatsmeow changes the list that a concurrent send reads
	if _, err := s.Send(context.Background(), to(group, "hola")); err != nil {
		t.Fatal(err)
	}
	before = m.events()
	w.change(group, server.GroupChange{Remove: []string{third}})
	w.happened(m, before, account.EventParticipants)
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query"}) // WhatsApp would not answer another question
	if _, err := s.Send(context.Background(), to(group, "otra vez")); err != nil {
		t.Error(err)
	}
}

// If WhatsApp refuses a message because of stale member addresses, the session asks for the group and sends the message
// again.
func TestAStaleListOfMembersIsRenewed(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.ofTwo()
	w.fault(fault.Fault{Kind: fault.Nack, Code: 421, Count: 1})
	if _, err := s.Send(context.Background(), to(group, "hola")); err != nil {
		t.Fatal(err)
	}
	w.eventually("the member to have it", func() bool { return len(w.inbox(friend)) == 1 })
}

// While WhatsApp doesn't answer a question about a group, the account still receives messages and sends to other chats.
// The message to the group fails, and the error says that it was not sent.
func TestAnUnansweredQuestionAboutAGroupHoldsUpNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	third := addPhone(t, w, "5491100000003")
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query"})
	ended := make(chan error, 1)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		_, err := s.Send(ctx, to(group, "hola"))
		ended <- err
	}()
	w.eventually("the query", func() bool { return w.count(referee.KindUnheard) > 0 })
	before := m.events()
	w.change(group, server.GroupChange{Add: []string{third}}) // whatsmeow updates its list of members
	if _, err := w.emu.SendMessage(friend, mine, "are you there?"); err != nil {
		t.Fatal(err)
	}
	w.happened(m, before, account.EventMessage)
	if _, err := s.Send(context.Background(), message("k1", "yes")); err != nil {
		t.Error(err)
	}
	if len(ended) > 0 {
		t.Error("the account could go on only once the message to the group had ended")
	}
	cancel()
	if err := <-ended; !errors.Is(err, account.ErrNoAnswer) {
		t.Errorf("the message to the group: %v, want %v", err, account.ErrNoAnswer)
	}
}

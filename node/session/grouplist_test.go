package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/account"
)

// groupListQueries returns how many queries for multiple groups WhatsApp has received.
func (fx *fixture) groupListQueries() (n int) {
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindGroupsAsked {
			n++
		}
	}
	return n
}

// listGroups returns all of the account's groups.
func (fx *fixture) listGroups(s *Session, c account.ListGroups) (all []account.Group) {
	fx.t.Helper()
	for c.Limit = max(c.Limit, 50); ; c.After, c.Next = c.Next, "" {
		if err := s.groups.ListGroups(fx.t.Context(), &c); err != nil {
			fx.t.Fatal(err)
		}
		if all = append(all, c.Groups...); c.Next == "" {
			return all
		}
	}
}

// If an account's groups have many members in total, WhatsApp returns only the size of some. These groups are still
// listed in full, and a message to one of them reaches all members without a retry receipt.
func TestTruncatedGroupsAreListedAndWritable(t *testing.T) {
	t.Parallel()
	for _, strict := range []bool{false, true} {
		limits := server.GroupListLimits{MaxMembers: 4, Strict: strict}
		fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Groups: limits})
		s := fx.pair(newFakeAccount(t))
		third := addPhone(t, fx, "5491100000003")
		var groups []string
		for i := range 3 {
			group, err := fx.emu.AddGroup(fmt.Sprint("group ", i), []string{friend, mine, third})
			if err != nil {
				t.Fatal(err)
			}
			groups = append(groups, group)
		}
		for _, members := range []bool{false, true} {
			for i, g := range fx.listGroups(s, account.ListGroups{WithMembers: members}) {
				if g.ID != groups[i] || g.Subject != fmt.Sprint("group ", i) || g.Size != 3 || members && len(g.Members) != 3 {
					t.Errorf("%+v", g)
				}
			}
		}
		for _, group := range groups {
			if _, err := s.Send(t.Context(), textTo(group, "hola")); err != nil {
				t.Fatal(err)
			}
		}
		for _, number := range []string{friend, third} {
			fx.eventually("all texts", func() bool { return len(fx.inbox(number)) == len(groups) })
		}
		if seen := fx.emu.Stats(); seen.Undecryptable != 0 {
			t.Errorf("phones could not decrypt %d messages", seen.Undecryptable)
		}
	}
}

// If an account is in more groups than WhatsApp lists, the list is marked as incomplete, and the other groups can still
// be read.
func TestGroupListIsIncompleteAboveWhatsAppLimit(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler),
		emulator.Options{FewPrekeys: true, Groups: server.GroupListLimits{MaxGroups: 500}})
	for _, number := range []string{mine, friend} {
		if _, err := fx.emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	groups := make([]string, 501)
	for i := range groups {
		groups[i] = fx.addFriendsGroup()
	}
	s := fx.start(newFakeAccount(t))
	if _, err := fx.emu.Scan(t.Context(), mine, fx.waitState(s, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
	list := account.ListGroups{Limit: 500}
	if err := s.groups.ListGroups(t.Context(), &list); err != nil || len(list.Groups) != 500 || list.Complete {
		t.Errorf("%d groups, complete: %v, %v", len(list.Groups), list.Complete, err)
	}
	if g, err := s.groups.ReadGroup(t.Context(), groups[0]); err != nil || len(g.Members) != 2 {
		t.Errorf("%+v %v", g, err)
	}
}

// The list is queried again after any group change, and after WhatsApp reports that the account has missed changes.
func TestGroupChangesInvalidateList(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	before := acct.eventCount()
	group := fx.addFriendsGroup()
	fx.waitEvent(acct, before, account.EventGroupJoined)
	subject := "enemies"
	for what, change := range map[string]func(){
		"a change": func() {
			before := acct.eventCount()
			fx.changeGroup(group, server.GroupChange{Subject: &subject})
			fx.waitEvent(acct, before, account.EventGroupUpdate)
		},
		"missed changes": func() {
			fx.sendStanza(`{"tag":"ib","content":[{"tag":"dirty","attrs":{"type":"groups","timestamp":"1"}}]}`)
		},
	} {
		fx.listGroups(s, account.ListGroups{})
		if queries := fx.groupListQueries(); len(fx.listGroups(s, account.ListGroups{})) != 1 || fx.groupListQueries() != queries {
			t.Errorf("%s: the list was queried again before the change", what)
		}
		queries := fx.groupListQueries()
		change()
		fx.eventually("a new list after "+what, func() bool { fx.listGroups(s, account.ListGroups{}); return fx.groupListQueries() > queries })
	}
	if got := fx.listGroups(s, account.ListGroups{}); got[0].Subject != subject {
		t.Errorf("%+v", got)
	}
}

// After missed changes, or after a member has changed numbers, the next message to a group first queries its members.
func TestMissedGroupChangesInvalidateMembers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addFriendsGroup()
	jid, _ := types.ParseJID(group)
	for i, missed := range []string{
		`{"tag":"ib","content":[{"tag":"dirty","attrs":{"type":"groups","timestamp":"1"}}]}`,
		`{"tag":"notification","attrs":{"type":"w:gp2","id":"7","t":"1","from":"jid:` + group + `"},"content":[{"tag":"modify"}]}`,
	} {
		if _, err := s.Send(t.Context(), textTo(group, fmt.Sprint("before ", i))); err != nil {
			t.Fatal(err)
		}
		fx.sendStanza(missed)
		fx.eventually("the cached members to be dropped", func() bool { return !s.rosters.IsWritable(jid) })
		fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query", Code: 403, Count: 1})
		if _, err := s.Send(t.Context(), textTo(group, fmt.Sprint("after ", i))); !errors.Is(err, account.ErrNotInGroup) {
			t.Errorf("got %v, want ErrNotInGroup from a new query", err)
		}
	}
}

// sendStanza makes WhatsApp send a raw stanza to the account.
func (fx *fixture) sendStanza(text string) {
	fx.t.Helper()
	var raw stanza.Raw
	if err := json.Unmarshal([]byte(text), &raw); err != nil {
		fx.t.Fatal(err)
	}
	if _, err := fx.emu.SendStanza(server.RawStanza{Number: mine, Node: raw}); err != nil {
		fx.t.Fatal(err)
	}
}

func TestUnansweredGroupQueriesDoNotBlockMessages(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group := fx.addFriendsGroup()
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2"})
	commands := groupQueries(group)
	ended := make(chan error, len(commands))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, c := range commands {
		go func() { ended <- s.Do(ctx, c) }()
	}
	fx.eventually("the queries", func() bool { return fx.countEvents(referee.KindUnheard) == len(commands) })
	before := acct.eventCount()
	if _, err := fx.emu.SendMessage(friend, mine, "are you there?"); err != nil {
		t.Fatal(err)
	}
	fx.waitEvent(acct, before, account.EventMessage)
	if _, err := s.Send(t.Context(), keyedText("k1", "yes")); err != nil {
		t.Error(err)
	}
	if len(ended) > 0 {
		t.Error("the account continued only after a query had ended")
	}
	cancel()
	for range commands {
		<-ended
	}
}

func TestUnansweredGroupQueriesTimeOut(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	group := fx.addFriendsGroup()
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2"})
	fx.engine.node.QueryTimeout.Set(shortTimeout)
	ctx := testContext(t)
	for _, c := range groupQueries(group) {
		if err := s.Do(ctx, c); !errors.Is(err, account.ErrNoResponse) || ctx.Err() != nil {
			t.Errorf("%T: got %v, want %v before the request's deadline", c, err, account.ErrNoResponse)
		}
	}
	if _, err := s.Send(ctx, textTo(group, "hola")); !errors.Is(err, account.ErrNoResponse) || ctx.Err() != nil {
		t.Errorf("Send: got %v, want %v before the request's deadline", err, account.ErrNoResponse)
	}
}

// groupQueries returns one command of each kind that reads from groups.
func groupQueries(group string) []account.Command {
	return []account.Command{
		&account.ListGroups{Limit: 50}, &account.ReadGroup{ID: group}, &account.ReadLink{ID: group},
		&account.ListRequests{ID: group}, &account.PreviewGroup{Code: "ABCDEFGHIJKL"},
	}
}

// Callers learn how long WhatsApp throttles the account, and no query is sent until then.
func TestThrottledGroupListIsNotRetried(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "participating", Code: 429, Backoff: 3600, Count: 1})
	for range 2 {
		err := s.groups.ListGroups(t.Context(), &account.ListGroups{Limit: 50})
		if refused := (*account.RejectedError)(nil); !errors.As(err, &refused) || refused.Backoff < 59*time.Minute {
			t.Errorf("got %v, want a backoff of one hour", err)
		}
	}
	if n := fx.groupListQueries(); n != 0 {
		t.Errorf("got %d more queries, want 0", n)
	}
}

// Data that only admins may read is denied with ErrNotAdmin to members, and with ErrNotInGroup to others.
func TestOnlyAdminsReadLinksAndJoinRequests(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	third := addPhone(t, fx, "5491100000003")
	group := fx.addFriendsGroup()
	read := func(want error) (link string, requests []account.JoinRequest) {
		t.Helper()
		link, err := s.groups.ReadLink(t.Context(), group)
		if !errors.Is(err, want) {
			t.Errorf("link: %v, want %v", err, want)
		}
		if requests, err = s.groups.ListRequests(t.Context(), group); !errors.Is(err, want) {
			t.Errorf("requests: %v, want %v", err, want)
		}
		return link, requests
	}
	read(account.ErrNotAdmin)
	yes := true
	fx.changeGroup(group, server.GroupChange{Promote: []string{mine}, Approval: &yes, Join: []string{third}})
	link, requests := read(nil)
	if len(requests) != 1 || requests[0].Phone != third || time.Since(requests[0].At).Abs() > time.Minute {
		t.Errorf("%+v", requests)
	}
	preview, err := s.groups.PreviewGroup(t.Context(), link)
	if err != nil || preview.ID != group || preview.Subject != "friends" || preview.Size != 2 || preview.Members != nil {
		t.Errorf("%+v %v", preview, err)
	}
	_, err = s.groups.PreviewGroup(t.Context(), "NOSUCHCODE")
	if !errors.Is(err, account.ErrInviteRevoked) || errors.Is(err, account.ErrGroupUnknown) {
		t.Error(err)
	}
	fx.changeGroup(group, server.GroupChange{Remove: []string{mine}})
	read(account.ErrNotInGroup)
	if _, err := s.groups.ReadGroup(t.Context(), "1@g.us"); !errors.Is(err, account.ErrGroupUnknown) {
		t.Error(err)
	}
	for _, id := range []string{friend, "", "x@g.us"} {
		if _, err := s.groups.ReadGroup(t.Context(), id); !errors.Is(err, account.ErrInvalidRecipient) {
			t.Errorf("%q: %v", id, err)
		}
	}
}

// In a group that hides phone numbers, the account finds its own role, and members have the numbers that the account
// knows.
func TestOwnRoleInAGroupThatHidesNumbers(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	hidden := addPhone(t, fx, "5491100000003")
	if err := fx.emu.HideNumber(hidden, nil); err != nil {
		t.Fatal(err)
	}
	if err := fx.emu.HideNumber(mine, []string{hidden}); err != nil {
		t.Fatal(err)
	}
	group, err := fx.emu.AddGroup("hidden", []string{hidden, mine, friend})
	if err != nil {
		t.Fatal(err)
	}
	for _, byPhone := range []bool{false, true} {
		if err := fx.emu.SetGroupKind(group, server.GroupKind{ByPhone: byPhone, Suspended: byPhone}); err != nil {
			t.Fatal(err)
		}
		fx.changeGroup(group, server.GroupChange{Promote: []string{mine}})
		g, err := s.groups.ReadGroup(t.Context(), group)
		if err != nil || g.Role != account.RoleAdmin || g.Size != 3 || len(g.Members) != 3 || g.Suspended != byPhone {
			t.Fatalf("%+v %v", g, err)
		}
		roles := []account.Role{g.Members[0].Role, g.Members[1].Role, g.Members[2].Role}
		if !slices.Equal(roles, []account.Role{account.RoleCreator, account.RoleAdmin, account.RoleMember}) || g.Members[1].Phone != mine {
			t.Errorf("%+v", g.Members)
		}
		if (g.Members[0].Phone == "") == byPhone || g.Members[0].LID == "" {
			t.Errorf("ByPhone = %v: the hidden member is %+v", byPhone, g.Members[0])
		}
		fx.changeGroup(group, server.GroupChange{Demote: []string{mine}})
	}
}

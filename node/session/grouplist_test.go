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

// listed returns how often WhatsApp was asked for many groups.
func (w *world) listed() (n int) {
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindGroupsAsked {
			n++
		}
	}
	return n
}

// list reads all of the account's groups.
func (w *world) list(s *Session, c account.ListGroups) (all []account.Group) {
	w.t.Helper()
	for c.Limit = max(c.Limit, 50); ; c.After, c.Next = c.Next, "" {
		if err := s.groups.ListGroups(w.t.Context(), &c); err != nil {
			w.t.Fatal(err)
		}
		if all = append(all, c.Groups...); c.Next == "" {
			return all
		}
	}
}

// WhatsApp says nothing but the size of some groups if there are many members in sum. They are listed whole, and a text to one of them
// goes to all of its members at once: none of their phones has to ask for it.
func TestATruncatedGroupIsStillWrittenTo(t *testing.T) {
	t.Parallel()
	for _, strict := range []bool{false, true} {
		few := server.GroupLists{Members: 4, Strict: strict}
		w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Groups: few})
		s := w.pair(newMemory(t))
		third := addPhone(t, w, "5491100000003")
		var groups []string
		for i := range 3 {
			group, err := w.emu.AddGroup(fmt.Sprint("group ", i), []string{friend, mine, third})
			if err != nil {
				t.Fatal(err)
			}
			groups = append(groups, group)
		}
		for _, members := range []bool{false, true} {
			for i, g := range w.list(s, account.ListGroups{WithMembers: members}) {
				if g.ID != groups[i] || g.Subject != fmt.Sprint("group ", i) || g.Size != 3 || members && len(g.Members) != 3 {
					t.Errorf("%+v", g)
				}
			}
		}
		for _, group := range groups {
			if _, err := s.Send(t.Context(), to(group, "hola")); err != nil {
				t.Fatal(err)
			}
		}
		for _, number := range []string{friend, third} {
			w.eventually("all texts", func() bool { return len(w.inbox(number)) == len(groups) })
		}
		if seen := w.emu.Stats(); seen.Undecryptable != 0 {
			t.Errorf("phones could not read %d messages", seen.Undecryptable)
		}
	}
}

// An account that is in more groups than WhatsApp names learns that there may be more, and can read the others.
func TestMoreGroupsThanWhatsAppNames(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Groups: server.GroupLists{Most: 500}})
	for _, number := range []string{mine, friend} {
		if _, err := w.emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	groups := make([]string, 501)
	for i := range groups {
		groups[i] = w.ofTwo()
	}
	s := w.start(newMemory(t))
	if _, err := w.emu.Scan(t.Context(), mine, w.waitFor(s, account.QRRequired).QR); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
	list := account.ListGroups{Limit: 500}
	if err := s.groups.ListGroups(t.Context(), &list); err != nil || len(list.Groups) != 500 || list.Complete {
		t.Errorf("%d groups, complete: %v, %v", len(list.Groups), list.Complete, err)
	}
	if g, err := s.groups.ReadGroup(t.Context(), groups[0]); err != nil || len(g.Members) != 2 {
		t.Errorf("%+v %v", g, err)
	}
}

// A list is asked for again after any change of a group, and after WhatsApp's word that the account has missed some.
func TestChangesEndAList(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	before := m.events()
	group := w.ofTwo()
	w.happened(m, before, account.EventGroupJoined)
	subject := "enemies"
	for what, change := range map[string]func(){
		"a change": func() {
			before := m.events()
			w.change(group, server.GroupChange{Subject: &subject})
			w.happened(m, before, account.EventGroupUpdate)
		},
		"missed changes": func() { w.stanza(`{"tag":"ib","content":[{"tag":"dirty","attrs":{"type":"groups","timestamp":"1"}}]}`) },
	} {
		w.list(s, account.ListGroups{})
		if asked := w.listed(); len(w.list(s, account.ListGroups{})) != 1 || w.listed() != asked {
			t.Errorf("%s: asked again before", what)
		}
		asked := w.listed()
		change()
		w.eventually("a new list after "+what, func() bool { w.list(s, account.ListGroups{}); return w.listed() > asked })
	}
	if got := w.list(s, account.ListGroups{}); got[0].Subject != subject {
		t.Errorf("%+v", got)
	}
}

// After missed changes, or if a member has another number, the next text to a group asks for its members first.
func TestAMessageAfterMissedChangesAsksForTheMembers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.ofTwo()
	jid, _ := types.ParseJID(group)
	for i, missed := range []string{
		`{"tag":"ib","content":[{"tag":"dirty","attrs":{"type":"groups","timestamp":"1"}}]}`,
		`{"tag":"notification","attrs":{"type":"w:gp2","id":"7","t":"1","from":"jid:` + group + `"},"content":[{"tag":"modify"}]}`,
	} {
		if _, err := s.Send(t.Context(), to(group, fmt.Sprint("before ", i))); err != nil {
			t.Fatal(err)
		}
		w.stanza(missed)
		w.eventually("the group to be forgotten", func() bool { return !s.rosters.IsWritable(jid) })
		w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "query", Code: 403, Count: 1})
		if _, err := s.Send(t.Context(), to(group, fmt.Sprint("after ", i))); !errors.Is(err, account.ErrNotInGroup) {
			t.Errorf("sent without a question: %v", err)
		}
	}
}

// stanza has WhatsApp send a raw stanza to the account.
func (w *world) stanza(text string) {
	w.t.Helper()
	var raw stanza.Raw
	if err := json.Unmarshal([]byte(text), &raw); err != nil {
		w.t.Fatal(err)
	}
	if _, err := w.emu.SendStanza(server.RawStanza{Number: mine, Node: raw}); err != nil {
		w.t.Fatal(err)
	}
}

// While WhatsApp answers no question about groups, the account goes on to receive and to send.
func TestUnansweredQuestionsAboutGroupsHoldUpNothing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group := w.ofTwo()
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2"})
	commands := groupQueries(group)
	ended := make(chan error, len(commands))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for _, c := range commands {
		go func() { ended <- s.Do(ctx, c) }()
	}
	w.eventually("the queries", func() bool { return w.count(referee.KindUnheard) == len(commands) })
	before := m.events()
	if _, err := w.emu.SendMessage(friend, mine, "are you there?"); err != nil {
		t.Fatal(err)
	}
	w.happened(m, before, account.EventMessage)
	if _, err := s.Send(t.Context(), message("k1", "yes")); err != nil {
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
	w := newWorld(t)
	s := w.pair(newMemory(t))
	group := w.ofTwo()
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2"})
	w.engine.node.QueryTimeout.Set(shortTimeout)
	ctx := minute(t)
	for _, c := range groupQueries(group) {
		if err := s.Do(ctx, c); !errors.Is(err, account.ErrNoAnswer) || ctx.Err() != nil {
			t.Errorf("%T: got %v, want %v before the request's deadline", c, err, account.ErrNoAnswer)
		}
	}
	if _, err := s.Send(ctx, to(group, "hola")); !errors.Is(err, account.ErrNoAnswer) || ctx.Err() != nil {
		t.Errorf("Send: got %v, want %v before the request's deadline", err, account.ErrNoAnswer)
	}
}

// groupQueries returns one command of each kind that reads from groups.
func groupQueries(group string) []account.Command {
	return []account.Command{
		&account.ListGroups{Limit: 50}, &account.ReadGroup{ID: group}, &account.ReadLink{ID: group},
		&account.ListRequests{ID: group}, &account.PreviewGroup{Code: "ABCDEFGHIJKL"},
	}
}

// Callers are told for how long WhatsApp throttles the account, and it isn't asked again before.
func TestThrottledLists(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "participating", Code: 429, Backoff: 3600, Count: 1})
	for range 2 {
		err := s.groups.ListGroups(t.Context(), &account.ListGroups{Limit: 50})
		if refused := (*account.Refusal)(nil); !errors.As(err, &refused) || refused.Backoff < 59*time.Minute {
			t.Errorf("%v, want the hour that WhatsApp wants", err)
		}
	}
	if n := w.listed(); n != 0 {
		t.Errorf("asked %d times again", n)
	}
}

// What only admins may read is refused to members as such, and to others because they are not in the group.
func TestLinksAndRequests(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	third := addPhone(t, w, "5491100000003")
	group := w.ofTwo()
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
	w.change(group, server.GroupChange{Promote: []string{mine}, Approval: &yes, Join: []string{third}})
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
	w.change(group, server.GroupChange{Remove: []string{mine}})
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

// A group that hides phone numbers is read as any other: the own role is found, and others are named as far as the account knows them.
func TestOwnRoleInAGroupThatHidesNumbers(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	hidden := addPhone(t, w, "5491100000003")
	if err := w.emu.HideNumber(hidden, nil); err != nil {
		t.Fatal(err)
	}
	if err := w.emu.HideNumber(mine, []string{hidden}); err != nil {
		t.Fatal(err)
	}
	group, err := w.emu.AddGroup("hidden", []string{hidden, mine, friend})
	if err != nil {
		t.Fatal(err)
	}
	for _, byPhone := range []bool{false, true} {
		if err := w.emu.SetGroupKind(group, server.GroupKind{ByPhone: byPhone, Suspended: byPhone}); err != nil {
			t.Fatal(err)
		}
		w.change(group, server.GroupChange{Promote: []string{mine}})
		g, err := s.groups.ReadGroup(t.Context(), group)
		if err != nil || g.Role != account.IsAdmin || g.Size != 3 || len(g.Members) != 3 || g.Suspended != byPhone {
			t.Fatalf("%+v %v", g, err)
		}
		roles := []account.Role{g.Members[0].Role, g.Members[1].Role, g.Members[2].Role}
		if !slices.Equal(roles, []account.Role{account.IsCreator, account.IsAdmin, account.IsMember}) || g.Members[1].Phone != mine {
			t.Errorf("%+v", g.Members)
		}
		if (g.Members[0].Phone == "") == byPhone || g.Members[0].LID == "" {
			t.Errorf("hidden, and addressed by phone: %v: %+v", byPhone, g.Members[0])
		}
		w.change(group, server.GroupChange{Demote: []string{mine}})
	}
}

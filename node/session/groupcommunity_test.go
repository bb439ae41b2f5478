package session

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/keyed"
)

// addCommunity creates a community on the phone admin.
func (fx *fixture) addCommunity(admin string) string {
	fx.t.Helper()
	community, err := fx.emu.AddCommunity("School", admin)
	fx.must(err)
	return community
}

// addFriendsCommunity creates a community in which the account is an ordinary member, and returns it with the account's group in it.
func (fx *fixture) addFriendsCommunity() (community, group string) {
	fx.t.Helper()
	community, group = fx.addCommunity(friend), fx.addFriendsGroup()
	fx.changeGroup(community, server.GroupChange{Link: []string{group}})
	return community, group
}

// waitPayload waits for an event whose payload has these fields, with the given JSON values.
func (fx *fixture) waitPayload(acct *fakeAccount, name string, want map[string]string) {
	fx.t.Helper()
	fx.eventually(name+" in "+want["chat"], func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		return slices.ContainsFunc(acct.log, func(e account.Event) bool {
			var got map[string]json.RawMessage
			matches := e.Name == name && json.Unmarshal(e.Payload, &got) == nil
			for field, value := range want {
				matches = matches && string(got[field]) == value
			}
			return matches
		})
	})
}

// A retry returns the same community, also if the owner died before WhatsApp responded.
func TestCommunityIsCreatedOnceWithItsAnnouncementGroup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	hash := sha256.Sum256([]byte("School"))
	create := func() account.CreateGroup {
		t.Helper()
		c := account.CreateGroup{
			Key: "k", BodyHash: hash, IsCommunity: true, GroupSettings: account.GroupSettings{Subject: new("School"), Description: new("News")},
		}
		fx.must(s.Do(t.Context(), &c))
		if g := c.Group; g.Community != g.ID || g.Description != "News" || g.Role != account.RoleCreator {
			t.Fatalf("got %+v, want the account's community with its description", g)
		}
		return c
	}
	id := create().Group.ID
	if again := create(); again.Group.ID != id || !again.Replayed {
		t.Errorf("after a success: got %+v, want a replay of %s", again, id)
	}
	acct.mu.Lock()
	acct.sends["k"] = account.Send{Key: "k", MessageID: keyed.MessageID(51, "k", hash), BodyHash: hash}
	acct.mu.Unlock()
	if again := create(); again.Group.ID != id {
		t.Errorf("after a lost response: got %s, want %s", again.Group.ID, id)
	}
	if n := fx.groupCount(); n != 2 {
		t.Errorf("got %d groups, want the community and its announcement group", n)
	}
	announcements := account.ReadGroup{ID: fx.group(id).Subgroups[0]}
	fx.must(s.Do(t.Context(), &announcements))
	if g := announcements.Group; !g.Announcements || !g.Announce || g.Community != id {
		t.Errorf("got %+v, want the announcement group of %s", g, id)
	}
	for _, chat := range []string{id, announcements.ID} {
		fx.waitPayload(acct, account.EventGroupJoined, map[string]string{"chat": `"` + chat + `"`, "community": `"` + id + `"`})
	}
}

// The members of a community's groups get its announcements. The community itself takes no messages, but its admins can be changed.
func TestAnnouncementReachesTheMembersOfASubgroup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	community := fx.addCommunity(mine)
	for key, people := range map[string][]string{"empty": nil, "with a member": {friend}} {
		c := account.CreateGroup{Key: key, Community: community, People: people, GroupSettings: account.GroupSettings{Subject: &key}}
		fx.must(s.Do(t.Context(), &c))
		if c.Group.Community != community || c.Group.Size != 1+len(people) || fx.group(c.Group.ID).Community != community {
			t.Errorf("%s: got %+v, want a group in %s", key, c.Group, community)
		}
	}
	sent, err := s.Send(t.Context(), textTo(fx.group(community).Subgroups[0], "No school today"))
	fx.must(err)
	fx.waitShown(friend, sent.MessageID)
	if _, err := s.Send(t.Context(), textTo(community, "No school today")); !errors.Is(err, account.ErrCommunityHasNoChat) {
		t.Errorf("a message to the community: got %v, want ErrCommunityHasNoChat", err)
	}
	promote := account.ChangeMembers{Key: "promote", ID: community, Action: "promote", People: []string{friend}}
	if err := s.Do(t.Context(), &promote); err != nil || promote.Results[0].Reason != "" {
		t.Errorf("promoting a member: got %+v, %v", promote.Results, err)
	}
}

func TestSubgroupsIncludeGroupsWithoutTheAccount(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	community, own := fx.addFriendsCommunity()
	other, err := fx.emu.AddGroup("Teachers", []string{friend, addPhone(t, fx, eva)})
	fx.must(err)
	fx.changeGroup(community, server.GroupChange{Link: []string{other}})
	list := account.ListSubgroups{Community: community}
	fx.must(s.Do(t.Context(), &list))
	want := []account.Subgroup{
		{ID: fx.group(community).Subgroups[0], Subject: "School", Size: 3, Announcements: true},
		{ID: own, Subject: fx.group(own).Subject, Size: 2},
		{ID: other, Subject: "Teachers", Size: 2},
	}
	if !slices.Equal(list.Subgroups, want) {
		t.Errorf("got  %+v\nwant %+v", list.Subgroups, want)
	}
	for id, want := range map[string]error{
		own: account.ErrNotACommunity, fx.addCommunity(friend): account.ErrNotInGroup, "1@g.us": account.ErrGroupUnknown,
		friend: account.ErrInvalidRecipient,
	} {
		if err := s.Do(t.Context(), &account.ListSubgroups{Community: id}); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", id, err, want)
		}
	}
}

// WhatsApp refuses to link or unlink a group twice, but a retry must succeed. Both groups report each change.
func TestLinkingAndUnlinkingCanBeRepeated(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	community, group := fx.addCommunity(mine), fx.addOwnGroup()
	for _, step := range []struct {
		unlink           bool
		field, community string
	}{{false, "linked", community}, {true, "unlinked", ""}} {
		for range 2 {
			fx.must(s.Do(t.Context(), &account.LinkSubgroup{Community: community, Group: group, Unlink: step.unlink}))
			if got := fx.group(group).Community; got != step.community {
				t.Fatalf("%s: the group's community is %q, want %q", step.field, got, step.community)
			}
		}
		fx.waitPayload(acct, account.EventGroupUpdate,
			map[string]string{"chat": `"` + community + `"`, step.field: `{"id":"` + group + `","relation":"subgroup"}`})
		fx.waitPayload(acct, account.EventGroupUpdate,
			map[string]string{"chat": `"` + group + `"`, step.field: `{"id":"` + community + `","relation":"community"}`})
	}
}

// Most of these refusals are inside a successful response.
func TestRefusedLinkIsAnError(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	community, full, group, taken := fx.addCommunity(mine), fx.addCommunity(mine), fx.addOwnGroup(), fx.addOwnGroup()
	fx.changeGroup(full, server.GroupChange{Link: []string{taken}, Limit: 1})
	friends, friendsGroup := fx.addFriendsCommunity()
	foreign, err := fx.emu.AddGroup("Teachers", []string{friend, addPhone(t, fx, eva)})
	fx.must(err)
	for name, c := range map[string]struct {
		community, group string
		unlink           bool
		want             error
		code             int // of a RejectedError
	}{
		"unknown group":                   {community: community, group: "1@g.us", want: account.ErrGroupUnknown},
		"unknown community":               {community: "1@g.us", group: group, want: account.ErrGroupUnknown},
		"a person":                        {community: community, group: friend, want: account.ErrInvalidRecipient},
		"not in the group":                {community: community, group: foreign, want: account.ErrNotInGroup},
		"not an admin of the group":       {community: community, group: fx.addFriendsGroup(), want: account.ErrNotAdmin},
		"not an admin of the community":   {community: friends, group: group, want: account.ErrNotAdmin},
		"unlinking as a member":           {community: friends, group: friendsGroup, unlink: true, want: account.ErrNotAdmin},
		"in another community":            {community: community, group: taken, want: account.ErrAlreadyLinked},
		"not a community":                 {community: taken, group: group, want: account.ErrNotACommunity},
		"unlinking from a plain group":    {community: group, group: taken, unlink: true, want: account.ErrNotACommunity},
		"a community as the group":        {community: community, group: full, code: 406},
		"unlinking an announcement group": {community: community, group: fx.group(community).Subgroups[0], unlink: true, code: 406},
		"full community":                  {community: full, group: group, code: 419},
	} {
		err := s.Do(t.Context(), &account.LinkSubgroup{Community: c.community, Group: c.group, Unlink: c.unlink})
		rejection, isRejection := errors.AsType[*account.RejectedError](err)
		if c.want != nil && !errors.Is(err, c.want) || c.code != 0 && (!isRejection || rejection.Code != c.code) {
			t.Errorf("%s: got %v, want %v or the code %d", name, err, c.want, c.code)
		}
	}
	if got := fx.group(community).Subgroups; len(got) != 1 {
		t.Errorf("the community has the groups %q, want only its announcement group", got)
	}
}

func TestLinkFailureSaysWhetherTheOutcomeIsKnown(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	link := account.LinkSubgroup{Community: fx.addCommunity(mine), Group: fx.addOwnGroup()}
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "links", Code: 500, Count: 1})
	if err := s.Do(t.Context(), &link); !errors.Is(err, ownership.ErrUnknownOutcome) {
		t.Errorf("a server error: got %v, want ErrUnknownOutcome", err)
	}
	fx.must(s.Do(t.Context(), &link))
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:g2", Tag: "sub_groups", Code: 503, Count: 1})
	if err := s.Do(t.Context(), &link); !errors.Is(err, account.ErrNoResponse) {
		t.Errorf("a refusal that can't be checked: got %v, want ErrNoResponse", err)
	}
}

func TestGroupIsNotCreatedOutsideItsCommunity(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	friends, group := fx.addFriendsCommunity()
	communities := map[string]error{
		friends: account.ErrNotAdmin, group: account.ErrNotACommunity, fx.addCommunity(friend): account.ErrNotInGroup,
		"1@g.us": account.ErrGroupUnknown,
	}
	before := fx.groupCount()
	for id, want := range communities {
		c := account.CreateGroup{Key: id, Community: id, GroupSettings: account.GroupSettings{Subject: new("Year 1")}}
		if err := s.Do(t.Context(), &c); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", id, err, want)
		}
	}
	if n := fx.groupCount() - before; n != 0 {
		t.Errorf("%d groups were created", n)
	}
}

package emulator

import (
	"errors"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
)

// The product builds its own community queries, so this test checks that whatsmeow's functions work too.
func TestWhatsmeowManagesACommunity(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c, ctx := pair(t, e, ana), t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	members := []types.JID{userJID(beto)}
	create := whatsmeow.ReqCreateGroup{Name: "School", GroupParent: types.GroupParent{IsParent: true}}
	community, err := c.CreateGroup(ctx, create)
	must(err)
	group, err := c.CreateGroup(ctx, whatsmeow.ReqCreateGroup{Name: "Year 1", Participants: members})
	must(err)
	must(c.LinkGroup(ctx, community.JID, group.JID))
	awaitChange(c, func(i *events.GroupInfo) bool {
		return i.JID == community.JID && i.Link != nil && i.Link.Group.JID == group.JID
	})
	must(c.UnlinkGroup(ctx, community.JID, group.JID))
	awaitChange(c, func(i *events.GroupInfo) bool {
		return i.JID == group.JID && i.Unlink != nil && i.Unlink.Group.JID == community.JID
	})

	subgroups, err := c.GetSubGroups(ctx, community.JID)
	if err != nil || len(subgroups) != 1 || !subgroups[0].IsDefaultSubGroup {
		t.Fatalf("got %+v, %v, want only the announcement group", subgroups, err)
	}
	announcements := subgroups[0].JID
	must(c.UnlinkGroup(ctx, community.JID, announcements)) // refused inside the response, which whatsmeow doesn't read
	info, err := c.GetGroupInfo(ctx, announcements)
	if err != nil || info.LinkedParentJID != community.JID || len(info.Participants) != 2 {
		t.Fatalf("got %+v, %v, want the announcement group with both members", info, err)
	}

	create.Participants = members
	_, createErr := c.CreateGroup(ctx, create)
	_, addErr := c.UpdateGroupParticipants(ctx, community.JID, members, whatsmeow.ParticipantChangeAdd)
	for name, err := range map[string]error{
		"creating a community with members":  createErr,
		"adding members to a community":      addErr,
		"letting members send announcements": c.SetGroupAnnounce(ctx, announcements, false),
	} {
		if rejected, ok := errors.AsType[*whatsmeow.IQError](err); !ok || rejected.Code != 400 {
			t.Errorf("%s: got %v, want 400", name, err)
		}
	}
}

package emulator

import (
	"errors"
	"net/http"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// awaitChange waits for a matching group notification.
func awaitChange(c *client, match func(*events.GroupInfo) bool) *events.GroupInfo {
	c.t.Helper()
	return await(c, match)
}

// A member's client is notified of every change, and sees it in the group's metadata.
func TestGroupChangesAreAnnounced(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	ctl := control.Dial("http://" + e.Addr())
	defer ctl.Close()
	c := pair(t, e, ana)
	name, err := ctl.AddGroup(t.Context(), "antes", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	joined := await[*events.JoinedGroup](c, nil)
	if joined.JID.String() != name || joined.Name != "antes" || joined.Type != "new" || len(joined.Participants) != 2 {
		t.Fatalf("%+v", joined)
	}
	change := func(req server.GroupChange) server.GroupInfo {
		t.Helper()
		out, err := ctl.ChangeGroup(t.Context(), name, req)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	got := change(server.GroupChange{
		Subject: new("después"), Description: new("de qué va"), Announce: new(true), Locked: new(true), Approval: new(true),
		Add: []string{caro}, Promote: []string{ana},
	})
	if got.Subject != "después" || got.Description != "de qué va" || !got.Announce || !got.Locked || !got.Approval ||
		got.Owner != beto || len(got.Participants) != 3 || got.Participants[1].Role != "admin" || got.Participants[2].Phone != caro {
		t.Fatalf("%+v", got)
	}
	subject := awaitChange(c, func(i *events.GroupInfo) bool { return i.Name != nil })
	if subject.Name.Name != "después" || subject.JID.String() != name ||
		*subject.Sender != lidJID(beto) || *subject.SenderPN != userJID(beto) {
		t.Fatalf("%+v", subject)
	}
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Topic != nil && i.Topic.Topic == "de qué va" })
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Announce != nil && i.Announce.IsAnnounce })
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Locked != nil && i.Locked.IsLocked })
	awaitChange(c, func(i *events.GroupInfo) bool { return i.MembershipApprovalMode != nil })
	awaitChange(c, func(i *events.GroupInfo) bool { return slices.Equal(i.Join, []types.JID{lidJID(caro)}) })
	awaitChange(c, func(i *events.GroupInfo) bool { return slices.Equal(i.Promote, []types.JID{lidJID(ana)}) })
	info, err := c.GetGroupInfo(t.Context(), joined.JID)
	if err != nil || info.Name != "después" || info.Topic != "de qué va" || !info.IsAnnounce || !info.IsLocked ||
		len(info.Participants) != 3 {
		t.Fatalf("%+v %v", info, err)
	}
	change(server.GroupChange{Description: new(""), Announce: new(false), Demote: []string{ana}, Remove: []string{caro}})
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Topic != nil && i.Topic.TopicDeleted })
	awaitChange(c, func(i *events.GroupInfo) bool { return slices.Equal(i.Demote, []types.JID{lidJID(ana)}) })
	awaitChange(c, func(i *events.GroupInfo) bool { return slices.Equal(i.Leave, []types.JID{lidJID(caro)}) })

	// A removed member is notified and loses access.
	change(server.GroupChange{Remove: []string{ana}})
	awaitChange(c, func(i *events.GroupInfo) bool { return slices.Equal(i.Leave, []types.JID{lidJID(ana)}) })
	if _, err := c.GetGroupInfo(t.Context(), joined.JID); !errors.Is(err, whatsmeow.ErrNotInGroup) {
		t.Fatal(err)
	}
	if _, err := ctl.Group(t.Context(), "1@g.us"); !errors.Is(err, server.ErrNotFound) {
		t.Fatal(err)
	}
	if _, err := ctl.ChangeGroup(t.Context(), name, server.GroupChange{By: caro, Subject: new("x")}); !errors.Is(err, server.ErrConflict) {
		t.Fatal(err)
	}
	testwait.Eventually(t, "all notifications to be acknowledged", func() bool { return e.Devices()[0].Queued == 0 })
	if s := e.Stats(); s.Unknown != 0 {
		t.Fatalf("%+v", s)
	}
}

func TestGroupChangesAreQueuedForOfflineDevice(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	c.disconnect()
	testwait.Eventually(t, "the device to disconnect", func() bool { return !e.Devices()[0].Connected })
	c.clearEvents()
	name, err := e.AddGroup("de noche", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.ChangeGroup(name, server.GroupChange{Subject: new("de día")}); err != nil {
		t.Fatal(err)
	}
	c.connect()
	await(c, func(j *events.JoinedGroup) bool { return j.Name == "de noche" })
	awaitChange(c, func(i *events.GroupInfo) bool { return i.Name != nil && i.Name.Name == "de día" })
	if p := await[*events.OfflineSyncPreview](c, nil); p.Notifications != 2 {
		t.Fatalf("%+v", p)
	}
	testwait.Eventually(t, "all notifications to be acknowledged", func() bool { return e.Devices()[0].Queued == 0 })
}

// Clients can create and change groups, within their permissions.
func TestClientManagesGroup(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	a, b := pair(t, e, ana), pair(t, e, beto)
	ctx := t.Context()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	// The client needs the LIDs, which it learns from this query.
	_, err := a.GetUserInfo(ctx, []types.JID{userJID(beto), userJID(caro)})
	must(err)
	created, err := a.CreateGroup(ctx, whatsmeow.ReqCreateGroup{Name: "nuevo", Participants: []types.JID{lidJID(beto)}})
	must(err)
	g := created.JID
	await(b, func(j *events.JoinedGroup) bool { return j.JID == g && *j.Sender == lidJID(ana) })
	_, err = b.UpdateGroupParticipants(ctx, g, []types.JID{lidJID(ana)}, whatsmeow.ParticipantChangeDemote)
	if !errors.Is(err, whatsmeow.ErrIQForbidden) {
		t.Fatal(err)
	}
	must(b.SetGroupName(ctx, g, "de todos")) // the group isn't locked yet
	awaitChange(a, func(i *events.GroupInfo) bool {
		return i.Name != nil && i.Name.Name == "de todos" && *i.Sender == lidJID(beto)
	})
	must(a.SetGroupLocked(ctx, g, true))
	if err := b.SetGroupName(ctx, g, "mío"); !errors.Is(err, whatsmeow.ErrIQForbidden) {
		t.Fatal(err)
	}
	must(a.SetGroupTopic(ctx, g, "", "", "tema"))
	must(a.SetGroupAnnounce(ctx, g, true))
	awaitChange(b, func(i *events.GroupInfo) bool { return i.Announce != nil && i.Announce.IsAnnounce })
	if _, err := b.SendMessage(ctx, g, textMessage("¿hola?")); !errors.Is(err, whatsmeow.ErrServerReturnedError) {
		t.Fatal(err)
	}
	must(a.SetGroupJoinApprovalMode(ctx, g, true))
	link, err := a.GetGroupInviteLink(ctx, g, false)
	must(err)
	if _, err := b.GetGroupInviteLink(ctx, g, false); !errors.Is(err, whatsmeow.ErrGroupInviteLinkUnauthorized) {
		t.Fatal(err)
	}
	c := pair(t, e, caro)
	_, err = c.JoinGroupWithLink(ctx, link)
	must(err)
	awaitChange(a, func(i *events.GroupInfo) bool {
		return len(i.UnknownChanges) == 1 && i.UnknownChanges[0].Tag == "created_membership_requests"
	})
	waiting, err := a.GetGroupRequestParticipants(ctx, g)
	must(err)
	if len(waiting) != 1 || waiting[0].JID != lidJID(caro) {
		t.Fatalf("%+v", waiting)
	}
	_, err = a.UpdateGroupRequestParticipants(ctx, g, []types.JID{lidJID(caro)}, whatsmeow.ParticipantChangeApprove)
	must(err)
	await(c, func(j *events.JoinedGroup) bool { return j.JID == g && j.Topic == "tema" })
	again, err := a.UpdateGroupParticipants(ctx, g, []types.JID{lidJID(caro)}, whatsmeow.ParticipantChangeAdd)
	must(err)
	if len(again) != 1 || again[0].Error != http.StatusConflict {
		t.Fatalf("%+v", again)
	}
	must(a.LeaveGroup(ctx, g))
	awaitChange(b, func(i *events.GroupInfo) bool { return slices.Equal(i.Promote, []types.JID{lidJID(beto)}) })
	if info, err := e.Group(g.String()); err != nil || len(info.Participants) != 2 || info.Participants[0].Role != "admin" {
		t.Fatalf("%+v %v", info, err)
	}
	if s := e.Stats(); s.Unknown != 0 {
		t.Fatalf("%+v", s)
	}
}

// If the group requires approval, joining by link creates a request for the admins.
func TestJoinRequests(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	c := pair(t, e, ana)
	name, err := e.AddGroup("cerrado", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	change := func(req server.GroupChange) server.GroupInfo {
		t.Helper()
		out, err := e.ChangeGroup(name, req)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	if got := change(server.GroupChange{Approval: new(true), Join: []string{caro}}); !slices.Equal(got.Requests, []string{caro}) {
		t.Fatalf("%+v", got)
	}
	requested := awaitChange(c, func(i *events.GroupInfo) bool {
		return len(i.UnknownChanges) == 1 && i.UnknownChanges[0].Tag == "created_membership_requests"
	})
	if *requested.Sender != lidJID(caro) {
		t.Fatalf("%+v", requested)
	}
	if got := change(server.GroupChange{Reject: []string{caro}}); len(got.Requests) != 0 || len(got.Participants) != 2 {
		t.Fatalf("%+v", got)
	}
	if got := change(server.GroupChange{Approval: new(false), Join: []string{caro}}); len(got.Participants) != 3 {
		t.Fatalf("%+v", got)
	}
	awaitChange(c, func(i *events.GroupInfo) bool {
		return i.JoinReason == "invite" && slices.Equal(i.Join, []types.JID{lidJID(caro)})
	})
	change(server.GroupChange{Leave: []string{caro}})
	awaitChange(c, func(i *events.GroupInfo) bool { return len(i.Leave) == 1 && *i.Sender == lidJID(caro) })
}

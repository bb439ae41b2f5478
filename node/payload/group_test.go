package payload

import (
	"slices"
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
)

var (
	group = types.NewJID("5", types.GroupServer)
	ana   = types.NewJID("520", types.HiddenUserServer)
	eva   = types.NewJID("990", types.HiddenUserServer)
	self  = types.NewJID("510", types.HiddenUserServer)
)

const (
	head     = `"chat":"5@g.us","by":{"phone":"52","lid":"520@lid"},"timestamp":"2026-01-02T12:00:00.000Z"`
	unknown  = `{"phone":null,"lid":"990@lid"}`
	selfJSON = `{"phone":"51","lid":"510@lid"}`
)

// Each change in a group notification becomes an event.
func TestChanged(t *testing.T) {
	joinRequest := &waBinary.Node{Tag: "created_membership_requests", Attrs: waBinary.Attrs{"request_method": "invite_link"},
		Content: []waBinary.Node{{Tag: "requested_user", Attrs: waBinary.Attrs{"jid": eva}}}}
	linkChange := func(linkType types.GroupLinkChangeType) *types.GroupLinkChange {
		return &types.GroupLinkChange{Type: linkType, Group: types.GroupLinkTarget{JID: types.NewJID("6", types.GroupServer)}}
	}
	type event struct{ name, payload string }
	for name, c := range map[string]struct {
		notice events.GroupInfo
		want   []event
	}{
		"member added": {events.GroupInfo{Join: []types.JID{eva}},
			[]event{{account.EventParticipants, `{` + head + `,"action":"add","participants":[` + unknown + `]}`}}},
		"account removed": {events.GroupInfo{Leave: []types.JID{self}}, []event{
			{account.EventParticipants, `{` + head + `,"action":"remove","participants":[` + selfJSON + `]}`},
			{account.EventGroupLeft, `{` + head + `,"reason":"removed"}`}}},
		"a new name": {events.GroupInfo{Name: &types.GroupName{Name: "x"}, Announce: &types.GroupAnnounce{}},
			[]event{{account.EventGroupUpdate, `{` + head + `,"subject":"x","announce":false}`}}},
		"a request": {events.GroupInfo{UnknownChanges: []*waBinary.Node{joinRequest}}, []event{{account.EventGroupJoinRequest,
			`{` + head + `,"action":"created","method":"invite_link","participants":[` + unknown + `]}`}}},
		"a sibling linked": {events.GroupInfo{Link: linkChange(types.GroupLinkChangeTypeSibling)},
			[]event{{account.EventGroupUpdate, `{` + head + `,"linked":{"id":"6@g.us","relation":"sibling"}}`}}},
		"unlinked from its community": {events.GroupInfo{Unlink: linkChange(types.GroupLinkChangeTypeParent)},
			[]event{{account.EventGroupUpdate, `{` + head + `,"unlinked":{"id":"6@g.us","relation":"community"}}`}}},
		"unknown link type": {events.GroupInfo{Link: linkChange("x")}, nil},
		"group deleted": {events.GroupInfo{Delete: &types.GroupDelete{Deleted: true}},
			[]event{{account.EventGroupLeft, `{` + head + `,"reason":"deleted"}`}}},
		"unknown change": {events.GroupInfo{UnknownChanges: []*waBinary.Node{{Tag: "x"}}}, nil},
	} {
		c.notice.JID, c.notice.Sender, c.notice.Timestamp = group, &ana, noon
		got := Changed(&c.notice, testPeople)
		if !slices.EqualFunc(got, c.want, func(g Event, w event) bool { return g.Name == w.name }) {
			t.Errorf("%s: %d events, want %d: %s", name, len(got), len(c.want), got)
			continue
		}
		for i, e := range got {
			checkJSON(t, name, e.Payload, c.want[i].payload)
		}
	}
}

// The event of joining a group lists its members.
func TestJoined(t *testing.T) {
	e := Joined(&events.JoinedGroup{Type: "new", Sender: &ana, GroupInfo: types.GroupInfo{
		JID: group, GroupName: types.GroupName{Name: "x"}, OwnerJID: ana, GroupCreated: noon,
		Participants: []types.GroupParticipant{{JID: ana, IsAdmin: true, IsSuperAdmin: true}, {JID: self}},
	}}, testPeople, noon.AddDate(0, 0, 1))
	checkJSON(t, "joined", e.Payload, `{`+head+`,"reason":"new","subject":"x","description":null,"owner":{"phone":"52","lid":"520@lid"},
		"announce":false,"locked":false,
		"participants":[{"phone":"52","lid":"520@lid","role":"superadmin"},{"phone":"51","lid":"510@lid","role":"member"}]}`)
}

package emulator

import (
	"errors"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
)

const dora = "5491100000004"

// createGroupQuery returns a query that creates a group with one other member.
func createGroupQuery(key, subject, number string) whatsmeow.DangerousInfoQuery {
	return whatsmeow.DangerousInfoQuery{Namespace: "w:g2", Type: "set", To: types.GroupServerJID, Content: []waBinary.Node{{
		Tag: "create", Attrs: waBinary.Attrs{"subject": subject, "key": key},
		Content: []waBinary.Node{{Tag: "participant", Attrs: waBinary.Attrs{"jid": userJID(number)}}},
	}}}
}

// Repeating a create request with the same key returns the existing group. Keys are scoped to the account.
func TestGroupCreationIsIdempotentByKey(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	a, b := pair(t, e, ana), pair(t, e, beto)
	created, err := internals(a).SendIQ(t.Context(), createGroupQuery("K", "uno", beto))
	if err != nil {
		t.Fatal(err)
	}
	id := created.GetChildByTag("group").Attrs["id"]
	if joined := await[*events.JoinedGroup](a, nil); joined.CreateKey != "K" || joined.JID.User != id {
		t.Errorf("%+v", joined)
	}
	again, err := internals(a).SendIQ(t.Context(), createGroupQuery("K", "uno", beto))
	if err != nil {
		t.Fatal(err)
	}
	if jid, _ := again.GetChildByTag("group").Attrs["jid"].(types.JID); jid.User != id {
		t.Errorf("the repeated request created another group: %v", again)
	}
	other, err := internals(b).SendIQ(t.Context(), createGroupQuery("K", "dos", ana))
	if err != nil || other.GetChildByTag("group").Attrs["id"] == id {
		t.Errorf("another account with the same key: got %v, %v, want a new group", other, err)
	}
}

// The response to a membership change has one entry per person, with an error code for each failure.
func TestAddingMembersReportsErrorPerPerson(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro, dora)
	a := pair(t, e, ana)
	for number, policy := range map[string]server.GroupAddPolicy{beto: {Code: 403}, caro: {Code: 408}, dora: {LeftOut: true}} {
		if err := e.SetGroupAddPolicy(number, policy); err != nil {
			t.Fatal(err)
		}
	}
	people := []types.JID{userJID(beto), userJID(caro), userJID(dora), userJID("5491199999999")}
	created, err := a.CreateGroup(t.Context(), whatsmeow.ReqCreateGroup{Name: "sola", Participants: people})
	if err != nil {
		t.Fatal(err)
	}
	check := func(name string, rows []types.GroupParticipant) {
		t.Helper()
		codes := make(map[string]int)
		for _, row := range rows {
			codes[row.PhoneNumber.User] = row.Error
			if invited := row.AddRequest != nil && row.AddRequest.Code != ""; invited != (row.Error == 403) {
				t.Errorf("%s: want an invitation only with error 403, got %+v", name, row)
			}
		}
		if len(rows) != 3 || codes[beto] != 403 || codes[caro] != 408 || codes["5491199999999"] != 404 {
			t.Errorf("%s: %+v", name, rows)
		}
	}
	check("created", slices.DeleteFunc(created.Participants, func(p types.GroupParticipant) bool { return p.PhoneNumber.User == ana }))
	rows, err := a.UpdateGroupParticipants(t.Context(), created.JID, people, whatsmeow.ParticipantChangeAdd)
	if err != nil {
		t.Fatal(err)
	}
	check("added", rows)
	if got, err := e.Group(created.JID.String()); err != nil || len(got.Participants) != 1 {
		t.Errorf("%+v, %v", got, err)
	}
	if rows[0].JID.Server != types.HiddenUserServer {
		t.Errorf("a participant requested by phone number is returned as %s, want a LID", rows[0].JID)
	}
}

// Only the invited person can use an invitation, and only once.
func TestGroupInvitation(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	a, c := pair(t, e, ana), pair(t, e, caro)
	if err := e.SetGroupAddPolicy(beto, server.GroupAddPolicy{Code: 403}); err != nil {
		t.Fatal(err)
	}
	created, err := a.CreateGroup(t.Context(), whatsmeow.ReqCreateGroup{Name: "con invitación", Participants: []types.JID{userJID(beto)}})
	if err != nil {
		t.Fatal(err)
	}
	row := created.Participants[slices.IndexFunc(created.Participants, func(p types.GroupParticipant) bool { return p.AddRequest != nil })]
	group, code, until := created.JID.String(), row.AddRequest.Code, row.AddRequest.Expiration.Unix()
	if err := c.JoinGroupWithInvite(t.Context(), created.JID, lidJID(ana), code, until); !errors.Is(err, whatsmeow.ErrIQNotAcceptable) {
		t.Errorf("accepting as another person: got %v, want 406", err)
	}
	_, err = c.JoinGroupWithLink(t.Context(), code)
	if rejected, ok := errors.AsType[*whatsmeow.IQError](err); !ok || rejected.Code != 400 {
		t.Errorf("using the code as an invite link: got %v, want 400", err)
	}
	sent, err := a.SendMessage(t.Context(), userJID(beto), &waE2E.Message{GroupInviteMessage: &waE2E.GroupInviteMessage{
		GroupJID: &group, GroupName: &created.Name, InviteCode: &code, InviteExpiration: &until,
	}})
	if err != nil {
		t.Fatal(err)
	}
	if m := inboxOf(t, e, beto, 1)[0]; m.Type != "groupInvite" || m.Invitation == nil || m.Invitation.Subject != "con invitación" {
		t.Fatalf("%+v", m)
	}
	if err := e.Accept(beto, sent.ID); err != nil {
		t.Fatal(err)
	}
	awaitChange(a, func(i *events.GroupInfo) bool { return slices.Equal(i.Join, []types.JID{lidJID(beto)}) })
	if err := e.Accept(beto, sent.ID); !errors.Is(err, server.ErrConflict) {
		t.Errorf("accepting twice: got %v, want ErrConflict", err)
	}
}

// A description change must name the ID of the current description. A description without an ID can no longer be
// changed.
func TestDescriptionChangeNeedsCurrentID(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	a := pair(t, e, ana)
	name, err := e.AddGroup("los dos", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	g, _ := types.ParseJID(name)
	if err := a.SetGroupTopic(t.Context(), g, "", "ID1", "uno"); err != nil {
		t.Fatal(err)
	}
	if _, err := e.ChangeGroup(name, server.GroupChange{Description: new("del teléfono")}); err != nil {
		t.Fatal(err)
	}
	conflict := func(name string, err error) {
		t.Helper()
		var iqErr *whatsmeow.IQError
		if !errors.As(err, &iqErr) || iqErr.Code != 409 {
			t.Errorf("%s: %v", name, err)
		}
	}
	conflict("stale previous ID", a.SetGroupTopic(t.Context(), g, "ID1", "ID2", "dos"))
	for _, text := range []string{"dos", "", "tres", ""} {
		if err := a.SetGroupTopic(t.Context(), g, "", "", text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
	if err := a.SetGroupDescription(t.Context(), g, "sin id"); err != nil {
		t.Fatal(err)
	}
	conflict("after a description without an ID", a.SetGroupTopic(t.Context(), g, "", "", "cuatro"))
}

// A full group rejects new members, repeated join requests count once, and a revoked link is gone.
func TestGroupInviteLinks(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	c := pair(t, e, caro)
	name, err := e.AddGroup("por enlace", []string{ana, beto})
	if err != nil {
		t.Fatal(err)
	}
	change := func(what server.GroupChange) server.GroupInfo {
		t.Helper()
		got, err := e.ChangeGroup(name, what)
		if err != nil {
			t.Fatal(err)
		}
		return got
	}
	old := change(server.GroupChange{Limit: 2}).Invite
	var iqErr *whatsmeow.IQError
	if _, err := c.JoinGroupWithLink(t.Context(), old); !errors.As(err, &iqErr) || iqErr.Code != 419 {
		t.Errorf("joining a full group: got %v, want 419", err)
	}
	change(server.GroupChange{Limit: 3, Approval: new(true)})
	for range 2 {
		if _, err := c.JoinGroupWithLink(t.Context(), old); err != nil {
			t.Error(err)
		}
	}
	if got := change(server.GroupChange{Approve: []string{caro}}); len(got.Participants) != 3 {
		t.Errorf("%+v", got)
	}
	a := pair(t, e, ana)
	g, _ := types.ParseJID(name)
	if _, err := a.GetGroupInviteLink(t.Context(), g, true); err != nil {
		t.Fatal(err)
	}
	if _, err := c.GetGroupInfoFromLink(t.Context(), old); !errors.Is(err, whatsmeow.ErrInviteLinkRevoked) {
		t.Errorf("using a revoked link: got %v, want ErrInviteLinkRevoked", err)
	}
}

// WhatsApp can announce several changes in one notification, and includes a backoff when it rate-limits group creation.
func TestBatchedGroupChangesAndRateLimit(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto, caro)
	a := pair(t, e, ana)
	name, err := e.AddGroup("los dos", []string{beto, ana})
	if err != nil {
		t.Fatal(err)
	}
	change := server.GroupChange{Subject: new("nuevo"), Add: []string{caro}, Promote: []string{ana}, Together: true}
	if _, err := e.ChangeGroup(name, change); err != nil {
		t.Fatal(err)
	}
	all := awaitChange(a, func(i *events.GroupInfo) bool { return i.Name != nil })
	if len(all.Join) != 1 || len(all.Promote) != 1 {
		t.Errorf("%+v", all)
	}
	if err := e.SetFault(fault.Fault{Kind: fault.IQ, Number: ana, XMLNS: "w:g2", Tag: "create", Code: 429, Backoff: 7}); err != nil {
		t.Fatal(err)
	}
	_, err = a.CreateGroup(t.Context(), whatsmeow.ReqCreateGroup{Name: "otro"})
	var iqErr *whatsmeow.IQError
	if !errors.As(err, &iqErr) {
		t.Fatal(err)
	}
	if limit, ok := iqErr.ErrorNode.GetOptionalChildByTag("rate_limit"); !ok || limit.AttrGetter().Int("backoff") != 7 {
		t.Errorf("%v", iqErr.ErrorNode)
	}
}

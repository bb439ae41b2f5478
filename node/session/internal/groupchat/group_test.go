package groupchat

import (
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
)

type (
	node  = waBinary.Node
	attrs = waBinary.Attrs
)

func pn(user string) types.JID  { return types.NewJID(user, types.DefaultUserServer) }
func lid(user string) types.JID { return types.NewJID(user, types.HiddenUserServer) }

// self is an account that knows the number of one person, Ana.
var self = payload.People{Own: pn("5491"), OwnLID: lid("91"), Other: func(jid types.JID) types.JID {
	return map[types.JID]types.JID{lid("92"): pn("5492"), pn("5492"): lid("92")}[jid]
}}

func TestReadParsesAllFields(t *testing.T) {
	g := Read(&node{Tag: "group", Attrs: attrs{"id": "12", "subject": "Orders", "creation": "1700000000", "size": "7",
		"creator": lid("92"), "creator_pn": pn("5492")}, Content: []node{
		{Tag: "participant", Attrs: attrs{"jid": lid("92"), "phone_number": pn("5492"), "type": "superadmin"}},
		{Tag: "participant", Attrs: attrs{"jid": lid("91"), "phone_number": pn("5491")}},
		{Tag: "participant", Attrs: attrs{"jid": lid("94"), "error": "403"}},
		{Tag: "description", Attrs: attrs{"id": "D"}, Content: []node{{Tag: "body", Content: []byte("of today")}}},
		{Tag: "announcement"}, {Tag: "locked"}, {Tag: "suspended"}, {Tag: "something_new"},
		{Tag: "membership_approval_mode", Content: []node{{Tag: "group_join", Attrs: attrs{"state": "on"}}}},
		{Tag: "member_add_mode", Content: []byte("all_member_add")},
		{Tag: "ephemeral", Attrs: attrs{"expiration": "86400"}},
		{Tag: "linked_parent", Attrs: attrs{"jid": types.NewJID("11", types.GroupServer)}},
	}})
	got := g.For(self)
	ana := address.Person{Phone: "5492", LID: "92@lid"}
	if len(got.Members) != 2 || got.Members[0] != (account.Member{Person: ana, Role: account.RoleCreator}) {
		t.Errorf("members: %+v", got.Members)
	}
	if at := got.CreatedAt.Unix(); at != 1700000000 {
		t.Errorf("created at %d", at)
	}
	type summary struct {
		id, subject, description, community string
		owner                               address.Person
		role                                account.Role
		size, timer                         int
		flags                               [5]bool
	}
	want := summary{"12@g.us", "Orders", "of today", "11@g.us", ana, account.RoleMember, 7, 86400, [5]bool{true, true, true, true, true}}
	if read := (summary{got.ID, got.Subject, got.Description, got.Community, got.Owner, got.Role, got.Size, got.Disappearing,
		[5]bool{got.Announce, got.Locked, got.Suspended, got.JoinApproval, got.MembersAdd}}); read != want {
		t.Errorf("got  %+v\nwant %+v", read, want)
	}
	plain := Read(&node{Tag: "group", Attrs: attrs{"id": "11"}, Content: []node{{Tag: "parent"}, {Tag: "description"},
		{Tag: "membership_approval_mode", Content: []node{{Tag: "group_join", Attrs: attrs{"state": "off"}}}},
		{Tag: "member_add_mode", Content: []byte("admin_add")}}})
	if g := plain.For(self); g.Community != "11@g.us" || g.JoinApproval || g.MembersAdd || g.Owner != (address.Person{}) || g.Role != "" {
		t.Errorf("a community: %+v", g)
	}
}

// People are found by either address: in a group that hides phone numbers, in one that is addressed by them, and if the
// roster has only one address of a person whose other one is known.
func TestMembersAreMatchedByEitherAddress(t *testing.T) {
	ana, eva := address.Person{Phone: "5492", LID: "92@lid"}, address.Person{LID: "93@lid"}
	me := address.Person{Phone: "5491", LID: "91@lid"}
	for name, c := range map[string]struct {
		rows []attrs
		want []address.Person
	}{
		"numbers hidden": {[]attrs{{"jid": lid("92"), "display_name": "+54∙∙92"}, {"jid": lid("91"), "type": "admin"},
			{"jid": lid("93"), "display_name": "+54∙∙93"}}, []address.Person{ana, me, eva}},
		"by phone":      {[]attrs{{"jid": pn("5492"), "lid": lid("92")}, {"jid": pn("5491"), "type": "admin"}}, []address.Person{ana, me}},
		"by phone only": {[]attrs{{"jid": pn("5492")}, {"jid": pn("5491"), "type": "admin"}}, []address.Person{ana, me}},
	} {
		rows := []node{}
		for _, a := range c.rows {
			rows = append(rows, node{Tag: "participant", Attrs: a})
		}
		g := Read(&node{Tag: "group", Attrs: attrs{"id": "12"}, Content: rows})
		got := g.For(self)
		if got.Role != account.RoleAdmin {
			t.Errorf("%s: own role %q", name, got.Role)
		}
		for i, want := range c.want {
			if got.Members[i].Person != want {
				t.Errorf("%s: %+v, want %+v", name, got.Members[i], want)
			}
		}
	}
}

// Each person with only one address is listed once.
func TestMissingAddresses(t *testing.T) {
	roster := &node{Tag: "group", Attrs: attrs{"id": "12", "creator": lid("93")}, Content: []node{
		{Tag: "participant", Attrs: attrs{"jid": lid("92"), "phone_number": pn("5492")}},
		{Tag: "participant", Attrs: attrs{"jid": lid("93"), "type": "superadmin"}}, {Tag: "participant", Attrs: attrs{"jid": pn("5494")}},
	}}
	lids, pns := MissingAddresses([]Group{Read(roster), Read(roster)})
	if len(lids) != 1 || lids[0] != lid("93") || len(pns) != 1 || pns[0] != pn("5494") {
		t.Errorf("%v %v", lids, pns)
	}
}

package groupchat

import (
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/address"
)

func row(attrs waBinary.Attrs) waBinary.Node { return waBinary.Node{Tag: "participant", Attrs: attrs} }

// Results are in the order of the request, whatever the order of the rows and their addresses. A number that only this
// node knows isn't shown to the caller, even though the query includes it and the response echoes it.
func TestResultsFindPeopleByEitherAddress(t *testing.T) {
	people := []Candidate{
		{JID: pn("1"), Other: lid("11")}, {JID: pn("2")}, {JID: lid("13"), Other: pn("3")}, {JID: lid("14"), Other: pn("4")},
		{JID: pn("5"), Other: lid("15")}, {JID: pn("6"), Skipped: NotOnWhatsApp},
	}
	rows := []waBinary.Node{
		row(waBinary.Attrs{"jid": lid("14"), "phone_number": pn("4")}), row(waBinary.Attrs{"jid": pn("3"), "error": "404"}),
		row(waBinary.Attrs{"jid": lid("12"), "phone_number": pn("2"), "error": "406"}), row(waBinary.Attrs{"jid": lid("11")}),
	}
	var shown []types.JID
	results := Results("remove", people, rows, func(jid, other types.JID) address.Person {
		shown = append(shown, other)
		return address.Person{Phone: jid.User}
	})
	for i, want := range []struct {
		reason string
		code   int
		other  types.JID
	}{
		{"", 0, types.EmptyJID}, {"OWNER", 406, lid("12")}, {"NOT_MEMBER", 404, types.EmptyJID}, {"", 0, types.EmptyJID},
		{"UNKNOWN", 0, types.EmptyJID}, {"NOT_ON_WHATSAPP", 0, types.EmptyJID},
	} {
		if r := results[i]; r.Phone != people[i].JID.User || r.Reason != want.reason || r.Code != want.code || shown[i] != want.other {
			t.Errorf("%s: %+v, shown with %s, want %+v", people[i].JID, r, shown[i], want)
		}
	}
}

func TestReasonDependsOnAction(t *testing.T) {
	for _, c := range []struct{ action, code, want string }{
		{"add", "401", "PRIVACY"}, {"add", "402", "BANNED"}, {"add", "404", "NOT_ON_WHATSAPP"}, {"add", "419", "FULL"}, {"add", "451", "PRIVACY"},
		{"add", "500", "UNKNOWN"}, {"promote", "404", "NOT_MEMBER"}, {"approve", "404", "UNKNOWN"}, {"approve", "409", "ALREADY_MEMBER"},
	} {
		resp := row(waBinary.Attrs{"jid": pn("1"), "error": c.code})
		anonymous := func(types.JID, types.JID) address.Person { return address.Person{} }
		results := Results(c.action, []Candidate{{JID: pn("1")}}, []waBinary.Node{resp}, anonymous)
		if got := results[0].Reason; got != c.want {
			t.Errorf("%s, %s: got %s, want %s", c.action, c.code, got, c.want)
		}
	}
}

// A person who is named twice appears once, under the address that the group uses.
func TestAQueryNamesEachPersonOnce(t *testing.T) {
	people := []Candidate{{JID: pn("1"), Other: lid("11")}, {JID: lid("11"), Other: pn("1")}, {JID: pn("2"), Skipped: NotOnWhatsApp}}
	for byNumber, want := range map[bool]types.JID{false: lid("11"), true: pn("1")} {
		query := MembersQuery("remove", people, byNumber)
		if got := query.GetChildren(); len(got) != 1 || got[0].Attrs["jid"] != want || len(got[0].Attrs) != 1 {
			t.Errorf("by number %v: %v, want %s", byNumber, got, want)
		}
	}
}

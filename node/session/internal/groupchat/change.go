package groupchat

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// MembersQuery has a group add, remove, promote or demote people, as WhatsApp calls it, too. byNumber says whether the group knows its
// members by their phone numbers. Rows reads the answer.
func MembersQuery(action string, people []Person, byNumber bool) waBinary.Node {
	return waBinary.Node{Tag: action, Content: participants(people, byNumber, action == "add")}
}

// DecisionQuery lets people into a group who ask to join it (approve), or turns them away (reject). Rows reads the answer.
func DecisionQuery(action string, people []Person, byNumber bool) waBinary.Node {
	return waBinary.Node{Tag: "membership_requests_action", Content: []waBinary.Node{
		{Tag: action, Content: participants(people, byNumber, false)},
	}}
}

// Rows returns what the answer to such a query says of people, for Results.
func Rows(answer *waBinary.Node, action string) []waBinary.Node {
	if decisions, ok := answer.GetOptionalChildByTag("membership_requests_action"); ok {
		answer = &decisions
	}
	rows, ok := answer.GetOptionalChildByTag(action)
	if !ok {
		return nil
	}
	return rows.GetChildren()
}

// Change is a query that changes one thing that is set for a group.
type Change struct {
	Field string // as callers name it
	Query waBinary.Node
}

// Changes returns the queries that set what is wanted. previous is the ID of the present description ("": there is none), and id the next.
// WhatsApp refuses a description whose author has not read the one before.
func Changes(want account.GroupSettings, previous, id string) (list []Change) {
	if want.Description != nil && *want.Description+previous != "" { // else there is none to delete
		n := waBinary.Node{Tag: "description", Attrs: waBinary.Attrs{"id": id}, Content: body(*want.Description)}
		if previous != "" {
			n.Attrs["prev"] = previous
		}
		if *want.Description == "" { // an empty body would get no answer
			n.Attrs["delete"], n.Content = "true", nil
		}
		list = append(list, Change{"description", n})
	}
	if want.Subject != nil {
		list = append(list, Change{"subject", waBinary.Node{Tag: "subject", Content: []byte(*want.Subject)}})
	}
	for _, flag := range []struct {
		field   string
		want    *bool
		on, off waBinary.Node
	}{
		{"announce", want.Announce, waBinary.Node{Tag: "announcement"}, waBinary.Node{Tag: "not_announcement"}},
		{"locked", want.Locked, waBinary.Node{Tag: "locked"}, waBinary.Node{Tag: "unlocked"}},
		{"join_approval", want.JoinApproval, approval(true), approval(false)},
		{"members_can_add", want.MembersAdd, addMode(true), addMode(false)},
	} {
		if flag.want != nil && *flag.want {
			list = append(list, Change{flag.field, flag.on})
		} else if flag.want != nil {
			list = append(list, Change{flag.field, flag.off})
		}
	}
	if want.Disappearing != nil {
		list = append(list, Change{"disappearing_seconds", timer(*want.Disappearing)})
	}
	return list
}

// DescriptionID returns the ID of the description in a <group> node, "" if it has none.
func DescriptionID(group *waBinary.Node) string {
	description, ok := group.GetOptionalChildByTag("description")
	if !ok {
		return ""
	}
	return description.AttrGetter().OptionalString("id")
}

func body(text string) []waBinary.Node { return []waBinary.Node{{Tag: "body", Content: []byte(text)}} }

func approval(on bool) waBinary.Node {
	state := "off"
	if on {
		state = "on"
	}
	return waBinary.Node{Tag: "membership_approval_mode", Content: []waBinary.Node{
		{Tag: "group_join", Attrs: waBinary.Attrs{"state": state}},
	}}
}

func addMode(everybody bool) waBinary.Node {
	mode := types.GroupMemberAddModeAdmin
	if everybody {
		mode = types.GroupMemberAddModeAllMember
	}
	return waBinary.Node{Tag: "member_add_mode", Content: []byte(mode)}
}

func timer(seconds int) waBinary.Node {
	if seconds == 0 {
		return waBinary.Node{Tag: "not_ephemeral"}
	}
	return waBinary.Node{Tag: "ephemeral", Attrs: waBinary.Attrs{"expiration": seconds}}
}

// ReadJoined reads the answer to an InviteQuery that joins the group: its JID, and whether an admin has to let the account in.
func ReadJoined(answer *waBinary.Node) (group types.JID, waits bool, err error) {
	if request, waits := answer.GetOptionalChildByTag("membership_approval_request"); waits {
		return jidOf(&request), true, nil
	}
	row, err := Row(answer)
	if err != nil {
		return group, false, err
	}
	return jidOf(row), false, nil
}

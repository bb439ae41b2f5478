package groupchat

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// MembersQuery returns the query that adds, removes, promotes or demotes people; action is WhatsApp's name for the
// change. byNumber reports whether the group addresses its members by phone number. Rows parses the response.
func MembersQuery(action string, people []Candidate, byNumber bool) waBinary.Node {
	return waBinary.Node{Tag: action, Content: participants(people, byNumber, action == "add")}
}

// DecisionQuery returns the query that decides requests to join a group; action is "approve" or "reject". Rows parses
// the response.
func DecisionQuery(action string, people []Candidate, byNumber bool) waBinary.Node {
	return waBinary.Node{Tag: "membership_requests_action", Content: []waBinary.Node{
		{Tag: action, Content: participants(people, byNumber, false)},
	}}
}

// Rows returns the participant nodes of the response to MembersQuery or DecisionQuery, for Results.
func Rows(resp *waBinary.Node, action string) []waBinary.Node {
	if decisions, ok := resp.GetOptionalChildByTag("membership_requests_action"); ok {
		resp = &decisions
	}
	rows, ok := resp.GetOptionalChildByTag(action)
	if !ok {
		return nil
	}
	return rows.GetChildren()
}

// Change is a query that changes one setting of a group.
type Change struct {
	Field string // the setting's name in the API
	Query waBinary.Node
}

// Changes returns the queries that apply the wanted settings. previous is the ID of the current description, or "", and
// id is the ID for the new one. WhatsApp rejects a description that doesn't name its predecessor.
func Changes(want account.GroupSettings, previous, id string) (list []Change) {
	if want.Description != nil && *want.Description+previous != "" { // skip deleting a description that doesn't exist
		n := waBinary.Node{Tag: "description", Attrs: waBinary.Attrs{"id": id}, Content: body(*want.Description)}
		if previous != "" {
			n.Attrs["prev"] = previous
		}
		if *want.Description == "" { // WhatsApp doesn't respond to an empty body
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

// DescriptionID returns the ID of the description in a <group> node, or "" if it has none.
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

// ReadJoined parses the response to an InviteQuery that joins a group. pending reports whether an admin must approve
// the request.
func ReadJoined(resp *waBinary.Node) (group types.JID, pending bool, err error) {
	if request, pending := resp.GetOptionalChildByTag("membership_approval_request"); pending {
		return jidOf(&request), true, nil
	}
	row, err := Row(resp)
	if err != nil {
		return group, false, err
	}
	return jidOf(row), false, nil
}

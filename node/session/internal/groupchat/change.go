package groupchat

import (
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"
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

// DescriptionQuery returns the query that sets a description, or deletes it if text is empty. previous is the ID of the current
// description, or "", and id is the ID for the new one. WhatsApp rejects a description that doesn't name its predecessor.
func DescriptionQuery(text, previous, id string) waBinary.Node {
	n := waBinary.Node{Tag: "description", Attrs: waBinary.Attrs{"id": id}}
	if previous != "" {
		n.Attrs["prev"] = previous
	}

	if text == "" { // WhatsApp doesn't respond to an empty body
		n.Attrs["delete"] = "true"
	} else {
		n.Content = body(text)
	}
	return n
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

// AddMode returns WhatsApp's name for who may add members.
func AddMode(everybody bool) types.GroupMemberAddMode {
	if everybody {
		return types.GroupMemberAddModeAllMember
	}
	return types.GroupMemberAddModeAdmin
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

package groupchat

import (
	"fmt"
	"strings"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// ListQuery returns the query for all groups of the account, without their members. ReadMany parses the response.
func ListQuery() waBinary.Node {
	return waBinary.Node{Tag: "participating", Content: []waBinary.Node{{Tag: "description"}}}
}

// ManyQuery returns the query for the groups with these JIDs, including their members. ReadMany parses the response.
func ManyQuery(groups []string) waBinary.Node {
	named := make([]waBinary.Node, len(groups))
	for i, id := range groups {
		user, _, _ := strings.Cut(id, "@")
		named[i] = waBinary.Node{Tag: "group", Attrs: waBinary.Attrs{"jid": types.NewJID(user, types.GroupServer)}}
	}
	return waBinary.Node{Tag: "query", Content: named}
}

// Query returns the query for one group, which must be addressed to that group. Row parses the response.
func Query() waBinary.Node {
	return waBinary.Node{Tag: "query", Attrs: waBinary.Attrs{"request": "interactive"}}
}

// InviteQuery returns the query for the group of an invite code, whose response Row parses.
func InviteQuery(code string) waBinary.Node {
	return waBinary.Node{Tag: "invite", Attrs: waBinary.Attrs{"code": code}}
}

// RequestsQuery returns the query for the pending requests to join a group. ReadRequests parses the response.
func RequestsQuery() waBinary.Node { return waBinary.Node{Tag: "membership_approval_requests"} }

// ReadMany parses a response with several groups.
func ReadMany(resp *waBinary.Node) ([]Group, error) {
	rows, ok := resp.GetOptionalChildByTag("groups")
	if !ok {
		return nil, missingNodeError("groups")
	}
	var groups []Group
	for _, row := range rows.GetChildren() {
		if row.Tag == "group" {
			groups = append(groups, Read(&row))
		}
	}
	return groups, nil
}

// Row returns the <group> node of a response with one group.
func Row(resp *waBinary.Node) (*waBinary.Node, error) {
	row, ok := resp.GetOptionalChildByTag("group")
	if !ok {
		return nil, missingNodeError("group")
	}
	return &row, nil
}

// ReadRequests returns the pending requests to join a group.
func ReadRequests(resp *waBinary.Node, people payload.People) ([]account.JoinRequest, error) {
	rows, ok := resp.GetOptionalChildByTag("membership_approval_requests")
	if !ok {
		return nil, missingNodeError("membership_approval_requests")
	}
	requests := []account.JoinRequest{}
	for _, row := range rows.GetChildren() {
		attrs := row.AttrGetter()
		requests = append(requests, account.JoinRequest{
			Person: people.Identify(attrs.OptionalJIDOrEmpty("jid"), attrs.OptionalJIDOrEmpty("phone_number")),
			At:     attrs.OptionalUnixTime("request_time"),
		})
	}
	return requests, nil
}

func missingNodeError(tag string) error {
	return fmt.Errorf("WhatsApp's group response has no %s", tag)
}

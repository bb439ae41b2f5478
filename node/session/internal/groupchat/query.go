package groupchat

import (
	"fmt"
	"strings"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// ListQuery asks WhatsApp for all groups of the account, without their members. ReadMany reads the answer.
func ListQuery() waBinary.Node {
	return waBinary.Node{Tag: "participating", Content: []waBinary.Node{{Tag: "description"}}}
}

// ManyQuery asks WhatsApp for groups, which are named by their JIDs, with their members. ReadMany reads the answer.
func ManyQuery(groups []string) waBinary.Node {
	named := make([]waBinary.Node, len(groups))
	for i, id := range groups {
		user, _, _ := strings.Cut(id, "@")
		named[i] = waBinary.Node{Tag: "group", Attrs: waBinary.Attrs{"jid": types.NewJID(user, types.GroupServer)}}
	}
	return waBinary.Node{Tag: "query", Content: named}
}

// Query asks a group about itself. Row returns the answer.
func Query() waBinary.Node {
	return waBinary.Node{Tag: "query", Attrs: waBinary.Attrs{"request": "interactive"}}
}

// InviteQuery asks for the group behind a link's code, which Row returns, and without a code for that of a group's own link, which
// ReadInvite returns.
func InviteQuery(code string) waBinary.Node {
	n := waBinary.Node{Tag: "invite"}
	if code != "" {
		n.Attrs = waBinary.Attrs{"code": code}
	}
	return n
}

// RequestsQuery asks a group who wants to join it. ReadRequests reads the answer.
func RequestsQuery() waBinary.Node { return waBinary.Node{Tag: "membership_approval_requests"} }

// ReadMany reads an answer with several groups.
func ReadMany(answer *waBinary.Node) ([]Group, error) {
	rows, ok := answer.GetOptionalChildByTag("groups")
	if !ok {
		return nil, lacks("groups")
	}
	var groups []Group
	for _, row := range rows.GetChildren() {
		if row.Tag == "group" {
			groups = append(groups, Read(&row))
		}
	}
	return groups, nil
}

// Row returns the <group> node of an answer with one group.
func Row(answer *waBinary.Node) (*waBinary.Node, error) {
	row, ok := answer.GetOptionalChildByTag("group")
	if !ok {
		return nil, lacks("group")
	}
	return &row, nil
}

// ReadInvite returns the code of a group's link.
func ReadInvite(answer *waBinary.Node) (string, error) {
	invite, ok := answer.GetOptionalChildByTag("invite")
	if !ok {
		return "", lacks("invite")
	}
	return invite.AttrGetter().OptionalString("code"), nil
}

// ReadRequests returns who wants to join a group.
func ReadRequests(answer *waBinary.Node, people payload.People) ([]account.JoinRequest, error) {
	rows, ok := answer.GetOptionalChildByTag("membership_approval_requests")
	if !ok {
		return nil, lacks("membership_approval_requests")
	}
	requests := []account.JoinRequest{}
	for _, row := range rows.GetChildren() {
		attrs := row.AttrGetter()
		requests = append(requests, account.JoinRequest{
			Someone: people.Someone(attrs.OptionalJIDOrEmpty("jid"), attrs.OptionalJIDOrEmpty("phone_number")),
			At:      attrs.OptionalUnixTime("request_time"),
		})
	}
	return requests, nil
}

func lacks(what string) error { return fmt.Errorf("WhatsApp's answer about groups has no %s", what) }

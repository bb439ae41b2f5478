package server

import (
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// Errors for group queries.
var (
	errNotAuthorized = &iqError{code: 401, text: "not-authorized"}
	errNotAcceptable = &iqError{code: 406, text: "not-acceptable"}
)

// handleGroup handles a query in the w:g2 namespace.
func (s *Server) handleGroup(d *device, n *node, set bool) ([]node, *iqError) {
	children := n.GetChildren()
	if len(children) == 0 {
		return nil, errUnknownIQ
	}
	req := &children[0]
	s.mu.Lock()
	defer s.mu.Unlock()
	if to := stanza.JID(n, "to"); to.User != "" {
		g := s.groups[to.User]
		switch {
		case g == nil:
			return nil, errNoItem
		case !g.has(d.account):
			return nil, errForbidden
		case set:
			return s.changeGroupLocked(g, d.account, req)
		}
		return g.handleGet(d.account, req)
	}
	switch {
	case !set && req.Tag == "participating":
		return s.listGroupsLocked(d, req), nil
	case !set && req.Tag == "query":
		return s.describeGroupsLocked(d, req)
	case set && req.Tag == "create":
		return s.createGroupLocked(d.account, req)
	case set && req.Tag == "leave":
		return s.leaveGroupsLocked(d.account, req)
	}
	return nil, errUnknownIQ
}

// handleGet handles a member's read-only query about the group.
func (g *group) handleGet(by *account, req *node) ([]node, *iqError) {
	switch req.Tag {
	case "query":
		return []node{g.node()}, nil
	case "sub_groups":
		return g.listSubgroups()
	case "invite":
		if !g.admin(by) {
			return nil, errNotAuthorized
		}
		return []node{g.inviteNode()}, nil
	case "membership_approval_requests":
		if !g.admin(by) {
			return nil, errForbidden
		}
		waiting := []node{}
		for _, r := range g.requests {
			waiting = append(waiting, node{Tag: "membership_approval_request", Attrs: attrs{
				"jid": r.LID, "phone_number": r.PN, "request_time": r.at.Unix(), "request_method": "invite_link",
			}})
		}
		return []node{{Tag: req.Tag, Content: waiting}}, nil
	}
	return nil, errUnknownIQ
}

// leaveGroupsLocked removes an account from the groups that a request lists.
func (s *Server) leaveGroupsLocked(by *account, req *node) ([]node, *iqError) {
	left := []node{}
	for _, child := range req.GetChildrenByTag("group") {
		j := stanza.JID(&child, "id")
		a := attrs{"id": j}
		if g := s.groups[j.User]; j.Server == types.GroupServer && g != nil && g.has(by) {
			s.leaveLocked(g, by)
		} else {
			a["error"] = nackNotFound
		}
		left = append(left, node{Tag: "group", Attrs: a})
	}
	return []node{{Tag: "leave", Content: left}}, nil
}

package server

import (
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// The response to a membership change has one entry per person, even if the change fails for all of them.

// GroupAddPolicy determines how attempts to add a person to groups fail.
type GroupAddPolicy struct {
	// Code is WhatsApp's error code for the person, such as 401 (has blocked the requester), 402 (banned), 403
	// (invitation only), 408 (left recently) or 451. Zero allows anyone to add the person.
	Code int `json:"code,omitempty"`
	// LeftOut omits the person from all membership changes and their responses.
	LeftOut bool `json:"left_out,omitempty"`
}

// SetGroupAddPolicy sets the policy for a phone's owner. It returns ErrNotFound for an unknown phone.
func (s *Server) SetGroupAddPolicy(number string, r GroupAddPolicy) error {
	if r.Code != 0 && (r.Code < 400 || r.Code > 599) {
		return fmt.Errorf("%w: code %d: want 400 to 599", ErrBadInput, r.Code)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err == nil {
		a.groupPolicy = r
	}
	return err
}

// memberResult is the result of a membership change for one person. The zero value means success.
type memberResult struct {
	code    int
	content []node // content of the person's entry
	leftOut bool   // omit the person from the response
}

func (v memberResult) ok() bool { return v.code == 0 && !v.leftOut }

// resultNode returns the response entry for a requested person. It uses the group's address form, whichever form the
// client used.
func (g *group) resultNode(requested *node, a *account, v memberResult) node {
	row := node{Tag: "participant", Attrs: attrs{"jid": stanza.JID(requested, "jid")}}
	if a != nil {
		row.Attrs = g.row(&member{account: a})
	}
	if v.code != 0 {
		row = stanza.With(row, attrs{"error": v.code})
		row.Content = v.content
	}
	return row
}

// checkMemberChangeLocked decides whether an account can be added, removed, promoted or demoted. a is nil for an
// unregistered number.
func (s *Server) checkMemberChangeLocked(g *group, by *account, change string, a *account) memberResult {
	switch m := g.member(a); {
	case a == nil:
		return memberResult{code: nackNotFound}
	case a.groupPolicy.LeftOut:
		return memberResult{leftOut: true}
	case change != "add" && m == nil:
		return memberResult{code: 404}
	case change != "add" && m.role == roleCreator && a != by:
		return memberResult{code: 406} // no one else can remove or demote the creator
	case change != "add":
		return memberResult{}
	case m != nil:
		return memberResult{code: 409}
	case a.groupPolicy.Code == 403, !a.allows(privacyGroupAdd, by):
		return memberResult{code: 403, content: []node{g.invitePerson(by, a)}}
	case a.groupPolicy.Code != 0:
		return memberResult{code: a.groupPolicy.Code}
	case g.full():
		return memberResult{code: errFull.code}
	case g.approval && !g.admin(by):
		request := node{Tag: "membership_approval_request"}
		if !s.addJoinRequestLocked(g, by, a, "non_admin_add") {
			request.Attrs = attrs{"error": 304}
		}
		return memberResult{code: 421, content: []node{request}}
	}
	return memberResult{}
}

// changeMembersLocked adds, removes, promotes or demotes the people in a request, and returns the result for each.
func (s *Server) changeMembersLocked(g *group, by *account, req *node) node {
	before := g.accounts(false)
	var done []*account
	results := []node{}
	for _, p := range req.GetChildrenByTag("participant") {
		a := s.accountLocked(stanza.JID(&p, "jid"))
		if g.kind.ByPhone && stanza.JID(&p, "jid").Server == types.HiddenUserServer {
			a = nil // such a group doesn't recognize LIDs
		}
		v := s.checkMemberChangeLocked(g, by, req.Tag, a)
		if v.ok() {
			g.apply(req.Tag, a)
			done = append(done, a)
		}
		if !v.leftOut {
			results = append(results, g.resultNode(&p, a, v))
		}
	}
	if len(done) > 0 {
		s.notifyMembersLocked(g, by, before, req.Tag, done, "")
	}
	if req.Tag == "add" && len(done) > 0 {
		s.notifyJoinedLocked(g, by, done, nil)
		s.joinCommunityLocked(g, by, done)
	}
	return node{Tag: req.Tag, Content: results}
}

// apply performs one membership change.
func (g *group) apply(change string, a *account) {
	switch change {
	case "add":
		g.members = append(g.members, &member{account: a})
		g.requests = slices.DeleteFunc(g.requests, func(r joinRequest) bool { return r.account == a })
	case "remove":
		g.members = slices.DeleteFunc(g.members, func(m *member) bool { return m.account == a })
	case "promote":
		if m := g.member(a); m.role == roleMember {
			m.role = roleAdmin
		}
	case "demote":
		g.member(a).role = roleMember
	}
}

// addJoinRequestLocked files a join request. It returns false if one is already pending.
func (s *Server) addJoinRequestLocked(g *group, by, a *account, method string) bool {
	if slices.ContainsFunc(g.requests, func(r joinRequest) bool { return r.account == a }) {
		return false
	}
	g.requests = append(g.requests, joinRequest{a, time.Now()})
	s.notifyGroupLocked(g, by, g.accounts(true), node{
		Tag: "created_membership_requests", Attrs: attrs{"request_method": method},
		Content: []node{{Tag: "requested_user", Attrs: attrs{"jid": a.LID, "phone_number": a.PN}}},
	})
	return true
}

// leaveLocked removes a member who leaves. If no admin remains, the longest-standing member is promoted.
func (s *Server) leaveLocked(g *group, a *account) {
	before := g.accounts(false)
	g.apply("remove", a)
	s.notifyMembersLocked(g, a, before, "remove", []*account{a}, "")
	if len(g.members) > 0 && len(g.accounts(true)) == 0 {
		successor := g.members[0]
		successor.role = roleAdmin
		s.notifyMembersLocked(g, a, g.accounts(false), "promote", []*account{successor.account}, "")
	}
}

package server

import (
	"cmp"
	"crypto/rand"
	"errors"
	"slices"

	"session-manager/bench/emulator/stanza"
)

// maxMembers is the default member limit.
const maxMembers = 1024

func (g *group) full() bool { return len(g.members) >= cmp.Or(g.limit, maxMembers) }

// inviteNode returns the group's invite link code, creating it on first use.
func (g *group) inviteNode() node {
	if g.invite == "" {
		g.invite = rand.Text()
	}
	return node{Tag: "invite", Attrs: attrs{"code": g.invite}}
}

// followLinkLocked handles an invite link code. It returns the group's metadata or, if joins is set, the result of
// joining.
func (s *Server) followLinkLocked(a *account, code string, joins bool) ([]node, *iqError) {
	for _, g := range s.groups {
		switch {
		case code == "":
		case slices.Contains(g.revoked, code):
			return nil, errGone
		case g.invite == code && joins:
			return s.joinLocked(g, a)
		case g.invite == code:
			return []node{g.node()}, nil
		}
	}
	return nil, badRequest(errors.New("unknown invite code"))
}

// joinLocked adds an account that uses the invite link, or files a join request if the group requires approval. It
// returns the content of the response.
func (s *Server) joinLocked(g *group, a *account) ([]node, *iqError) {
	switch {
	case g.has(a):
	case g.full():
		return nil, errFull
	case g.approval:
		pending := node{Tag: "membership_approval_request", Attrs: attrs{"jid": g.jid}}
		if !s.addJoinRequestLocked(g, a, a, "invite_link") {
			pending.Attrs["error"] = 304 // the request is already pending
		}
		return []node{pending}, nil
	default:
		s.addInvitedLocked(g, a)
	}
	return []node{{Tag: "group", Attrs: attrs{"jid": g.jid}}}, nil
}

// addInvitedLocked adds an invited account and notifies the members.
func (s *Server) addInvitedLocked(g *group, a *account) {
	before := g.accounts(false)
	g.apply("add", a)
	s.notifyMembersLocked(g, a, before, "add", []*account{a}, "invite")
	s.notifyJoinedLocked(g, a, []*account{a}, attrs{"reason": "invite"})
	s.joinCommunityLocked(g, a, []*account{a})
}

// resolveJoinRequestsLocked approves or rejects pending join requests.
func (s *Server) resolveJoinRequestsLocked(g *group, by *account, req *node) ([]node, *iqError) {
	decision, approves := stanza.Child(req, "approve")
	if !approves {
		var rejects bool
		if decision, rejects = stanza.Child(req, "reject"); !rejects {
			return nil, errUnknownIQ
		}
	}
	before := g.accounts(false)
	var done []*account
	results := []node{}
	for _, p := range decision.GetChildrenByTag("participant") {
		a, v := s.accountLocked(stanza.JID(&p, "jid")), memberResult{}
		i := slices.IndexFunc(g.requests, func(r joinRequest) bool { return r.account == a })
		switch {
		case a != nil && g.has(a):
			v.code = 409
		case i < 0:
			v.code = 404
		case approves && g.full():
			v.code = errFull.code
		case approves:
			g.apply("add", a)
		default:
			g.requests = slices.Delete(g.requests, i, i+1)
		}
		if v.ok() {
			done = append(done, a)
		}
		results = append(results, g.resultNode(&p, a, v))
	}
	switch {
	case len(done) == 0:
	case approves:
		s.notifyMembersLocked(g, by, before, "add", done, "")
		s.notifyJoinedLocked(g, by, done, nil)
		s.joinCommunityLocked(g, by, done)
	default:
		s.notifyGroupLocked(g, by, g.accounts(true), node{Tag: "revoked_membership_requests", Content: g.participants(done)})
	}
	return []node{{Tag: req.Tag, Content: []node{{Tag: decision.Tag, Content: results}}}}, nil
}

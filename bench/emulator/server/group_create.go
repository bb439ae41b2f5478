package server

import (
	"errors"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// createGroupLocked handles a request to create a group. A repeated request with the same key returns the existing
// group.
func (s *Server) createGroupLocked(by *account, req *node) ([]node, *iqError) {
	key := stanza.Text(req, "key")
	if g := s.groupByKeyLocked(by, key); g != nil {
		return []node{{Tag: "group", Attrs: attrs{"jid": g.jid}}}, nil
	}
	subject := stanza.Text(req, "subject")
	if !validSubject(subject) {
		return nil, errNotAcceptable
	}
	if stanza.Has(req, "parent") {
		if stanza.Has(req, "participant") || stanza.Has(req, "linked_parent") {
			return nil, badRequest(errors.New("a new community with members or a parent"))
		}
		c := s.createCommunityLocked(by, req)
		// The response doesn't have to say that the group is a community, or include its description.
		return []node{{Tag: "group", Attrs: c.node().Attrs, Content: []node{{Tag: "participant", Attrs: c.row(c.members[0])}}}}, nil
	}
	parent, iqErr := s.parentOfNewGroupLocked(by, req)
	if iqErr != nil {
		return nil, iqErr
	}
	g := s.addGroupLocked(subject, []*account{by})
	g.key = key
	var rejected []node
	for _, p := range req.GetChildrenByTag("participant") {
		person := s.accountLocked(stanza.JID(&p, "jid"))
		switch v := s.checkMemberChangeLocked(g, by, "add", person); {
		case person == by: // the creator is already a member
		case v.ok():
			g.apply("add", person)
		case !v.leftOut:
			rejected = append(rejected, g.resultNode(&p, person, v))
		}
	}
	for _, setting := range req.GetChildren() {
		switch setting.Tag {
		case "description":
			g.setFirstDescription(&setting)
		case timerOn:
			if seconds := stanza.Number(&setting, "expiration"); ValidTimer(seconds) {
				g.timer = seconds
			}
		default:
			g.applySetting(&setting)
		}
	}
	if parent != nil {
		parent.attach(g)
		s.notifyLinkLocked(parent, by, "link", types.GroupLinkChangeTypeSub, g)
	}
	s.notifyCreatedLocked(g)
	s.joinCommunityLocked(g, by, g.accounts(false))
	created := g.node()
	created.Content = append(created.GetChildren(), rejected...)
	return []node{created}, nil
}

// setFirstDescription applies the description node of the request that creates the group.
func (g *group) setFirstDescription(n *node) {
	g.description = groupText{text: string(stanza.ChildBytes(n, "body")), id: stanza.Text(n, "id"), by: g.creator, at: g.created}
}

// groupByKeyLocked returns the group that an account created with a key, or nil.
func (s *Server) groupByKeyLocked(by *account, key string) *group {
	for _, g := range s.groups {
		if key != "" && g.key == key && g.creator == by {
			return g
		}
	}
	return nil
}

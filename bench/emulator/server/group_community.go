package server

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// A community is a group without a chat, to which other groups are linked. WhatsApp creates its announcement group with it. A member of any
// linked group is also a member of the community and of its announcement group.
//
// The response to a link or unlink request succeeds even if the change is refused, and has an error code for each group. Clients show which
// codes exist, but the code for each cause is inferred from their names.

// maxSubgroups is the default number of groups in a community, without its announcement group.
const maxSubgroups = 100

// subgroupLink is the only type of link that clients can change.
const subgroupLink = string(types.GroupLinkChangeTypeSub)

var errNotACommunity = badRequest(errors.New("the group is not a community"))

// community is what a community has in addition to a group's state.
type community struct {
	subgroups  []*group // the first is the announcement group
	membersAdd bool     // members who aren't admins can create and link groups
}

// isAnnouncementGroup reports whether g is the announcement group of its community.
func (g *group) isAnnouncementGroup() bool {
	return g.parent != nil && g.parent.community.subgroups[0] == g
}

// mayLink reports whether an account can add groups to the community g.
func (g *group) mayLink(a *account) bool { return g.admin(a) || g.has(a) && g.community.membersAdd }

// hasRoomForSubgroup reports whether another group fits in the community g.
func (g *group) hasRoomForSubgroup() bool {
	return len(g.community.subgroups)-1 < cmp.Or(g.limit, maxSubgroups)
}

// AddCommunity creates a community and its announcement group on behalf of a phone, and returns the community's JID.
func (s *Server) AddCommunity(subject, admin string) (string, error) {
	if !validSubject(subject) {
		return "", fmt.Errorf("%w: a community needs a subject of 1 to %d characters", ErrBadInput, maxSubject)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	by, err := s.accountByNumberLocked(admin)
	if err != nil {
		return "", err
	}
	return s.createCommunityLocked(by, &node{Attrs: attrs{"subject": subject}}).jid.String(), nil
}

// createCommunityLocked creates the community that a valid request describes, with its initial groups.
func (s *Server) createCommunityLocked(by *account, req *node) *group {
	c := s.addGroupLocked(stanza.Text(req, "subject"), []*account{by})
	c.key, c.locked, c.adminAdd = stanza.Text(req, "key"), true, true
	c.community = &community{membersAdd: stanza.Has(req, "allow_non_admin_sub_group_creation")}
	if description, ok := stanza.Child(req, "description"); ok {
		c.setFirstDescription(description)
	}
	announcements := s.addGroupLocked(c.subject.text, []*account{by})
	announcements.announce, announcements.locked, announcements.adminAdd = true, true, true
	c.attach(announcements)
	if stanza.Has(req, "create_general_chat") {
		c.attach(s.addGroupLocked("General", []*account{by}))
	}
	for _, g := range append([]*group{c}, c.community.subgroups...) {
		s.notifyCreatedLocked(g)
	}
	return c
}

// parentOfNewGroupLocked returns the community in which a request creates a group, or nil if it names none.
func (s *Server) parentOfNewGroupLocked(by *account, req *node) (*group, *iqError) {
	link, ok := stanza.Child(req, "linked_parent")
	if !ok {
		return nil, nil
	}
	switch c := s.groups[stanza.JID(link, "jid").User]; {
	case c == nil:
		return nil, errNoItem
	case c.community == nil:
		return nil, errNotACommunity
	case !c.mayLink(by):
		return nil, errForbidden
	case !c.hasRoomForSubgroup():
		return nil, errFull
	default:
		return c, nil
	}
}

// attach makes sub a group of the community g.
func (g *group) attach(sub *group) {
	sub.parent = g
	g.community.subgroups = append(g.community.subgroups, sub)
}

// communityNodes returns the part of a group's metadata that gives its place in a community.
func (g *group) communityNodes() []node {
	switch {
	case g.community != nil:
		return []node{{Tag: "parent", Attrs: attrs{"default_membership_approval_mode": "request_required"}}}
	case g.isAnnouncementGroup():
		return []node{{Tag: "linked_parent", Attrs: attrs{"jid": g.parent.jid}}, {Tag: "default_sub_group"}}
	case g.parent != nil:
		return []node{{Tag: "linked_parent", Attrs: attrs{"jid": g.parent.jid}}}
	}
	return nil
}

// supports reports whether a change applies to this kind of group. People are added to a community through its groups, and neither a
// community nor its announcement group lets admins choose who can send or add members.
func (g *group) supports(change string) bool {
	switch change {
	case "add":
		return g.community == nil
	case "announcement", "not_announcement", "member_add_mode":
		return g.community == nil && !g.isAnnouncementGroup()
	}
	return true
}

// listSubgroups returns the groups of the community g.
func (g *group) listSubgroups() ([]node, *iqError) {
	if g.community == nil {
		return nil, errNotACommunity
	}
	var rows []node
	for _, sub := range slices.Backward(g.community.subgroups) { // clients can't rely on an order
		row := node{Tag: "group", Attrs: attrs{
			"id": sub.jid.User, "subject": sub.subject.text, "s_t": sub.subject.at.Unix(), "size": len(sub.members),
		}}
		if sub.isAnnouncementGroup() {
			row.Content = []node{{Tag: "default_sub_group"}}
		}
		rows = append(rows, row)
	}
	return []node{{Tag: "sub_groups", Content: rows}}, nil
}

// linkRequest returns the request that links groups to a community. The response has the same form.
func linkRequest(rows []node) node {
	return node{Tag: "links", Content: []node{{Tag: "link", Attrs: attrs{"link_type": subgroupLink}, Content: rows}}}
}

// unlinkRequest returns the request that unlinks groups from a community. The response has the same form.
func unlinkRequest(rows []node) node {
	return node{Tag: "unlink", Attrs: attrs{"unlink_type": subgroupLink}, Content: rows}
}

// changeLinksLocked handles a request to link groups to the community c, or to unlink them.
func (s *Server) changeLinksLocked(c *group, by *account, req *node) ([]node, *iqError) {
	if c.community == nil {
		return nil, errNotACommunity
	}
	list, change, respond, allowed := req, s.unlinkLocked, unlinkRequest, c.admin(by)
	if req.Tag == "links" {
		list, change, respond, allowed = new(req.GetChildByTag("link")), s.linkLocked, linkRequest, c.mayLink(by)
	}
	if !allowed {
		return nil, errForbidden
	}
	named := list.GetChildrenByTag("group")
	if stanza.Text(list, list.Tag+"_type") != subgroupLink || len(named) == 0 {
		return nil, badRequest(errors.New("no subgroups"))
	}
	var rows []node
	for _, n := range named {
		jid := stanza.JID(&n, "jid")
		row := node{Tag: "group", Attrs: attrs{"jid": jid}}
		if refusal := change(c, s.groups[jid.User], by); refusal != nil {
			row.Attrs["error"] = refusal.code
		}
		rows = append(rows, row)
	}
	return []node{respond(rows)}, nil
}

// linkLocked links g to the community c. g is nil for an unknown group.
func (s *Server) linkLocked(c, g *group, by *account) *iqError {
	switch {
	case g == nil:
		return errNoItem
	case !g.has(by):
		return errForbidden
	case !g.admin(by):
		return errNotAuthorized
	case g.community != nil:
		return errNotAcceptable
	case g.parent != nil: // also if it is c
		return errConflict
	case !c.hasRoomForSubgroup():
		return errFull
	}
	c.attach(g)
	s.notifyLinkLocked(c, by, "link", types.GroupLinkChangeTypeSub, g)
	s.notifyLinkLocked(g, by, "link", types.GroupLinkChangeTypeParent, c)
	s.joinCommunityLocked(g, by, g.accounts(false))
	return nil
}

// unlinkLocked unlinks g from the community c. Its members stay in the community. g is nil for an unknown group.
func (s *Server) unlinkLocked(c, g *group, by *account) *iqError {
	switch {
	case g == nil || g.parent != c:
		return errNoItem
	case g.isAnnouncementGroup():
		return errNotAcceptable
	}
	g.parent = nil
	c.community.subgroups = slices.DeleteFunc(c.community.subgroups, func(sub *group) bool { return sub == g })
	s.notifyLinkLocked(c, by, "unlink", types.GroupLinkChangeTypeSub, g)
	s.notifyLinkLocked(g, by, "unlink", types.GroupLinkChangeTypeParent, c)
	return nil
}

// notifyLinkLocked tells the members of g that other was linked or unlinked. relation is what other is to g.
func (s *Server) notifyLinkLocked(g *group, by *account, change string, relation types.GroupLinkChangeType, other *group) {
	a := attrs{change + "_type": string(relation)}
	if change == "unlink" {
		a["unlink_reason"] = string(types.GroupUnlinkReasonDefault)
	}
	s.notifyGroupLocked(g, by, g.accounts(false), node{Tag: change, Attrs: a, Content: []node{
		{Tag: "group", Attrs: attrs{"jid": other.jid, "subject": other.subject.text, "s_t": other.subject.at.Unix()}},
	}})
}

// joinCommunityLocked adds new members of g to its community and to the announcement group. It does nothing outside a community.
func (s *Server) joinCommunityLocked(g *group, by *account, people []*account) {
	c := cmp.Or(g.parent, g)
	if c.community == nil {
		return
	}
	for _, shared := range []*group{c, c.community.subgroups[0]} {
		before, added := shared.accounts(false), slices.DeleteFunc(slices.Clone(people), shared.has)
		if len(added) == 0 {
			continue
		}
		for _, a := range added {
			shared.apply("add", a)
		}
		s.notifyMembersLocked(shared, by, before, "add", added, "")
		s.notifyJoinedLocked(shared, by, added, nil)
	}
}

// IsAnnouncementGroup reports whether a chat is the announcement group of a community.
func (s *Server) IsAnnouncementGroup(chat types.JID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	g := s.groups[chat.User]
	return g != nil && g.isAnnouncementGroup()
}

package server

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// GroupListLimits limits responses that contain many groups. WhatsApp's real limits are unknown, so the defaults are
// guesses.
type GroupListLimits struct {
	// MaxGroups limits the number of groups in a list; 0 means no limit. Accounts in more than 500 groups reportedly
	// get 500.
	MaxGroups int
	// MaxMembers limits the total number of members in a response. The default is 50,000, the most that official
	// clients request at a time. Groups that don't fit are truncated to their ID and size.
	MaxMembers int
	// Strict applies MaxMembers even if the client doesn't request the members.
	Strict bool
}

// defaultMaxListMembers is the default of GroupListLimits.MaxMembers.
const defaultMaxListMembers = 50_000

// listGroupsLocked returns all groups of the device's account.
func (s *Server) listGroupsLocked(d *device, req *node) []node {
	s.recordGroupQueryLocked(d, req)
	budget := s.newMemberBudget()
	rows := []node{}
	for _, user := range slices.Backward(slices.Sorted(maps.Keys(s.groups))) {
		if limit := s.options.Groups.MaxGroups; limit > 0 && len(rows) == limit {
			break
		}
		if g := s.groups[user]; g.has(d.account) {
			rows = append(rows, budget.row(g, stanza.Has(req, "participants"), stanza.Has(req, "description")))
		}
	}
	return []node{{Tag: "groups", Content: rows}}
}

// describeGroupsLocked returns the metadata of the groups that a request lists by JID.
func (s *Server) describeGroupsLocked(d *device, req *node) ([]node, *iqError) {
	s.recordGroupQueryLocked(d, req)
	budget := s.newMemberBudget()
	rows := []node{}
	for _, child := range req.GetChildrenByTag("group") {
		jid := stanza.JID(&child, "jid")
		switch g := s.groups[jid.User]; {
		case g == nil:
			rows = append(rows, node{Tag: "group", Attrs: attrs{"id": jid.User, "error": errNoItem.code}})
		case !g.has(d.account):
			rows = append(rows, node{Tag: "group", Attrs: attrs{"id": jid.User, "error": errForbidden.code}})
		default:
			rows = append(rows, budget.row(g, true, true))
		}
	}
	if len(rows) == 0 {
		return nil, badRequest(errors.New("no groups"))
	}
	return []node{{Tag: "groups", Content: rows}}, nil
}

func (s *Server) recordGroupQueryLocked(d *device, req *node) {
	d.record.Record(referee.Event{Kind: referee.KindGroupsAsked, Detail: req.Tag})
}

// memberBudget tracks how many more members fit in a response.
type memberBudget struct {
	members int
	strict  bool
}

func (s *Server) newMemberBudget() *memberBudget {
	return &memberBudget{cmp.Or(s.options.Groups.MaxMembers, defaultMaxListMembers), s.options.Groups.Strict}
}

// row returns a group's metadata, truncated if its members exceed the budget.
func (r *memberBudget) row(g *group, members, description bool) node {
	if !members && !r.strict {
		return g.metadata(false, description)
	}
	if size := len(g.members); size > r.members {
		return node{Tag: "group", Attrs: attrs{"id": g.jid.User, "truncated": "true", "size": size}}
	}
	r.members -= len(g.members)
	return g.metadata(members, description)
}

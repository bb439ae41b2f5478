package server

import (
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
			g.description = groupText{text: string(stanza.ChildBytes(&setting, "body")), id: stanza.Text(&setting, "id"), by: by, at: g.created}
		case timerOn:
			if seconds := stanza.Number(&setting, "expiration"); ValidTimer(seconds) {
				g.timer = seconds
			}
		default:
			g.applySetting(&setting)
		}
	}
	extra := attrs{"type": "new"}
	if key != "" {
		extra["key"] = key // lets the creator's client recognize the group
	}
	s.notifyJoinedLocked(g, by, g.accounts(false), extra)
	created := g.node()
	created.Content = append(created.GetChildren(), rejected...)
	return []node{created}, nil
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

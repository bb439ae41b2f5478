package server

import (
	"cmp"
	"fmt"
	"time"
	"unicode/utf8"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// Length limits, in characters.
const (
	maxSubject     = 100
	maxDescription = 2048
)

// Errors for group changes.
var (
	errConflict   = &iqError{code: 409, text: "conflict"}
	errGone       = &iqError{code: 410, text: "gone"}
	errFull       = &iqError{code: 419, text: "resource-limit"}
	errNoResponse = &iqError{silent: true}
)

func validSubject(text string) bool {
	n := utf8.RuneCountInString(text)
	return n > 0 && n <= maxSubject
}

// mayChange reports whether an account is allowed to make a change. change is the tag of the request.
func (g *group) mayChange(by *account, change string) bool {
	switch change {
	case "subject", "description", timerOn, timerOff:
		return g.admin(by) || g.has(by) && !g.locked
	case "add":
		return g.admin(by) || g.has(by) && !g.adminAdd
	}
	return g.admin(by)
}

// changeGroupLocked applies a client's change request, notifies the members and returns the content of the response.
func (s *Server) changeGroupLocked(g *group, by *account, req *node) ([]node, *iqError) {
	switch {
	case req.Tag == "links" || req.Tag == "unlink":
		return s.changeLinksLocked(g, by, req)
	case !g.supports(req.Tag):
		return nil, badRequest(fmt.Errorf("%s in a community or its announcement group", req.Tag))
	case !g.mayChange(by, req.Tag):
		return nil, errForbidden
	}
	now := time.Now()
	members := g.accounts(false)
	switch req.Tag {
	case "subject":
		text := string(stanza.Bytes(req))
		if !validSubject(text) {
			return nil, errNotAcceptable
		}
		g.subject = groupText{text: text, by: by, at: now}
		s.notifyGroupLocked(g, by, members, node{Tag: req.Tag, Attrs: attrs{
			"subject": text, "s_t": now.Unix(), "s_o": by.LID, "s_o_pn": by.PN,
		}})
	case "description":
		return nil, s.setDescriptionLocked(g, by, req)
	case "add", "remove", "promote", "demote":
		return []node{s.changeMembersLocked(g, by, req)}, nil
	case "membership_requests_action":
		return s.resolveJoinRequestsLocked(g, by, req)
	case timerOn:
		seconds := stanza.Number(req, "expiration")
		if !ValidTimer(seconds) || seconds == 0 {
			return nil, badRequest(fmt.Errorf("a timer of %d seconds", seconds))
		}
		g.timer = seconds
		s.notifyGroupLocked(g, by, members, timerNode(seconds))
	case timerOff:
		g.timer = 0
		s.notifyGroupLocked(g, by, members, timerNode(0))
	case "invite":
		g.revoked = append(g.revoked, g.invite)
		g.invite = ""
		code := g.inviteNode()
		s.notifyGroupLocked(g, by, g.accounts(true), code)
		return []node{code}, nil
	default:
		change, known := g.applySetting(req)
		if !known {
			return nil, errUnknownIQ
		}
		s.notifyGroupLocked(g, by, members, change)
	}
	return nil, nil
}

// undefined is the ID of a description that was set without one. WhatsApp then rejects all further changes to the
// description.
const undefined = "undefined"

// setDescriptionLocked changes a group's description. The request's prev attribute must be the ID of the current
// description. An empty text that isn't marked as a deletion gets no response.
func (s *Server) setDescriptionLocked(g *group, by *account, req *node) *iqError {
	text, isDeletion := string(stanza.ChildBytes(req, "body")), stanza.Text(req, "delete") == "true"
	prev := g.description
	switch {
	case text == "" && !isDeletion:
		return errNoResponse
	case utf8.RuneCountInString(text) > maxDescription:
		return errNotAcceptable
	case prev.id == undefined, prev.text != "" && prev.id != stanza.Text(req, "prev"):
		return errConflict
	}
	g.description = groupText{text: text, id: cmp.Or(stanza.Text(req, "id"), undefined), by: by, at: time.Now()}
	content := node{Tag: "delete"}
	if text != "" {
		content = node{Tag: "body", Content: []byte(text)}
	}
	s.notifyGroupLocked(g, by, g.accounts(false), node{Tag: req.Tag, Attrs: attrs{"id": g.description.id}, Content: []node{content}})
	return nil
}

// applySetting turns a setting on or off and returns the change to announce. known is false if the node isn't a
// setting.
func (g *group) applySetting(req *node) (change node, known bool) {
	change = node{Tag: req.Tag}
	switch req.Tag {
	case "announcement", "not_announcement":
		g.announce = req.Tag == "announcement"
		change.Attrs = attrs{"v_id": g.versionID()}
	case "locked", "unlocked":
		g.locked = req.Tag == "locked"
	case "member_add_mode":
		g.adminAdd = string(stanza.Bytes(req)) == string(types.GroupMemberAddModeAdmin)
		change.Content = []byte(g.addMode())
	case "membership_approval_mode":
		join, _ := stanza.Child(req, "group_join")
		g.approval = join != nil && stanza.Text(join, "state") == "on"
		change = approvalNode(g.approval)
	default:
		return change, false
	}
	return change, true
}

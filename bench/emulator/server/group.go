package server

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
)

// group is a group chat. Server.mu guards it.
type group struct {
	jid         types.JID
	key         string // idempotency key from the creator's client, if any
	created     time.Time
	creator     *account
	picture     picture
	subject     groupText
	description groupText
	announce    bool // only admins can send
	locked      bool // only admins can change the subject and description
	adminAdd    bool // only admins can add members
	approval    bool // joining by link requires an admin's approval
	timer       int  // disappearing timer in seconds; 0 means off
	kind        GroupKind
	community   *community // nil unless the group is a community
	parent      *group     // the community that the group is linked to, or nil
	members     []*member
	requests    []joinRequest
	invite      string // invite link code; empty until first requested
	revoked     []string
	invitations map[string]invitation // personal invitations by code
	limit       int                   // member limit, or a community's limit on groups; 0 means the default
	batching    bool                  // changes are being collected for one notification
	batch       []node
	version     int // version of the member list
}

// groupText is a subject or description with its author.
type groupText struct {
	text, id string
	by       *account
	at       time.Time
}

// member is an account in a group.
type member struct {
	*account
	role string
}

// Member roles, as named in the protocol.
const (
	roleMember  = ""
	roleAdmin   = "admin"
	roleCreator = "superadmin"
)

// joinRequest is a request to join that awaits an admin's approval.
type joinRequest struct {
	*account
	at time.Time
}

func (g *group) member(a *account) *member {
	if i := slices.IndexFunc(g.members, func(m *member) bool { return m.account == a }); i >= 0 {
		return g.members[i]
	}
	return nil
}

func (g *group) has(a *account) bool { return g.member(a) != nil }

// admin reports whether an account can change the group and delete other members' messages. The creator is an admin
// until demoted.
func (g *group) admin(a *account) bool {
	m := g.member(a)
	return m != nil && m.role != roleMember
}

// accounts returns the members, or only the admins.
func (g *group) accounts(admins bool) []*account {
	var out []*account
	for _, m := range g.members {
		if !admins || m.role != roleMember {
			out = append(out, m.account)
		}
	}
	return out
}

// AddGroup creates a group, notifies its members and returns its JID. The first number is the creator.
func (s *Server) AddGroup(subject string, numbers []string) (string, error) {
	if subject == "" || len(numbers) < 2 {
		return "", fmt.Errorf("%w: a group needs a subject and two numbers", ErrBadInput)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	members, err := s.accountsLocked(numbers)
	if err != nil {
		return "", err
	}
	g := s.addGroupLocked(subject, members)
	s.notifyCreatedLocked(g)
	return g.jid.String(), nil
}

// addGroupLocked creates a group whose first member is the creator.
func (s *Server) addGroupLocked(subject string, members []*account) *group {
	now := time.Now()
	g := &group{created: now, creator: members[0], subject: groupText{text: subject, by: members[0], at: now}}
	for i, a := range members {
		if !g.has(a) {
			g.members = append(g.members, &member{account: a})
		}
		if i == 0 {
			g.members[0].role = roleCreator
		}
	}
	s.sequence++
	g.jid = types.NewJID(strconv.FormatUint(120363000000000000+s.sequence, 10), types.GroupServer)
	s.groups[g.jid.User] = g
	s.referee.Record(referee.Event{Kind: referee.KindGroup, Number: g.creator.Number, Peer: g.jid.String(), Detail: "create"})
	return g
}

// node returns the group's full metadata.
func (g *group) node() node { return g.metadata(true, true) }

// metadata returns the group's metadata, optionally with the members and the description.
func (g *group) metadata(members, description bool) node {
	content := []node{}
	if members {
		for _, m := range g.members {
			content = append(content, node{Tag: "participant", Attrs: g.row(m)})
		}
	}
	if d := g.description; description && d.text != "" {
		a := attrs{"id": d.id, "t": d.at.Unix()}
		g.setActor(a, "participant", d.by)
		content = append(content, node{Tag: "description", Attrs: a, Content: []node{{Tag: "body", Content: []byte(d.text)}}})
	}
	for tag, on := range map[string]bool{"announcement": g.announce, "locked": g.locked, "suspended": g.kind.Suspended} {
		if on {
			content = append(content, node{Tag: tag})
		}
	}
	if g.approval {
		content = append(content, approvalNode(true))
	}
	if g.timer > 0 {
		content = append(content, timerNode(g.timer))
	}
	content = append(content, g.communityNodes()...)
	content = append(content, node{Tag: "member_add_mode", Content: []byte(g.addMode())})
	a := attrs{
		"id": g.jid.User, "subject": g.subject.text, "s_t": g.subject.at.Unix(), "creation": g.created.Unix(),
		"addressing_mode": g.addressing(), "size": len(g.members), "p_v_id": g.versionID(),
	}
	g.setActor(a, "s_o", g.subject.by)
	g.setActor(a, "creator", g.creator)
	return node{Tag: "group", Attrs: a, Content: content}
}

func (g *group) addMode() types.GroupMemberAddMode {
	if g.adminAdd {
		return types.GroupMemberAddModeAdmin
	}
	return types.GroupMemberAddModeAllMember
}

func (g *group) versionID() string { return strconv.Itoa(g.version + 1) }

// approvalNode returns the setting that makes joining by link require approval.
func approvalNode(on bool) node {
	state := "off"
	if on {
		state = "on"
	}
	return node{Tag: "membership_approval_mode", Content: []node{{Tag: "group_join", Attrs: attrs{"state": state}}}}
}

// fanOutGroupLocked delivers a copy of the message to every device of every member. A copy includes the sender key if
// the sender encrypted one for that device.
func (s *Server) fanOutGroupLocked(m *envelope) {
	perDevice := map[types.JID]*node{}
	for _, p := range m.parts {
		perDevice[s.lidLocked(p.to)] = p.enc
	}
	for _, member := range m.group.members {
		for _, j := range member.deviceJIDs(types.HiddenUserServer) {
			if j == m.from {
				continue
			}
			content := m.content(j, perDevice[j], m.direct)
			if len(content) == 0 {
				continue
			}
			n := m.copyFor(s, part{to: j})
			n.Content = content
			s.deliverToJIDLocked(j, n)
		}
	}
}

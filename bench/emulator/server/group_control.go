package server

import (
	"fmt"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// GroupChange describes changes that a member makes to a group. They are applied in field order, and omitted fields are
// left unchanged. People are identified by phone number or JID.
type GroupChange struct {
	// By is the member who makes the changes. It defaults to the first admin.
	By          string  `json:"by,omitempty"`
	Subject     *string `json:"subject,omitempty"`
	Description *string `json:"description,omitempty"` // empty deletes the description
	Announce    *bool   `json:"announce,omitempty"`    // only admins can send
	Locked      *bool   `json:"locked,omitempty"`      // only admins can change the subject and description
	Approval    *bool   `json:"approval,omitempty"`    // joining by link requires approval
	// DisappearingSeconds sets the disappearing timer, and 0 turns it off. See ValidTimer.
	DisappearingSeconds *int `json:"disappearing_seconds,omitempty"`

	Add     []string `json:"add,omitempty"`
	Remove  []string `json:"remove,omitempty"`
	Promote []string `json:"promote,omitempty"`
	Demote  []string `json:"demote,omitempty"`
	// Join lists people who join by link, and Leave lists members who leave. Approve and Reject resolve pending join
	// requests.
	Join    []string `json:"join,omitempty"`
	Leave   []string `json:"leave,omitempty"`
	Approve []string `json:"approve,omitempty"`
	Reject  []string `json:"reject,omitempty"`
	// Link and Unlink list the JIDs of groups to add to a community, and to remove from it.
	Link   []string `json:"link,omitempty"`
	Unlink []string `json:"unlink,omitempty"`

	// Together announces all changes in one notification, as WhatsApp sometimes does.
	Together bool `json:"together,omitempty"`
	// Limit sets the member limit, which starts at 1,024, or a community's limit on groups, which starts at 100. Zero leaves it unchanged.
	Limit int `json:"limit,omitempty"`
}

// GroupInfo is a group as its members see it.
type GroupInfo struct {
	ID           string             `json:"id"` // JID
	Subject      string             `json:"subject"`
	Description  string             `json:"description"`
	Owner        string             `json:"owner"` // the creator's phone number
	Announce     bool               `json:"announce"`
	Locked       bool               `json:"locked"`
	Approval     bool               `json:"approval"`
	CreatedAt    time.Time          `json:"created_at"`
	Participants []GroupParticipant `json:"participants"`
	Timer        int                `json:"disappearing_seconds"`
	Requests     []string           `json:"requests"`            // phone numbers with pending join requests
	Invite       string             `json:"invite"`              // invite link code
	Community    string             `json:"community,omitempty"` // JID of the community that the group is linked to
	Subgroups    []string           `json:"subgroups,omitempty"` // JIDs of a community's groups, starting with its announcement group
}

// GroupParticipant is one member of a group.
type GroupParticipant struct {
	Phone string `json:"phone"` // phone number
	LID   string `json:"lid"`   // JID
	Role  string `json:"role"`  // member, admin or superadmin
}

// Group returns a group's current state, or ErrNotFound.
func (s *Server) Group(name string) (GroupInfo, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	g, err := s.groupLocked(name)
	if err != nil {
		return GroupInfo{}, err
	}
	return g.info(), nil
}

// ChangeGroup applies a member's changes, notifies the members' devices and returns the updated group. It returns
// ErrNotFound for an unknown group or person, and ErrConflict if the server would reject the change from a client.
// Changes applied before the error are kept.
func (s *Server) ChangeGroup(name string, c GroupChange) (GroupInfo, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	g, err := s.groupLocked(name)
	if err != nil {
		return GroupInfo{}, err
	}
	by, err := s.actorLocked(g, c.By)
	if err != nil {
		return GroupInfo{}, err
	}
	reqs, err := s.changeRequestsLocked(g, c)
	if err != nil {
		return GroupInfo{}, err
	}
	if c.Limit != 0 {
		g.limit = c.Limit
	}
	if c.Together {
		defer s.batchNotificationsLocked(g, by)()
	}
	for _, req := range reqs {
		resp, iqErr := s.runChangeLocked(g, by, &req)
		if iqErr != nil {
			return GroupInfo{}, fmt.Errorf("%w: %s by %s: %d %s", ErrConflict, req.Tag, by.Number, iqErr.code, iqErr.text)
		}
		if code := firstErrorCode(resp); code != "" {
			return GroupInfo{}, fmt.Errorf("%w: %s by %s: %s for one of them", ErrConflict, req.Tag, by.Number, code)
		}
	}
	return g.info(), nil
}

// actorLocked returns the account that makes a change.
func (s *Server) actorLocked(g *group, number string) (*account, error) {
	if number != "" {
		return s.accountByNumberLocked(number)
	}
	admins := g.accounts(true)
	if len(admins) == 0 {
		return nil, fmt.Errorf("%w: group %s has no members", ErrConflict, g.jid)
	}
	return admins[0], nil
}

// changeRequestsLocked translates a change into the requests that a member's client would send. The "join" and "leave"
// nodes aren't protocol requests, because other people perform those actions.
func (s *Server) changeRequestsLocked(g *group, c GroupChange) ([]node, error) {
	var reqs []node
	if c.Subject != nil {
		reqs = append(reqs, node{Tag: "subject", Content: []byte(*c.Subject)})
	}
	if c.Description != nil {
		reqs = append(reqs, s.descriptionRequestLocked(g, *c.Description))
	}
	for _, setting := range []struct {
		wanted  *bool
		on, off string
	}{{c.Announce, "announcement", "not_announcement"}, {c.Locked, "locked", "unlocked"}} {
		if setting.wanted != nil && *setting.wanted {
			reqs = append(reqs, node{Tag: setting.on})
		} else if setting.wanted != nil {
			reqs = append(reqs, node{Tag: setting.off})
		}
	}
	if c.Approval != nil {
		reqs = append(reqs, approvalNode(*c.Approval))
	}
	if c.DisappearingSeconds != nil {
		reqs = append(reqs, timerNode(*c.DisappearingSeconds))
	}
	for _, people := range []struct {
		change  string
		numbers []string
	}{
		{"add", c.Add}, {"remove", c.Remove}, {"promote", c.Promote}, {"demote", c.Demote},
		{"join", c.Join}, {"leave", c.Leave}, {"approve", c.Approve}, {"reject", c.Reject},
	} {
		if len(people.numbers) == 0 {
			continue
		}
		targets, err := s.accountsLocked(people.numbers)
		if err != nil {
			return nil, err
		}
		req := node{Tag: people.change, Content: g.participants(targets)}
		if people.change == "approve" || people.change == "reject" {
			req = node{Tag: "membership_requests_action", Content: []node{req}}
		}
		reqs = append(reqs, req)
	}
	if len(c.Link) > 0 {
		reqs = append(reqs, linkRequest(groupRows(c.Link)))
	}
	if len(c.Unlink) > 0 {
		reqs = append(reqs, unlinkRequest(groupRows(c.Unlink)))
	}
	return reqs, nil
}

// groupRows returns the nodes that name groups in a request.
func groupRows(names []string) (rows []node) {
	for _, name := range names {
		jid := types.NewJID(strings.TrimSuffix(name, "@"+types.GroupServer), types.GroupServer)
		rows = append(rows, node{Tag: "group", Attrs: attrs{"jid": jid}})
	}
	return rows
}

// descriptionRequestLocked returns a request that replaces the current description. An empty text deletes it.
func (s *Server) descriptionRequestLocked(g *group, text string) node {
	req := node{Tag: "description", Attrs: attrs{"id": s.nextIDLocked("description"), "prev": g.description.id}}
	if text == "" {
		req.Attrs["delete"] = "true"
	} else {
		req.Content = []node{{Tag: "body", Content: []byte(text)}}
	}
	return req
}

// runChangeLocked applies one request on behalf of by.
func (s *Server) runChangeLocked(g *group, by *account, req *node) ([]node, *iqError) {
	if req.Tag != "join" && req.Tag != "leave" {
		return s.changeGroupLocked(g, by, req)
	}
	for _, p := range req.GetChildren() {
		person := s.accountLocked(stanza.JID(&p, "jid"))
		switch {
		case req.Tag == "join":
			if _, iqErr := s.joinLocked(g, person); iqErr != nil {
				return nil, iqErr
			}
		case g.has(person):
			s.leaveLocked(g, person)
		default:
			return nil, errNoItem
		}
	}
	return nil, nil
}

func (s *Server) groupLocked(name string) (*group, error) {
	user, _ := strings.CutSuffix(name, "@"+types.GroupServer)
	if g := s.groups[user]; g != nil {
		return g, nil
	}
	return nil, fmt.Errorf("%w: group %s", ErrNotFound, name)
}

// firstErrorCode returns the first per-participant error code in a response, or "".
func firstErrorCode(resp []node) string {
	for i := range resp {
		if code := stanza.Text(&resp[i], "error"); code != "" {
			return code
		}
		if code := firstErrorCode(resp[i].GetChildren()); code != "" {
			return code
		}
	}
	return ""
}

func (g *group) info() GroupInfo {
	out := GroupInfo{
		ID: g.jid.String(), Subject: g.subject.text, Description: g.description.text, Owner: g.creator.Number,
		Announce: g.announce, Locked: g.locked, Approval: g.approval, CreatedAt: g.created, Requests: []string{},
		Timer: g.timer, Invite: stanza.Text(new(g.inviteNode()), "code"),
	}
	for _, m := range g.members {
		role := m.role
		if role == roleMember {
			role = "member"
		}
		out.Participants = append(out.Participants, GroupParticipant{Phone: m.Number, LID: m.LID.String(), Role: role})
	}
	for _, r := range g.requests {
		out.Requests = append(out.Requests, r.Number)
	}
	if g.parent != nil {
		out.Community = g.parent.jid.String()
	}
	if g.community != nil {
		for _, sub := range g.community.subgroups {
			out.Subgroups = append(out.Subgroups, sub.jid.String())
		}
	}
	return out
}

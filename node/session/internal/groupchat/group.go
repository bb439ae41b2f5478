package groupchat

import (
	"cmp"
	"slices"
	"strconv"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// Group is a group as WhatsApp describes it. Its members take 24 bytes each, because an account's groups may have
// hundreds of thousands of them.
type Group struct {
	info    account.Group // without owner and members
	creator member
	members []member
	detail  detail
}

// detail is how much of a group WhatsApp has returned.
type detail uint8

const (
	described detail = iota // everything
	listed                  // everything but the members
	truncated               // only the ID and the size
	gone                    // the account is not a member
)

// member has the addresses that WhatsApp has sent: a LID, a phone number, or both.
type member struct {
	phone, lid uint64 // 0 if not sent
	role       uint8  // index in roles
}

var roles = []account.Role{account.RoleMember, account.RoleAdmin, account.RoleCreator}

// Read parses a <group> node. It skips participants with an error, which WhatsApp lists after failing to add them.
func Read(n *waBinary.Node) Group {
	attrs := n.AttrGetter()
	g := Group{
		info: account.Group{
			ID:      types.NewJID(attrs.OptionalString("id"), types.GroupServer).String(),
			Subject: attrs.OptionalString("subject"), CreatedAt: attrs.OptionalUnixTime("creation"),
		},
		creator: personOf(n.Attrs, "creator", "creator_pn"),
	}
	switch {
	case attrs.OptionalString("error") != "":
		g.detail = gone
	case attrs.OptionalString("truncated") == "true":
		g.detail = truncated
	}
	children := n.GetChildren()
	g.members = make([]member, 0, len(children))
	for i := range children {
		if child := &children[i]; child.Tag != "participant" {
			g.read(child)
		} else if child.Attrs["error"] == nil {
			g.members = append(g.members, parseMember(child.Attrs))
		}
	}
	g.info.Size = cmp.Or(attrs.OptionalInt("size"), len(g.members))
	return g
}

func (g *Group) read(child *waBinary.Node) {
	switch attrs := child.AttrGetter(); child.Tag {
	case "description":
		if body, ok := child.GetOptionalChildByTag("body"); ok {
			g.info.Description = text(&body)
		}
	case "announcement":
		g.info.Announce = true
	case "locked":
		g.info.Locked = true
	case "membership_approval_mode":
		join, ok := child.GetOptionalChildByTag("group_join")
		g.info.JoinApproval = ok && join.AttrGetter().OptionalString("state") == "on"
	case "member_add_mode":
		g.info.MembersAdd = text(child) == string(types.GroupMemberAddModeAllMember)
	case "ephemeral":
		g.info.Disappearing = attrs.OptionalInt("expiration")
	case "linked_parent":
		g.info.Community = attrs.OptionalJIDOrEmpty("jid").String()
	case "parent": // the group is itself a community
		g.info.Community = g.info.ID
	case "default_sub_group":
		g.info.Announcements = true
	case "suspended":
		g.info.Suspended = true
	}
}

// Gone returns a placeholder for a group of which the account is not a member.
func Gone(id string) Group { return Group{info: account.Group{ID: id}, detail: gone} }

func parseMember(attrs waBinary.Attrs) member {
	p := personOf(attrs, "jid", "phone_number", "lid")
	role, _ := attrs["type"].(string)
	p.role = uint8(max(0, slices.Index(roles, account.Role(role))))
	return p
}

// personOf returns the person whose addresses these attributes hold.
func personOf(attrs waBinary.Attrs, keys ...string) (p member) {
	for _, key := range keys {
		jid, _ := attrs[key].(types.JID)
		user, _ := strconv.ParseUint(jid.User, 10, 64)
		switch jid.Server {
		case types.DefaultUserServer:
			p.phone = user
		case types.HiddenUserServer:
			p.lid = user
		}
	}
	return p
}

// addresses returns the JIDs of a person. One that WhatsApp hasn't sent is the zero JID.
func (p member) addresses() (lid, pn types.JID) {
	if p.lid != 0 {
		lid = types.NewJID(strconv.FormatUint(p.lid, 10), types.HiddenUserServer)
	}
	if p.phone != 0 {
		pn = types.NewJID(strconv.FormatUint(p.phone, 10), types.DefaultUserServer)
	}
	return lid, pn
}

// For returns the group as an account sees it, with its members.
func (g *Group) For(people payload.People) account.Group {
	out := g.info
	if g.creator != (member{}) {
		out.Owner = people.Identify(g.creator.addresses())
	}
	if g.members == nil {
		return out
	}
	own := people.Identify(people.Own, people.OwnLID)
	out.Members = make([]account.Member, len(g.members))
	for i, p := range g.members {
		out.Members[i] = account.Member{Person: people.Identify(p.addresses()), Role: roles[p.role]}
		if out.Members[i].Person == own {
			out.Role = roles[p.role]
		}
	}
	return out
}

// Subjects returns the subjects of groups by JID. It omits groups for which WhatsApp has sent none.
func Subjects(groups []Group) map[string]string {
	subjects := make(map[string]string, len(groups))
	for i := range groups {
		if info := &groups[i].info; info.Subject != "" {
			subjects[info.ID] = info.Subject
		}
	}
	return subjects
}

// MissingAddresses returns the members and creators for whom WhatsApp has sent only a LID, and those for whom it has
// sent only a phone number.
func MissingAddresses(groups []Group) (lids, pns []types.JID) {
	seen := make(map[member]bool)
	add := func(p member) {
		p.role = 0
		if (p.lid == 0) == (p.phone == 0) || seen[p] {
			return
		}
		seen[p] = true
		if lid, pn := p.addresses(); p.phone == 0 {
			lids = append(lids, lid)
		} else {
			pns = append(pns, pn)
		}
	}
	for _, g := range groups {
		add(g.creator)
		for _, p := range g.members {
			add(p)
		}
	}
	return lids, pns
}

func text(n *waBinary.Node) string {
	b, _ := n.Content.([]byte)
	return string(b)
}

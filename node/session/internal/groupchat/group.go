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
	about   account.Group // without people
	creator person
	members []person
	extent  extent
}

// extent is how much WhatsApp has said of a group.
type extent uint8

const (
	described extent = iota // all
	listed                  // all but its members
	truncated               // its ID and size
	gone                    // that the account is not in it
)

// person has the addresses that WhatsApp has sent: a LID, a phone number, or both.
type person struct {
	phone, lid uint64 // 0: not sent
	role       uint8  // index in roles
}

var roles = []account.Role{account.IsMember, account.IsAdmin, account.IsCreator}

// Read reads a <group> node. People whom a change has refused, which WhatsApp lists with an error, are no members.
func Read(n *waBinary.Node) Group {
	attrs := n.AttrGetter()
	g := Group{
		about: account.Group{
			ID:      types.NewJID(attrs.OptionalString("id"), types.GroupServer).String(),
			Subject: attrs.OptionalString("subject"), CreatedAt: attrs.OptionalUnixTime("creation"),
		},
		creator: personOf(n.Attrs, "creator", "creator_pn"),
	}
	switch {
	case attrs.OptionalString("error") != "":
		g.extent = gone
	case attrs.OptionalString("truncated") == "true":
		g.extent = truncated
	}
	children := n.GetChildren()
	g.members = make([]person, 0, len(children))
	for i := range children {
		if child := &children[i]; child.Tag != "participant" {
			g.read(child)
		} else if child.Attrs["error"] == nil {
			g.members = append(g.members, member(child.Attrs))
		}
	}
	g.about.Size = cmp.Or(attrs.OptionalInt("size"), len(g.members))
	return g
}

func (g *Group) read(child *waBinary.Node) {
	switch attrs := child.AttrGetter(); child.Tag {
	case "description":
		if body, ok := child.GetOptionalChildByTag("body"); ok {
			g.about.Description = text(&body)
		}
	case "announcement":
		g.about.Announce = true
	case "locked":
		g.about.Locked = true
	case "membership_approval_mode":
		join, ok := child.GetOptionalChildByTag("group_join")
		g.about.JoinApproval = ok && join.AttrGetter().OptionalString("state") == "on"
	case "member_add_mode":
		g.about.MembersAdd = text(child) == string(types.GroupMemberAddModeAllMember)
	case "ephemeral":
		g.about.Disappearing = attrs.OptionalInt("expiration")
	case "linked_parent":
		g.about.Community = attrs.OptionalJIDOrEmpty("jid").String()
	case "parent": // the group is itself a community
		g.about.Community = g.about.ID
	case "suspended":
		g.about.Suspended = true
	}
}

// Gone returns the group of a JID that the account is not in.
func Gone(id string) Group { return Group{about: account.Group{ID: id}, extent: gone} }

func member(attrs waBinary.Attrs) person {
	p := personOf(attrs, "jid", "phone_number", "lid")
	role, _ := attrs["type"].(string)
	p.role = uint8(max(0, slices.Index(roles, account.Role(role))))
	return p
}

// personOf returns the person whose addresses these attributes hold.
func personOf(attrs waBinary.Attrs, keys ...string) (p person) {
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

// addresses returns the JIDs of a person, the zero JID for one that WhatsApp hasn't sent.
func (p person) addresses() (lid, pn types.JID) {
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
	seen := g.about
	if g.creator != (person{}) {
		seen.Owner = people.Someone(g.creator.addresses())
	}
	if g.members == nil {
		return seen
	}
	own := people.Someone(people.Own, people.OwnLID)
	seen.Members = make([]account.Member, len(g.members))
	for i, p := range g.members {
		seen.Members[i] = account.Member{Someone: people.Someone(p.addresses()), Role: roles[p.role]}
		if seen.Members[i].Someone == own {
			seen.Role = roles[p.role]
		}
	}
	return seen
}

// Unnamed returns the people of groups whose phone number or whose LID WhatsApp has not sent, by the other address.
func Unnamed(groups []Group) (lids, pns []types.JID) {
	seen := make(map[person]bool)
	note := func(p person) {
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
		note(g.creator)
		for _, p := range g.members {
			note(p)
		}
	}
	return lids, pns
}

func text(n *waBinary.Node) string {
	b, _ := n.Content.([]byte)
	return string(b)
}

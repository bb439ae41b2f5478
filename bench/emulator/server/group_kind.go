package server

import (
	"maps"

	"go.mau.fi/whatsmeow/types"
)

// GroupKind holds the properties of a group that members can't change.
type GroupKind struct {
	Suspended bool // WhatsApp has suspended the group
	ByPhone   bool // members are addressed by phone number, as in groups not migrated to LIDs
}

// SetGroupKind changes a group's kind, and notifies the members if the group is suspended or reinstated. It returns
// ErrNotFound for an unknown group.
func (s *Server) SetGroupKind(name string, kind GroupKind) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	g, err := s.groupLocked(name)
	if err != nil {
		return err
	}
	prev := g.kind
	g.kind = kind
	switch {
	case kind.Suspended && !prev.Suspended:
		s.notifyGroupLocked(g, g.creator, g.accounts(false), node{Tag: "suspended"})
	case prev.Suspended && !kind.Suspended:
		s.notifyGroupLocked(g, g.creator, g.accounts(false), node{Tag: "unsuspended"})
	}
	return nil
}

func (g *group) addressing() string {
	if g.kind.ByPhone {
		return string(types.AddressingModePN)
	}
	return string(types.AddressingModeLID)
}

// row returns a member's attributes for a member list. They are cached per account, because most are the same in all
// groups and tests create millions of them.
func (g *group) row(m *member) attrs {
	if m.account.memberAttrs == nil {
		m.account.memberAttrs = attrs{"jid": m.LID, "phone_number": m.PN}
	}
	a := m.account.memberAttrs
	if g.kind.ByPhone {
		a = attrs{"jid": m.PN, "lid": m.LID}
	}
	if m.role != roleMember {
		a = maps.Clone(a)
		a["type"] = m.role
	}
	return a
}

// setActor stores an account in a[key], in the group's address form. For a LID, it adds the phone number as key_pn.
func (g *group) setActor(a attrs, key string, person *account) {
	if a[key] = person.PN; !g.kind.ByPhone {
		a[key], a[key+"_pn"] = person.LID, person.PN
	}
}

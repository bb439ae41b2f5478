package server

import (
	"maps"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// WhatsApp identifies people by LID. For accounts that may see a phone number, it adds the number in an attribute that
// ends in _pn, or in phone_number in member lists. Clients treat both as optional. For other accounts it omits them,
// and member lists have a masked number instead.

// HideNumber hides a phone's number from all accounts except those in visibleTo. Lookups of the number still succeed. It
// returns ErrNotFound if any of the numbers isn't registered.
func (s *Server) HideNumber(number string, shownTo []string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return err
	}
	others, err := s.accountsLocked(shownTo)
	if err != nil {
		return err
	}
	a.visibleTo = map[*account]bool{a: true}
	for _, other := range others {
		a.visibleTo[other] = true
	}
	s.hiding = true
	return nil
}

// redactLocked returns the nodes without the phone numbers that an account may not see.
func (s *Server) redactLocked(to *account, nodes []node) []node {
	if !s.hiding {
		return nodes
	}
	redacted := make([]node, len(nodes))
	for i, n := range nodes {
		redacted[i] = s.redactNodeLocked(to, n)
	}
	return redacted
}

func (s *Server) redactNodeLocked(to *account, n node) node {
	n.Attrs = maps.Clone(n.Attrs)
	for key := range n.Attrs {
		if key != "phone_number" && !strings.HasSuffix(key, "_pn") {
			continue
		}
		owner := s.accountLocked(stanza.JID(&n, key))
		if owner == nil || owner.visibleTo == nil || owner.visibleTo[to] {
			continue
		}
		delete(n.Attrs, key)
		if n.Tag == "participant" {
			n.Attrs["display_name"] = masked(owner.PN)
		}
	}
	if children, ok := n.Content.([]node); ok {
		n.Content = s.redactLocked(to, children)
	}
	return n
}

// masked returns a phone number with all but the first two and last two digits masked.
func masked(pn types.JID) string {
	return "+" + pn.User[:2] + strings.Repeat("∙", len(pn.User)-4) + pn.User[len(pn.User)-2:]
}

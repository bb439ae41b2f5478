package server

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// blockEntry is an entry of a blocklist. ids holds the identifier that the client sent, which the list echoes.
type blockEntry struct {
	*account
	ids attrs
}

// identifiers are the attributes, besides the LID, that can identify a blocked person.
var identifiers = []string{"pn_jid", "username", "display_name", "unknown_identifier"}

func (a *account) blocks(other *account) bool {
	return slices.ContainsFunc(a.blocked, func(b blockEntry) bool { return b.account == other })
}

// handleBlocklist applies the requested change, if any, and returns the blocklist. The response omits the entries if
// the client's copy was current before the change.
func (s *Server) handleBlocklist(d *device, n *node, set bool) ([]node, *iqError) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := d.account
	if !set {
		return []node{a.blocklistNode()}, nil
	}
	item, _ := stanza.Child(n, "item")
	if item == nil || stanza.JID(item, "jid").Server != types.HiddenUserServer {
		return nil, badRequest(fmt.Errorf("a block names a LID"))
	}
	other := s.accountLocked(stanza.JID(item, "jid"))
	if other == nil || other == a {
		return nil, errNoItem
	}
	before := a.blocklistHash()
	if iqErr := a.block(other, item); iqErr != nil {
		return nil, iqErr
	}
	s.notifyBlocklistLocked(a, d, before, node{Tag: "item", Attrs: attrs{"jid": other.LID, "action": stanza.Text(item, "action")}})
	if stanza.Text(item, "dhash") == before {
		return []node{{Tag: "list", Attrs: attrs{"matched": "true", "dhash": a.blocklistHash()}}}, nil
	}
	return []node{a.blocklistNode()}, nil
}

// Block blocks a person on the phone of a number. It returns ErrNotFound if either isn't registered.
func (s *Server) Block(number, person string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return err
	}
	other, err := s.accountByNumberLocked(person)
	if err != nil {
		return err
	}

	before := a.blocklistHash()
	_ = a.block(other, &node{Attrs: attrs{"action": "block", "pn_jid": other.PN}}) // the item is valid
	s.notifyBlocklistLocked(a, nil, before, node{Tag: "item", Attrs: attrs{"jid": other.LID, "action": "block"}})
	return nil
}

// block blocks or unblocks other, depending on the item's action.
func (a *account) block(other *account, item *node) *iqError {
	without := slices.DeleteFunc(slices.Clone(a.blocked), func(b blockEntry) bool { return b.account == other })
	switch stanza.Text(item, "action") {
	case "unblock":
		a.blocked = without
		return nil
	case "block":
		ids := attrs{}
		for _, key := range identifiers {
			if value, ok := item.Attrs[key]; ok {
				ids[key] = value
			}
		}
		if len(ids) != 1 {
			return badRequest(fmt.Errorf("a block names one of %v", identifiers))
		}
		a.blocked = append(without, blockEntry{other, ids})
		return nil
	}
	return badRequest(fmt.Errorf("an action is block or unblock"))
}

func (a *account) blocklistNode() node {
	items := []node{}
	for _, b := range a.blocked {
		items = append(items, stanza.With(node{Tag: "item", Attrs: b.ids}, attrs{"jid": b.LID}))
	}
	return node{Tag: "list", Attrs: attrs{"dhash": a.blocklistHash(), "addressing_mode": "lid"}, Content: items}
}

// blocklistHash returns the hash that clients use to compare blocklists.
func (a *account) blocklistHash() string {
	h := sha256.New()
	for _, b := range a.blocked {
		_, _ = h.Write([]byte(b.LID.User))
	}
	return fmt.Sprintf("%x", h.Sum(nil)[:8])
}

// notifyBlocklistLocked notifies the account's other devices of a change made by one device, or by the phone if by is nil.
func (s *Server) notifyBlocklistLocked(a *account, by *device, before string, change node) {
	for _, d := range a.sortedDevices() {
		if d != by {
			s.deliverLocked(d, notification("account_sync", s.nextIDLocked("blocklist"), attrs{"from": a.PN}, node{
				Tag: "blocklist", Attrs: attrs{"dhash": a.blocklistHash(), "prev_dhash": before}, Content: []node{change},
			}))
		}
	}
}

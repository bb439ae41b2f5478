package server

import (
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// A status is a message to status@broadcast. It is encrypted with a sender key, like a group message, but the sender chooses the devices.
// The server stores the account's privacy lists for its clients, and doesn't enforce them.

// nackStatusAddressing is the ack error for a status with the attribute addressing_mode, which only group messages may have.
const nackStatusAddressing = 479

// StatusSettings configures the statuses of an account.
type StatusSettings struct {
	// Privacy is the default audience: "contacts", "whitelist" (only List) or "blacklist" (contacts except List). If it is empty, the
	// user has never chosen one, and the query gets 404.
	Privacy types.StatusPrivacyType `json:"privacy,omitempty"`
	// List holds phone numbers, which the query returns as LIDs if ByLID is set.
	List  []string `json:"list,omitempty"`
	ByLID bool     `json:"by_lid,omitempty"`
	// Stanzas makes the account's linked devices receive statuses as <status> instead of <message>.
	Stanzas bool `json:"stanzas,omitempty"`
	// AllowMixed accepts the account's statuses although they name devices both by number and by LID, as earlier releases do.
	AllowMixed bool `json:"allow_mixed,omitempty"`
}

// statusState is the stored form of StatusSettings.
type statusState struct {
	privacy    types.StatusPrivacyType
	list       []types.JID
	stanzas    bool
	allowMixed bool
}

var statusPrivacyTypes = []types.StatusPrivacyType{
	types.StatusPrivacyTypeContacts, types.StatusPrivacyTypeWhitelist, types.StatusPrivacyTypeBlacklist,
}

// SetStatusSettings replaces an account's settings for statuses. It returns ErrBadInput or ErrNotFound.
func (s *Server) SetStatusSettings(number string, settings StatusSettings) error {
	switch settings.Privacy {
	case types.StatusPrivacyTypeWhitelist, types.StatusPrivacyTypeBlacklist:
	case "", types.StatusPrivacyTypeContacts:
		if len(settings.List) > 0 {
			return fmt.Errorf("%w: a list needs the privacy whitelist or blacklist", ErrBadInput)
		}
	default:
		return fmt.Errorf("%w: privacy %q: want contacts, whitelist or blacklist", ErrBadInput, settings.Privacy)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return err
	}
	listed, err := s.accountsLocked(settings.List)
	if err != nil {
		return err
	}
	a.statuses = statusState{privacy: settings.Privacy, stanzas: settings.Stanzas, allowMixed: settings.AllowMixed}
	for _, person := range listed {
		address := person.PN
		if settings.ByLID {
			address = person.LID
		}
		a.statuses.list = append(a.statuses.list, address)
	}
	return nil
}

// handleStatusPrivacy returns all three lists of an account. The default one is marked, and isn't necessarily the first.
func (s *Server) handleStatusPrivacy(d *device) ([]node, *iqError) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := d.account.statuses
	if state.privacy == "" {
		return nil, errNoItem
	}
	var lists []node
	for _, kind := range statusPrivacyTypes {
		list := node{Tag: "list", Attrs: attrs{"type": string(kind)}}
		if kind == state.privacy {
			var users []node
			for _, address := range state.list {
				users = append(users, node{Tag: "user", Attrs: attrs{"jid": address}})
			}
			list.Attrs["default"], list.Content = "true", users
		}
		lists = append(lists, list)
	}
	return []node{{Tag: "privacy", Content: lists}}, nil
}

// routeStatusLocked delivers a status, or its deletion, to the devices that the stanza names. It returns the error code for the ack, or 0.
func (s *Server) routeStatusLocked(m *envelope) int {
	if stanza.Text(m.node, "addressing_mode") != "" {
		return nackStatusAddressing
	}
	if m.direct == nil || mixesAddresses(m.parts) && !m.sender.statuses.allowMixed {
		return nackBadRequest
	}
	if len(m.parts) == 0 {
		return s.checkPartsLocked(m)
	}
	s.recordMessageLocked(m)
	for _, p := range m.parts {
		recipient := s.accountLocked(p.to)
		if recipient == nil || s.lidLocked(p.to) == m.from || recipient.blocks(m.sender) {
			continue
		}
		n := m.copyFor(s, p)
		if !m.resend() {
			n.Content = m.content(p.to, p.enc, m.direct)
		}
		if p.to.Device != 0 && recipient.statuses.stanzas {
			n.Tag = "status"
		}
		s.deliverToJIDLocked(p.to, n)
	}
	return 0
}

// mixesAddresses reports whether some devices are named by phone number and others by LID.
func mixesAddresses(parts []part) bool {
	return slices.ContainsFunc(parts, func(p part) bool { return p.to.Server != parts[0].to.Server })
}

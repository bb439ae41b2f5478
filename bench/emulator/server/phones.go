package server

import (
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// This file holds the operations that phones call on the server. People and groups are identified by JID, in either
// address form. A device's JID includes its device number.

// Find returns the owner of a JID or phone number, which may be formatted. It returns ErrBadInput for invalid input and
// ErrNotFound if the number isn't registered.
func (s *Server) Find(number string) (Person, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return Person{}, err
	}
	return a.Person, nil
}

// Owner returns the owner of a JID. ok is false if the JID isn't registered.
func (s *Server) Owner(j types.JID) (person Person, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a := s.accountLocked(j); a != nil {
		return a.Person, true
	}
	return Person{}, false
}

// IdentityKey returns the public identity key of the account that a JID belongs to.
func (s *Server) IdentityKey(j types.JID) (key [32]byte, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a := s.accountLocked(j); a != nil {
		return a.phone.Identity().Key(), true
	}
	return key, false
}

// Login returns a linked device's current login number, or 0 if it is offline.
func (s *Server) Login(device types.JID) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d := s.deviceLocked(device); d != nil && d.conn != nil {
		return d.conn.login
	}
	return 0
}

// FindGroup returns the JID of a group, or ErrNotFound.
func (s *Server) FindGroup(name string) (types.JID, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	g, err := s.groupLocked(name)
	if err != nil {
		return types.EmptyJID, err
	}
	return g.jid, nil
}

// IsAdmin reports whether a person is an admin of a group. It returns false for an unknown group.
func (s *Server) IsAdmin(group, person types.JID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	g := s.groups[group.User]
	return g != nil && g.admin(s.accountLocked(person))
}

// DevicesIn returns the LIDs of all devices of a person or of a group's members, including phones.
func (s *Server) DevicesIn(chat types.JID) []types.JID {
	s.mu.Lock()
	defer s.mu.Unlock()
	var members []*account
	if g := s.groups[chat.User]; chat.Server == types.GroupServer && g != nil {
		members = g.accounts(false)
	} else if a := s.accountLocked(chat); a != nil {
		members = []*account{a}
	}
	var out []types.JID
	for _, a := range members {
		out = append(out, a.deviceJIDs(types.HiddenUserServer)...)
	}
	return out
}

// Send delivers a phone's message. It returns the error code for the ack, or 0. The referee doesn't track the ratchets
// of phones.
func (s *Server) Send(from Person, to types.JID, message *node) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	m := &envelope{id: stanza.Text(message, "id"), from: from.LID, sender: s.accounts[from.Number], node: message, to: to}
	m.parseLocked(s, func(types.JID, *node) {})
	return s.routeLocked(m)
}

// Receipt forwards a phone's receipt.
func (s *Server) Receipt(from Person, receipt *node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.forwardReceiptLocked(s.accounts[from.Number], from.LID, receipt)
}

// Reinstalled unlinks all devices of a reinstalled phone. If notify is set, the contacts' devices are notified of the
// new identity key. Otherwise they discover it from the phone's messages and retry receipts.
func (s *Server) Reinstalled(phone Person, notify bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.accounts[phone.Number]
	a.appState = nil
	s.referee.Record(referee.Event{Kind: referee.KindReinstalled, Number: phone.Number})
	for _, d := range a.sortedDevices() {
		s.removeLocked(d, "the phone was installed anew")
	}
	if notify {
		s.announceIdentityLocked(a)
	}
}

// announceIdentityLocked notifies an account's contacts of its new identity key, in both address forms.
func (s *Server) announceIdentityLocked(a *account) {
	for _, subject := range []attrs{{"from": a.PN, "lid": a.LID}, {"from": a.LID}} {
		a.forEachContactDeviceLocked(func(to *device) {
			s.deliverLocked(to, notification("encrypt", s.nextIDLocked("identity"), subject, node{Tag: "identity"}))
		})
	}
}

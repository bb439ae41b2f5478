package server

import (
	"cmp"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// copyFor builds the message stanza for one device.
func (m *envelope) copyFor(s *Server, p part) node {
	a := attrs{
		"from": m.from, "id": m.id, "t": time.Now().Unix(),
		"type": cmp.Or(stanza.Text(m.node, "type"), "text"), "notify": m.name(),
	}
	if edit := stanza.Text(m.node, "edit"); edit != "" {
		a["edit"] = edit
	}
	switch {
	case m.group != nil:
		a["from"], a["participant"], a["participant_pn"], a["addressing_mode"] = m.group.jid, m.from, m.sender.PN, "lid"
	case m.to == types.StatusBroadcastJID:
		a["from"], a["participant"], a["participant_pn"], a["addressing_mode"] = m.to, m.from, m.sender.PN, "lid"
	case s.accountLocked(p.to) == m.sender:
		if stanza.Text(m.node, "category") == "peer" {
			a["category"], a["type"] = "peer", "peer_msg"
			break
		}
		chat := m.target
		if r := s.accountLocked(stanza.JID(m.node, "recipient")); r != nil {
			chat = r // a resend to the sender's own device specifies its chat
		}
		if chat != nil {
			a["recipient"], a["peer_recipient_pn"], a["addressing_mode"] = chat.LID, chat.PN, "lid"
		}
	default:
		a["sender_pn"], a["addressing_mode"] = m.sender.PN, "lid"
	}
	return node{Tag: "message", Attrs: a, Content: m.content(p.to, p.enc)}
}

// noName is the push name of a linked device that has never sent one.
const noName = "-"

// name returns the sender's push name. The server learns a linked device's name only from its presence.
func (m *envelope) name() string {
	if m.device == nil {
		return m.sender.Name
	}
	return cmp.Or(m.device.name, noName)
}

// content returns the children of one device's copy: its ciphertexts, the sender's identity if a ciphertext starts a
// session, and other nodes such as <meta> and <reporting>.
func (m *envelope) content(to types.JID, ciphertexts ...*node) []node {
	if to.Device != 0 && stanza.IsViewOnce(m.node) {
		return []node{{Tag: "unavailable", Attrs: attrs{"type": "view_once"}}} // only phones receive view-once content
	}
	if to.Device != 0 && m.device == nil && stanza.Has(m.node, "unavailable") { // see phone.Unavailable
		return []node{{Tag: "unavailable"}}
	}
	var out []node
	startsSession := false
	for _, enc := range ciphertexts {
		if enc != nil {
			out = append(out, *enc)
			startsSession = startsSession || stanza.Text(enc, "type") == "pkmsg"
		}
	}
	if len(out) == 0 {
		return nil
	}
	for _, child := range m.node.GetChildren() {
		switch child.Tag {
		case "enc", "participants":
			continue // per-device content
		case "tctoken", "cstoken", "unavailable":
			continue // meant for the server only
		case "device-identity":
			if !startsSession {
				continue
			}
		}
		out = append(out, child)
	}
	return out
}

// notification builds a notification stanza. subject holds the attributes that identify what changed.
func notification(kind, id string, subject attrs, content ...node) node {
	n := stanza.With(node{Tag: "notification", Attrs: subject}, attrs{"type": kind, "id": id, "t": time.Now().Unix()})
	n.Content = content
	return n
}

// Deliver sends a stanza to a phone or linked device. An offline device receives it at its next login.
func (s *Server) Deliver(to types.JID, n stanza.Node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.deliverToJIDLocked(to, n)
}

// deliverToJIDLocked sends a stanza to a phone or linked device. It drops stanzas for unknown devices.
func (s *Server) deliverToJIDLocked(to types.JID, n node) {
	if d := s.deviceLocked(to); d != nil {
		s.deliverLocked(d, n)
		return
	}
	if a := s.accountLocked(to); a != nil && to.Device == 0 {
		a.phone.Deliver(n)
	}
}

package server

import (
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// envelope is a message being routed from a device or phone.
type envelope struct {
	id     string
	from   types.JID // LID with device number
	sender *account
	device *device // nil if the phone is the sender
	node   *node
	to     types.JID

	direct *node    // the <enc> of a resend, group message, status or peer message
	parts  []part   // one per addressed device
	group  *group   // set for a group message
	target *account // set for a direct message
}

// part is the ciphertext for one device.
type part struct {
	to  types.JID
	enc *node
}

// parseLocked splits the message into parts and calls visit with each device's ciphertext.
func (m *envelope) parseLocked(s *Server, visit func(types.JID, *node)) {
	m.target = s.accountLocked(m.to)
	if m.to.Server == types.GroupServer {
		m.group = s.groups[m.to.User]
	}
	m.direct, _ = stanza.Child(m.node, "enc")
	if m.resend() {
		// A resend delivers only its top-level <enc>, even if it has participants.
		j := m.to
		if p := stanza.JID(m.node, "participant"); !p.IsEmpty() {
			j = p
		}
		if m.direct != nil {
			m.parts = []part{{j, m.direct}}
			visit(s.lidLocked(j), m.direct)
		}
		return
	}
	if m.to == types.StatusBroadcastJID && m.direct != nil {
		visit(m.to, m.direct)
	}
	participants, _ := stanza.Child(m.node, "participants")
	if participants == nil {
		return
	}
	for _, p := range participants.GetChildren() {
		j := stanza.JID(&p, "jid")
		enc, ok := stanza.Child(&p, "enc")
		if p.Tag != "to" || j.IsEmpty() || !ok {
			continue
		}
		m.parts = append(m.parts, part{j, enc})
		visit(s.lidLocked(j), enc)
	}
}

// resend reports whether the message targets a single device, as the response to a retry receipt or a peer message
// does. Clients mark this in different ways, or only by placing the ciphertext outside <participants>.
func (m *envelope) resend() bool {
	if stanza.Text(m.node, "device_fanout") == "false" || stanza.Text(m.node, "category") == "peer" {
		return true
	}
	if hasParticipants(m.to) {
		return !stanza.JID(m.node, "participant").IsEmpty()
	}
	return m.to.Device != 0 || stanza.Has(m.node, "enc") && !stanza.Has(m.node, "participants")
}

// hasParticipants reports whether the stanzas of a chat name their author or recipient in the attribute participant.
func hasParticipants(chat types.JID) bool {
	return chat.Server == types.GroupServer || chat == types.StatusBroadcastJID
}

// declaredType returns the message's declared type, such as "media image", or "" for text. Clients differ here, so any
// value is accepted.
func (m *envelope) declaredType() string {
	kind, enc := stanza.Text(m.node, "type"), m.direct
	if enc == nil && len(m.parts) > 0 {
		enc = m.parts[0].enc
	}
	if enc != nil {
		if media := stanza.Text(enc, "mediatype"); media != "" {
			return kind + " " + media
		}
	}
	if kind == "text" {
		return ""
	}
	return kind
}

// lidLocked converts a JID to LID form, keeping the device number. It returns the JID of an unknown account unchanged.
func (s *Server) lidLocked(j types.JID) types.JID {
	if a := s.accountLocked(j); a != nil {
		out := a.LID
		out.Device = j.Device
		return out
	}
	return j
}

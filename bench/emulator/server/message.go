package server

import (
	"cmp"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/emulator/vouch"
)

// Error codes in the ack of a rejected message.
const (
	nackBadRequest  = 400 // malformed, or without any recipient
	nackForbidden   = 403 // not a member, not an admin in an announcement group, or sent to a community
	nackNotFound    = 404 // the recipient isn't registered
	nackUnsupported = 479 // this kind of chat isn't emulated
)

// receiveMessage handles a message from a linked device. It passes every ciphertext to the referee, delivers each
// device's copy and acknowledges the message. A rejected message isn't delivered at all.
func (s *Server) receiveMessage(c *conn, d *device, n *node) {
	id, to := stanza.Text(n, "id"), stanza.JID(n, "to")
	if id == "" || to.IsEmpty() {
		d.record.Record(referee.Event{Kind: referee.KindClientError, ID: id, Detail: "message without id or to"})
		return
	}
	if to.Server == types.NewsletterServer {
		s.receiveChannelMessage(c, d, n)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	m := &envelope{id: id, from: d.lid, sender: d.account, device: d, node: n, to: to}
	m.parseLocked(s, func(j types.JID, enc *node) { s.checkCiphertext(c, d, j.SignalAddress().String(), enc, id) })
	if to.Server == types.GroupServer {
		if skmsg, ok := stanza.Child(n, "enc"); ok && stanza.Text(skmsg, "type") == "skmsg" {
			s.checkCiphertext(c, d, to.String(), skmsg, id)
		}
	}
	code := cmp.Or(s.nackLocked(m), s.reachoutLocked(m))
	if code == 0 {
		code = s.buttonsLocked(m)
	}
	if code == 0 {
		code = s.quotaLocked(m)
	}
	if code == 0 && !s.faultMatchesLocked(fault.Swallow, m) {
		code = s.routeLocked(m)
	}
	ack := attrs{"class": "message", "id": id, "from": to, "t": time.Now().Unix()}
	ev := referee.Event{Number: d.account.Number, Device: d.pn.String(), Login: c.login, Peer: to.String(), ID: id}
	if code != 0 {
		ack["error"] = code
		ev.Kind, ev.Code = referee.KindMessageFailed, code
		s.referee.Record(ev)
	} else if hash := s.staleListLocked(m); hash != "" {
		ack["phash"] = hash // makes the client refresh its stale device list
	}
	if m.target != nil && s.accounts[m.target.Number] != m.target {
		ack["refresh_lid"] = "true"
	}
	if code == 0 && s.losesAckLocked(d) {
		ev.Kind = referee.KindLostAck
		s.referee.Record(ev)
		return
	}
	s.ackLocked(c, d, ack)
}

// checkCiphertext passes the referee a ciphertext that a device sent to a Signal address or group.
func (s *Server) checkCiphertext(c *conn, d *device, to string, enc *node, id string) {
	seen := referee.Ciphertext{To: to, Type: stanza.Text(enc, "type"), ID: id, Bytes: stanza.Bytes(enc)}
	if d.record.Sent(c.login, seen) {
		s.log.Warn("ratchet fork", "device", d.pn.String(), "login", c.login)
	}
}

// routeLocked delivers a message. It returns the error code for the ack, or 0.
func (s *Server) routeLocked(m *envelope) int {
	if m.to == types.StatusBroadcastJID {
		return s.routeStatusLocked(m)
	}
	switch m.to.Server {
	case types.DefaultUserServer, types.HiddenUserServer, types.LegacyUserServer:
		if m.target == nil {
			return nackNotFound
		}
	case types.GroupServer:
		if m.group == nil {
			return nackNotFound
		}
		if !m.group.has(m.sender) || m.group.community != nil || !m.group.accepts(m) {
			return nackForbidden
		}
	default:
		return nackUnsupported
	}
	if code := s.checkPartsLocked(m); code != 0 {
		return code
	}
	s.recordMessageLocked(m)
	if m.target != nil && m.target != m.sender {
		m.target.contacts[m.sender] = struct{}{}
		m.sender.contacts[m.target] = struct{}{}
		if m.device == nil { // linked devices issue their tokens explicitly
			m.sender.issueTokenLocked(m.target)
		}
	}
	if m.group != nil && !m.resend() {
		s.fanOutGroupLocked(m)
		return 0
	}
	for _, p := range m.parts {
		if m.target == m.sender || s.accountLocked(p.to) != m.target || !m.target.blocks(m.sender) {
			s.deliverToJIDLocked(p.to, m.copyFor(s, p))
		}
	}
	return 0
}

// accepts reports whether a member may send a message to the group. Everyone may react, even where only admins may write.
func (g *group) accepts(m *envelope) bool {
	return !g.announce || g.admin(m.sender) || stanza.Text(m.node, "type") == "reaction"
}

// checkPartsLocked rejects a message that has no recipient. whatsmeow sends such a message, and reports success, when
// encryption failed for every device.
func (s *Server) checkPartsLocked(m *envelope) int {
	reached := 0
	for _, p := range m.parts {
		if a := s.accountLocked(p.to); a != nil && (a == m.target || m.group != nil) {
			reached++
		}
	}
	if m.group != nil && !m.resend() && m.direct != nil {
		reached++
	}
	if reached > 0 {
		return 0
	}
	ev := referee.Event{Kind: referee.KindEmpty, Number: m.sender.Number, Peer: m.to.String(), ID: m.id}
	if m.device != nil {
		ev.Device = m.device.pn.String()
	}
	s.referee.Record(ev)
	return nackBadRequest
}

// recordMessageLocked reports an accepted message to the referee.
func (s *Server) recordMessageLocked(m *envelope) {
	if m.device == nil && stanza.Text(m.node, "category") == "peer" {
		return // not a user's message
	}
	ev := referee.Event{Number: m.sender.Number, Peer: m.to.String(), ID: m.id, Detail: m.declaredType()}
	if m.device != nil {
		ev.Device = m.device.pn.String()
		if m.device.conn != nil {
			ev.Login = m.device.conn.login
		}
	}
	if m.target != nil {
		ev.Peer = m.target.PN.String()
	}
	m.sender.sent.Message(ev, m.resend())
}

// staleListLocked compares the devices that a direct message was encrypted for with the current ones. If they differ,
// it records the omitted devices and returns the hash of the current list.
func (s *Server) staleListLocked(m *envelope) string {
	if m.target == nil || m.resend() {
		return ""
	}
	want := m.target.deviceJIDs(types.HiddenUserServer)
	if m.target != m.sender {
		want = append(want, m.sender.deviceJIDs(types.HiddenUserServer)...)
	}
	have := map[types.JID]bool{m.from: true}
	for _, p := range m.parts {
		have[s.lidLocked(p.to)] = true
	}
	var missed []string
	for _, j := range want {
		if !have[j] {
			missed = append(missed, j.String())
		}
		delete(have, j)
	}
	if len(missed) == 0 && len(have) == 0 {
		return ""
	}
	if len(missed) > 0 {
		s.referee.Record(referee.Event{
			Kind: referee.KindMissed, Number: m.sender.Number, Peer: m.target.PN.String(), ID: m.id, Detail: strings.Join(missed, " "),
		})
	}
	return vouch.Hash(want)
}

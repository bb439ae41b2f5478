package server

import (
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// nackLocked returns the code with which the nack fault rejects a message, or 0.
func (s *Server) nackLocked(m *envelope) int {
	if !s.faultMatchesLocked(fault.Nack, m) {
		return 0
	}
	if a := s.useFaultLocked(fault.Nack, m.sender.Number); a != nil {
		return int(a.Code)
	}
	return 0
}

// faultMatchesLocked reports whether the sender has a fault of the given kind whose Tag matches a message. Resends and peer messages are
// exempt.
func (s *Server) faultMatchesLocked(kind string, m *envelope) bool {
	f := s.faults.Find(kind, m.sender.Number)
	return f != nil && !m.resend() && (f.Tag == "" || f.Tag == stanza.Text(m.node, "type"))
}

func (s *Server) losesAckLocked(d *device) bool {
	return s.useFaultLocked(fault.LoseAck, d.account.Number) != nil
}

// ackLocked acknowledges a message, twice if the dup_ack fault is active.
func (s *Server) ackLocked(c *conn, d *device, ack attrs) {
	n := node{Tag: "ack", Attrs: ack}
	s.sendLocked(c, n)
	if s.useFaultLocked(fault.DupAck, d.account.Number) != nil {
		d.record.Record(referee.Event{Kind: referee.KindDupAck, Login: c.login, ID: stanza.Text(&n, "id")})
		s.sendLocked(c, n)
	}
}

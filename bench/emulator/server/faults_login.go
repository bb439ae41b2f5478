package server

import (
	"strconv"

	"go.mau.fi/whatsmeow/proto/waWa6"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
)

// closeSilently is a pseudo code that closes the socket without sending a <failure>.
const closeSilently = -1

// rejectedByFault rejects the client if a fault requires it, and reports whether it did. Unpaired clients are rejected
// in the same way as logins.
func (s *Server) rejectedByFault(c *conn, p *waWa6.ClientPayload) bool {
	number := ""
	if p.DevicePairingData == nil {
		number = strconv.FormatUint(p.GetUsername(), 10)
	}
	code, extra := s.loginFault(number, p)
	switch code {
	case 0:
		return false
	case closeSilently:
		s.referee.Record(referee.Event{Kind: referee.KindRefused, Number: number, Detail: "closed by the fault drop"})
		streamEnd(c)
	default:
		s.rejectLogin(c, number, code, extra, "fault")
	}
	return true
}

// loginFault returns the failure code for a login, or 0. An unpaired client has no number, so only faults for
// fault.Everyone apply to it.
func (s *Server) loginFault(number string, p *waWa6.ClientPayload) (int, attrs) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if a := s.useFaultLocked(fault.Fail, number); a != nil {
		return a.Failure()
	}
	if a := s.faults.Find(fault.Ban, number); a != nil {
		return a.Failure()
	}
	if s.faults.Find(fault.Outdated, number) != nil && revision(p) < s.versions.Current {
		return 405, nil
	}
	if s.useFaultLocked(fault.Refuse, number) != nil {
		return 503, nil
	}
	if s.faults.Find(fault.Drop, number) != nil {
		return closeSilently, nil
	}
	return 0, nil
}

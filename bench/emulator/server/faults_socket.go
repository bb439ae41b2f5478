package server

import (
	"net"
	"net/http"
	"time"

	"session-manager/bench/emulator/fault"
)

// applyAwayLocked pauses or resumes each phone according to the away fault.
func (s *Server) applyAwayLocked() {
	for number, a := range s.accounts {
		a.phone.SetAway(s.faults.Find(fault.Away, number) != nil)
	}
}

// sendWithheldLocked sends what the deaf and hold faults withheld to the clients that they no longer affect.
func (s *Server) sendWithheldLocked() {
	for c := range s.conns {
		if c.pairing != nil {
			s.offerCodesLocked(c.pairing)
		}
	}
	for _, account := range s.accounts {
		for _, d := range account.devices {
			if !s.withheldLocked(d) {
				s.flushLocked(d)
			}
		}
	}
}

// withheldLocked reports whether a fault keeps a device's deliveries in its queue.
func (s *Server) withheldLocked(d *device) bool {
	return s.deafLocked(d) || s.faults.Find(fault.Hold, d.account.Number) != nil
}

func (s *Server) deafLocked(d *device) bool {
	return s.faults.Find(fault.Deaf, d.account.Number) != nil
}

func (s *Server) delayLocked(number string) time.Time {
	if a := s.faults.Find(fault.Delay, number); a != nil {
		return time.Now().Add(a.Delay())
	}
	return time.Time{}
}

// upgradeFault returns the HTTP status with which a fault rejects a new connection, or 0. A fault with a count is left for logins, so
// that a node's probes don't use it up.
func (s *Server) upgradeFault(r *http.Request) int {
	s.mu.Lock()
	defer s.mu.Unlock()

	if source, _, _ := net.SplitHostPort(r.RemoteAddr); s.faults.Forbids(source) {
		return http.StatusForbidden
	}
	if a := s.faults.Find(fault.Refuse, ""); a != nil && a.Count == 0 {
		return http.StatusServiceUnavailable
	}
	return 0
}

// dropNumberLocked unregisters and then closes all sockets of a number.
func (s *Server) dropNumberLocked(number string) {
	for c := range s.conns {
		if number != fault.Everyone && (c.device == nil || c.device.account.Number != number) {
			continue
		}
		s.dropLocked(c, "dropped by a fault")
		s.Go(c.Close)
	}
}

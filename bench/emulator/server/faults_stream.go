package server

import (
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
)

// breakStreamsLocked sends the fault's stream error to every socket that the fault applies to.
func (s *Server) breakStreamsLocked(f fault.Fault) {
	for c := range s.conns {
		if c.device == nil || c.replaced || (f.Number != fault.Everyone && c.device.account.Number != f.Number) {
			continue
		}
		s.breakStreamLocked(c, f)
	}
}

// breakAtLocked sends a stream error after closeDelay if a fault is set for this stage of the login.
func (s *Server) breakAtLocked(c *conn, at string) {
	number := c.device.account.Number
	if a := s.faults.Find(fault.StreamError, number); c.replaced || a == nil || a.At != at {
		return
	}
	f := s.useFaultLocked(fault.StreamError, number).Fault
	s.Go(func() {
		select {
		case <-time.After(closeDelay):
		case <-c.Done():
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if !c.replaced {
			s.breakStreamLocked(c, f)
		}
	})
}

func (s *Server) breakStreamLocked(c *conn, f fault.Fault) {
	n := f.StreamError()
	d := c.device
	d.record.Record(referee.Event{Kind: referee.KindStreamError, Login: c.login, Code: int(f.Code), Detail: f.Tag})
	if f.Close != nil && !*f.Close {
		s.sendLocked(c, n)
		return
	}
	s.dropLocked(c, "stream error")
	c.Put(n, time.Time{})
	c.Finish()
}

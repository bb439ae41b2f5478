package server

import (
	"errors"
	"strconv"
	"time"

	"go.mau.fi/whatsmeow/proto/waWa6"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
)

// errLoginRejected ends a connection after the client was sent a login failure.
var errLoginRejected = errors.New("login rejected")

// login authenticates a linked device by its device number and the static Noise key from pairing. It replaces the
// device's existing connection, if any.
func (s *Server) login(c *conn, p *waWa6.ClientPayload, static [32]byte) error {
	number := strconv.FormatUint(p.GetUsername(), 10)
	s.mu.Lock()
	a := s.accounts[number]
	var d *device
	if a != nil {
		d = a.devices[uint16(p.GetDevice())]
	}
	if d == nil || p.GetDevice() > 255 || d.noise != static {
		s.mu.Unlock()
		reason := "no such device"
		if d != nil {
			reason = "another Noise key than at pairing"
		}
		s.rejectLogin(c, number, 401, nil, reason)
		return s.waitEnd(c)
	}
	// The login is an overlap if the old socket is still open. That check depends on the old socket's reader, so it
	// runs without the lock. If yet another socket logs in meanwhile, the check is repeated for that one.
	overlap := false
	for old := d.conn; old != nil; old = d.conn {
		s.mu.Unlock()
		overlap = old.peer == nil || old.peer.Open(old.HasEnded)
		s.mu.Lock()
		if d.conn == old {
			break
		}
	}
	if a.devices[d.number] != d { // unlinked in the meantime
		s.mu.Unlock()
		s.rejectLogin(c, number, 401, nil, "no such device")
		return s.waitEnd(c)
	}
	defer s.mu.Unlock()
	c.passive, c.pulls = p.GetPassive(), p.GetPull()
	s.registerLocked(c, d, overlap)
	if !s.deafLocked(d) {
		s.welcomeLocked(c)
	}
	return nil
}

// registerLocked makes c the device's connection and evicts the previous one. open reports whether that one was still
// open.
func (s *Server) registerLocked(c *conn, d *device, open bool) {
	old, prevLogin := d.conn, 0
	if old != nil {
		old.replaced = true
		prevLogin = old.login
	}
	c.device, c.login, d.conn = d, d.record.Login(prevLogin, open), c
	if old == nil || !open {
		return
	}
	s.log.Info("second login replaced an open connection", "device", d.pn.String(), "login", c.login)
	if !s.deafLocked(d) {
		old.Put(node{Tag: "stream:error", Content: []node{{Tag: "conflict", Attrs: attrs{"type": "replaced"}}}}, time.Time{})
	}
	old.Finish()
}

// welcomeLocked sends <success> and starts delivering the offline queue.
func (s *Server) welcomeLocked(c *conn) {
	c.welcomed = true
	now := time.Now().Unix()
	s.sendLocked(c, node{Tag: "success", Attrs: attrs{
		"t": now, "lid": c.device.lid, "creation": now, "location": "emu", "props": "1", "abprops": "1",
		"display_name": c.device.account.Name,
	}})
	s.breakAtLocked(c, fault.AtLogin)
	s.startOfflineLocked(c, c.device)
	if !c.passive {
		s.breakAtLocked(c, fault.AtActive)
	}
}

// rejectLogin records a rejected login and sends the client the failure.
func (s *Server) rejectLogin(c *conn, number string, code int, extra attrs, reason string) {
	s.referee.Record(referee.Event{Kind: referee.KindRefused, Number: number, Code: code, Detail: reason})
	s.log.Info("login rejected", "number", number, "code", code, "reason", reason)
	s.fail(c, code, extra)
}

// waitEnd reads until the client disconnects, so that the client receives the failure before the socket closes.
func (s *Server) waitEnd(c *conn) error {
	for {
		if _, err := c.Read(); err != nil {
			return errLoginRejected
		}
	}
}

package server

import (
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
)

// Unlink removes a linked device from a phone. The device's client gets a 401 and can never log in again.
func (s *Server) Unlink(number, name string) error {
	j, err := types.ParseJID(name)
	if err != nil || j.Device == 0 {
		return fmt.Errorf("%w: device %q: want a linked device's JID, such as %s:1@s.whatsapp.net", ErrBadInput, name, number)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a, err := s.accountByNumberLocked(number)
	if err != nil {
		return err
	}
	d := a.devices[j.Device]
	if d == nil || (j != d.pn && j != d.lid) {
		return fmt.Errorf("%w: device %s of phone %s", ErrNotFound, name, number)
	}
	s.removeLocked(d, "the phone unlinked it")
	return nil
}

func (s *Server) removeLocked(d *device, reason string) {
	delete(d.account.devices, d.number)
	d.record.Record(referee.Event{Kind: referee.KindUnlinked, Detail: reason})
	if c := d.conn; c != nil {
		deaf := s.deafLocked(d)
		s.dropLocked(c, reason)
		if deaf {
			s.Go(c.Close)
		} else {
			streamError(c, time.Time{}, "401", node{Tag: "conflict", Attrs: attrs{"type": "device_removed"}})
		}
	}
	s.announceLocked(d, "remove")
}

// loggedOut removes a device that has logged itself out. The caller has already responded to the request.
func (s *Server) loggedOut(c *conn, d *device) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d.account.devices[d.number] != d {
		return
	}
	d.conn = nil
	d.record.Logout(c.login, "logged out")
	c.replaced = true
	s.removeLocked(d, "it logged out")
	c.Finish()
}

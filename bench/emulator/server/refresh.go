package server

import (
	"fmt"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/referee"
)

// Since July 2026, WhatsApp asks some unpaired clients for a new secret, usually after a phone has scanned the first
// one. The client then shows the same reference with the new secret. Scanning a code with an old secret fails on the
// phone, and the client isn't notified.
//
// How the real server recognizes an old secret isn't public. The emulator remembers the secrets that were scanned.

// RefreshSecret asks clients for a new secret. If shown is set, it asks the client that displays that code and retires
// the code's secret. Otherwise it asks the client that requested a pairing code for the phone or, failing that, all
// unpaired clients. It returns ErrConflict if there is no such client.
func (s *Server) RefreshSecret(phone Person, shown *QR) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	const tag = "companion_reg_refresh"
	if shown != nil {
		p := s.refs[shown.Ref]
		if p == nil {
			return fmt.Errorf("%w: no client shows this code: its socket has closed, or it is another server's", ErrConflict)
		}
		s.refreshLocked(p, shown.Secret, tag)
		return nil
	}
	waiting := make(map[*pairing]struct{})
	for _, p := range s.refs {
		waiting[p] = struct{}{}
	}
	if p := s.codes[phone.Number]; p != nil {
		waiting = map[*pairing]struct{}{p: {}}
	}
	if len(waiting) == 0 {
		return fmt.Errorf("%w: no client waits to be linked", ErrConflict)
	}
	for p := range waiting {
		s.refreshLocked(p, nil, tag)
	}
	return nil
}

func (p *pairing) isRetired(secret []byte) bool {
	_, retired := p.retired[string(secret)]
	return retired
}

// refreshLocked asks a client for a new secret. retired is the secret on its screen, if known. Clients must accept both
// tags that WhatsApp uses.
func (s *Server) refreshLocked(p *pairing, retired []byte, tag string) {
	p.refreshed = true
	if retired != nil {
		if p.retired == nil {
			p.retired = make(map[string]struct{})
		}
		p.retired[string(retired)] = struct{}{}
	}
	s.referee.Record(referee.Event{Kind: referee.KindRefresh, Number: p.code.number, Detail: tag})
	s.sendLocked(p.conn, notification("companion_reg_refresh", s.nextIDLocked("refresh"), attrs{"from": types.ServerJID}, node{Tag: tag}))
}

// RefreshAfterReply asks the client for a new secret after the phone has replied, if Options.RefreshCodes is set.
// WhatsApp does this too, and the client must keep the secret that it agreed on with the phone.
func (c *Companion) RefreshAfterReply() {
	c.s.mu.Lock()
	defer c.s.mu.Unlock()
	if c.s.options.RefreshCodes {
		c.s.refreshLocked(c.p, nil, "companion_reg_refresh")
	}
}

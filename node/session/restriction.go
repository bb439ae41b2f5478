package session

import (
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// codeBanned is WhatsApp's code for a temporary ban.
const codeBanned = 402

// banned records the end of a temporary ban.
func (s *Session) banned(e *events.TemporaryBan) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.bannedUntil = time.Time{}
	if e.Expire > 0 {
		s.bannedUntil = time.Now().Add(e.Expire)
	}
}

// restriction returns the payload of session.restriction for a banned or locked account.
func (s *Session) restriction(now account.Snapshot) []byte {
	switch now.Restriction.Code {
	case 0:
		s.mu.Lock()
		until := s.bannedUntil
		s.mu.Unlock()
		return payload.Restriction("banned", true, codeBanned, now.LastError.Message, until)
	case int(events.ConnectFailureMainDeviceGone):
		return payload.Restriction("locked", true, now.Restriction.Code, now.Restriction.Reason, time.Time{})
	}
	return payload.Restriction("banned", true, now.Restriction.Code, now.Restriction.Reason, time.Time{})
}

package session

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
)

// replayOrReject returns the earlier result if m repeats a request that was delivered, and otherwise the error why. Unlike sentBefore, it
// also recognizes the retry of a request without an idempotency key.
func (s *Session) replayOrReject(ctx context.Context, m *account.Message, why error) (sent account.Sent, err error) {
	if !autokey.Is(m.Key) || !s.bodies.isOpen(m.Key, m.BodyHash) {
		return s.sentBefore(ctx, m, why)
	}
	if err := s.queue(ctx); err != nil {
		return account.Sent{}, err
	}
	defer func() { <-s.sending }()
	body, err := s.bodies.begin(ctx, m.Key, m.BodyHash)
	if err != nil {
		return account.Sent{}, err
	}
	defer func() { s.bodies.end(body, false, err) }()
	m.Key = body.keys[0]
	return s.sentBefore(ctx, m, why)
}

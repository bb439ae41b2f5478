package send

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

// IsRetry reports whether a message may have been sent already.
func (s *Sender) IsRetry(ctx context.Context, m *account.Message) (bool, error) {
	if autokey.Is(m.Key) {
		return s.Unconfirmed.isOpen(m.Key, m.BodyHash), nil
	}
	_, ok, err := s.store.StoredSend(ctx, m.Key)
	return ok, err
}

// Answered reports that a caller without a key has received the answer. A previous owner may have sent that answer, so the
// report may come at any time, even before this session has read the store.
func (s *Sender) Answered(key string) {
	if stored, ok := s.Unconfirmed.report(key); ok {
		s.store.Told(stored)
	}
}

// LoadUnconfirmed takes over the sends whose callers got no response from a previous owner. Call it after the device has been loaded.
func (s *Sender) LoadUnconfirmed() {
	for _, key := range s.Unconfirmed.add(s.store.Open()) {
		s.store.Told(key)
	}
}

// replayOrReject returns the earlier result if m repeats a request that was delivered, and otherwise the error why. Unlike sentBefore, it
// also recognizes the retry of a request without an idempotency key.
func (s *Sender) replayOrReject(ctx context.Context, m *account.Message, why error) (sent account.Sent, err error) {
	if !autokey.Is(m.Key) || !s.Unconfirmed.isOpen(m.Key, m.BodyHash) {
		return s.sentBefore(ctx, m, why)
	}
	if err := s.AcquireTurn(ctx); err != nil {
		return account.Sent{}, err
	}
	defer s.ReleaseTurn()
	body, err := s.Unconfirmed.Begin(ctx, m.Key, m.BodyHash)
	if err != nil {
		return account.Sent{}, err
	}
	defer func() { s.Unconfirmed.End(body, false, err) }()
	m.Key = body.keys[0]
	return s.sentBefore(ctx, m, why)
}

// sentBefore handles a message that can't be sent because of why. An earlier request may have sent it under the same key. If why is nil,
// the message can be sent, and is, unless Sent.Replayed is true.
func (s *Sender) sentBefore(ctx context.Context, m *account.Message, why error) (account.Sent, error) {
	if conn.IsOwnershipError(why) || errors.Is(why, account.ErrStoreUnavailable) {
		return account.Sent{}, why
	}
	standing, ok, err := s.store.StoredSend(ctx, m.Key)
	switch {
	case err != nil || !ok:
		return account.Sent{}, why
	case standing.BodyHash != m.BodyHash:
		return account.Sent{}, account.ErrKeyReused
	case !standing.Done && why == nil:
		return account.Sent{}, nil
	case !standing.Done:
		return account.Sent{}, fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, why)
	}
	return account.Sent{MessageID: standing.MessageID, Timestamp: standing.Timestamp, Replayed: true}, nil
}

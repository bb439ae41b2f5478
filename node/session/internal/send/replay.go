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
		return s.Unconfirmed.isRetry(m.Key, m.BodyHash), nil
	}
	_, ok, err := s.store.StoredSend(ctx, m.Key)
	return ok, err
}

// ResponseDelivered records that a caller without an idempotency key has received its response. A previous owner may
// have sent that response, so the call may come at any time, even before this session has read the store.
func (s *Sender) ResponseDelivered(key string) {
	if stored, ok := s.Unconfirmed.confirm(key); ok {
		s.store.MarkResponseDelivered(stored)
	}
}

// LoadUnconfirmed takes over the sends whose callers got no response from a previous owner. Call it after the device has been loaded.
func (s *Sender) LoadUnconfirmed() {
	for _, key := range s.Unconfirmed.load(s.store.Open()) {
		s.store.MarkResponseDelivered(key)
	}
}

// replayOrReject returns the earlier result if m repeats a request that was delivered, and otherwise cause. Unlike
// replayStored, it also recognizes the retry of a request without an idempotency key.
func (s *Sender) replayOrReject(ctx context.Context, m *account.Message, cause error) (sent account.Sent, err error) {
	if !autokey.Is(m.Key) || !s.Unconfirmed.isRetry(m.Key, m.BodyHash) {
		return s.replayStored(ctx, m, cause)
	}
	if err := s.Lock(ctx); err != nil {
		return account.Sent{}, err
	}
	defer s.Unlock()
	body, err := s.Unconfirmed.Begin(ctx, m.Key, m.BodyHash)
	if err != nil {
		return account.Sent{}, err
	}
	defer func() { s.Unconfirmed.End(body, false, err) }()
	m.Key = body.keys[0]
	return s.replayStored(ctx, m, cause)
}

// replayStored returns the result of an earlier request with the same key, for a message that can't be sent because of
// cause. If there was no such request, it returns cause. With a nil cause it only checks: the caller should send the
// message unless there is an error or Sent.Replayed is true.
func (s *Sender) replayStored(ctx context.Context, m *account.Message, cause error) (account.Sent, error) {
	if conn.IsOwnershipError(cause) || errors.Is(cause, account.ErrStoreUnavailable) {
		return account.Sent{}, cause
	}
	existing, ok, err := s.store.StoredSend(ctx, m.Key)
	switch {
	case err != nil && isRuleError(cause): // the message may have been delivered
		return account.Sent{}, err
	case err != nil || !ok:
		return account.Sent{}, cause
	case existing.BodyHash != m.BodyHash:
		return account.Sent{}, account.ErrKeyReused
	case !existing.Acked && cause == nil:
		return account.Sent{}, nil
	case !existing.Acked && reportsCause(m, cause):
		return account.Sent{}, cause
	case !existing.Acked:
		return account.Sent{}, fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, cause)
	}
	sent := account.Sent{MessageID: existing.MessageID, Timestamp: existing.Timestamp, Replayed: true}
	if m.Album != nil {
		return s.replayAlbum(ctx, m, sent, cause)
	}
	return sent, nil
}

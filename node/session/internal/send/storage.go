package send

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/session/internal/optout"
)

// StorageLimit limits what the account stores in the database.
type StorageLimit interface {
	// CheckStorage returns ErrStorageFull if the account may send no new messages.
	CheckStorage(ctx context.Context) error
}

// checkStorage returns ErrStorageFull if the storage limit rejects a message. Items of the outbox pass, because they may be what fills the
// account. So does the retry of a stored send, which must be able to complete.
func (s *Sender) checkStorage(ctx context.Context, m *account.Message) error {
	if m.OutboxID != "" || optout.Exempts(m) {
		return nil
	}
	full := s.storage.CheckStorage(ctx)
	if full == nil || autokey.Is(m.Key) { // without a key, a repeated body may also be a new message
		return full
	}
	if isRetry, err := s.IsRetry(ctx, m); isRetry || err != nil {
		return err
	}
	return full
}

package device

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// Secrets are sealed immediately before the statement that stores them, and opened immediately after the one that reads them. Caches and
// pending writes hold only plaintexts, because the store's mode may change while they wait.

// The columns that are sealed in place. packedkeys.go covers the keys of devices and prekeys.
const (
	sessionColumn       seal.Column = "whatsmeow_sessions.session"
	senderKeyColumn     seal.Column = "whatsmeow_sender_keys.sender_key"
	syncKeyColumn       seal.Column = "whatsmeow_app_state_sync_keys.key_data"
	messageSecretColumn seal.Column = "whatsmeow_message_secrets.key"
	tokenColumn         seal.Column = "whatsmeow_privacy_tokens.token"
	saltColumn          seal.Column = "whatsmeow_nct_salt.salt"
	bufferedColumn      seal.Column = "whatsmeow_event_buffer.plaintext"
	TextColumn          seal.Column = "whatsmeow_retry_buffer.plaintext"
)

// withSealing calls write, which stores secrets in the form that w gives them. It returns the error of write unchanged, and translates
// its own.
func withSealing(ctx context.Context, guard *fence.Guard, write func(w seal.Write) error) error {
	if err := guard.Check(); err != nil { // a former owner must not create a key for an account that may have been deleted
		return guard.Fail(ctx, err)
	}
	limited, cancel := context.WithTimeout(ctx, guard.DB.Timeout)
	w, err := guard.Sealer.Begin(limited)
	cancel()
	if errors.Is(err, seal.ErrCorrupt) { // nothing can be stored, so whatsmeow must not acknowledge a message (rule 12)
		err = fmt.Errorf("%w: %w", account.ErrStoreFailed, err)
	}
	if err != nil {
		return guard.Fail(ctx, err)
	}
	defer w.End()
	return write(w)
}

// transactSealing is like withSealing, and runs write in a fenced transaction.
func transactSealing(ctx context.Context, guard *fence.Guard, write func(ctx context.Context, w seal.Write) error) error {
	return withSealing(ctx, guard, func(w seal.Write) error {
		return guard.Transact(ctx, func(ctx context.Context) error { return write(ctx, w) })
	})
}

// readSecret is like fence.Read, and opens the value that read returns.
func readSecret(ctx context.Context, guard *fence.Guard, column seal.Column, read func(context.Context) ([]byte, error)) ([]byte, error) {
	return fence.Read(ctx, guard, func(ctx context.Context) ([]byte, error) {
		stored, err := read(ctx)
		if err != nil {
			return nil, err
		}
		return guard.Sealer.Open(ctx, column, stored)
	})
}

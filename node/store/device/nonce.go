package device

import (
	"context"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// Nonce returns the secret with which the device deletes history chunks from the media hosts, or "" if the phone has sent none.
func (h *History) Nonce(ctx context.Context) (string, error) {
	s, err := h.container.currentStores()
	if err != nil {
		return "", err
	}
	return fence.Read(ctx, s.guard, func(ctx context.Context) (nonce string, err error) {
		const query = "SELECT COALESCE(MAX(companion_meta_nonce), '') FROM whatsmeow_device WHERE jid = $1"
		err = s.guard.DB.QueryRow(ctx, query, s.inner.JID).Scan(&nonce)
		return nonce, err
	})
}

// PutNonce stores what Nonce returns. It skips a value that the database rejects.
func (h *History) PutNonce(ctx context.Context, nonce string) error {
	s, err := h.container.currentStores()
	if err != nil {
		return err
	}
	return database.IgnoreRejected(s.guard.Transact(ctx, func(ctx context.Context) error {
		_, err := s.guard.DB.Exec(ctx, "UPDATE whatsmeow_device SET companion_meta_nonce = $2 WHERE jid = $1", s.inner.JID, nonce)
		return err
	}))
}

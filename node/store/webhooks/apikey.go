package webhooks

import (
	"context"
	"errors"

	"session-manager/node/account"
)

// ReplaceAPIKey gives all Chatwoot bridges of one API key to another, given the references to both.
func (s *Store) ReplaceAPIKey(ctx context.Context, from, to string) error {
	all, err := s.queryWebhooks(ctx, webhookColumns) // the reference may be encrypted
	if err != nil {
		return s.db.WrapError(err)
	}

	for _, w := range all {
		if w.Chatwoot.APIKey != from {
			continue
		}
		_, err := s.ChangeWebhook(ctx, w.ID, func(w *account.Webhook) error {
			w.Chatwoot.APIKey = to
			return nil
		})
		if err != nil && !errors.Is(err, account.ErrNoWebhook) {
			return err
		}
	}
	return nil
}

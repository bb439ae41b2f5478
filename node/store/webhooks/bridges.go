package webhooks

import (
	"context"

	"session-manager/node/account"
)

// EnabledBridges returns the enabled Chatwoot bridges of all accounts. It reads every webhook, because the format may be encrypted.
func (s *Store) EnabledBridges(ctx context.Context) (bridges []account.Webhook, err error) {
	const pageSize = 1000

	for after := ""; ; {
		page, err := s.queryWebhooks(ctx, webhookColumns+"WHERE id > $1 ORDER BY id LIMIT $2", after, pageSize)
		if err != nil {
			return nil, s.db.WrapError(err)
		}

		for _, w := range page {
			after = w.ID
			if w.Enabled && w.Format == account.FormatChatwoot {
				bridges = append(bridges, w)
			}
		}
		if len(page) < pageSize {
			return bridges, nil
		}
	}
}

package webhooks

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Failing returns the webhooks whose deliveries fail, or that were disabled because their endpoint is gone. It leaves out those that a
// caller has paused or disabled. among lists their accounts; nil selects all webhooks, including those for all accounts.
func (s *Store) Failing(ctx context.Context, among []ownership.Cliente) (failing account.Sample[account.Webhook], err error) {
	const pageSize = 1000
	for after := ""; ; {
		filter, args := database.AmongAccounts(among, after, pageSize)
		page, err := s.queryWebhooks(ctx, webhookColumns+"WHERE (failing_since <> 0 OR NOT active) AND id > $1 AND "+filter+
			" ORDER BY id LIMIT $2", args...)
		if err != nil {
			return failing, s.db.WrapError(err)
		}
		for _, w := range page {
			if after = w.ID; w.IsGone() || w.Enabled && !w.Paused {
				failing.Add(w)
			}
		}
		if len(page) < pageSize {
			return failing, nil
		}
	}
}

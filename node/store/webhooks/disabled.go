package webhooks

import (
	"context"

	"session-manager/node/ownership"
)

// inactivePageSize is how many webhooks CountGone holds in memory at a time.
const inactivePageSize = 100

// CountGone returns, for each account, how many of its webhooks are disabled because their endpoint is gone. The reason is part of the
// configuration, which may be encrypted, so CountGone reads all webhooks that aren't active.
func (s *Store) CountGone(ctx context.Context) (map[ownership.Cliente]int, error) {
	counts := make(map[ownership.Cliente]int)
	for after := ""; ; {
		page, err := s.queryWebhooks(ctx, webhookColumns+"WHERE NOT active AND id > $1 ORDER BY id LIMIT $2", after, inactivePageSize)
		if err != nil {
			return nil, s.db.WrapError(err)
		}
		for _, w := range page {
			if after = w.ID; w.IsGone() {
				counts[ownership.Cliente(w.Cliente)]++
			}
		}
		if len(page) < inactivePageSize {
			return counts, nil
		}
	}
}

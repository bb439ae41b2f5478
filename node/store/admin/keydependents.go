package admin

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// KeyDependents counts, by account, what acts on behalf of the key that ref refers to. It reads all queued items and all webhooks.
func (s *Keys) KeyDependents(ctx context.Context, ref string) (map[ownership.Cliente]account.KeyDependents, error) {
	bridges, err := s.webhooks.EnabledBridges(ctx) // their references may be encrypted
	if err != nil {
		return nil, err
	}

	byAccount := make(map[ownership.Cliente]account.KeyDependents)
	for _, w := range bridges {
		if c := ownership.Cliente(w.Cliente); w.Chatwoot.APIKey == ref {
			byAccount[c] = byAccount[c].Plus(account.KeyDependents{Bridges: 1})
		}
	}

	// The first two conditions select the index outbox_items_deadline. The tokens of a linked account are used up.
	rows, err := s.db.Query(ctx, `SELECT cliente, count(*), 0 FROM outbox_items
		WHERE finished_at = 0 AND message IS NOT NULL AND state = 'queued' AND api_key = $1 GROUP BY cliente
		UNION ALL
		SELECT t.cliente, 0, count(*) FROM link_tokens t LEFT JOIN clientes c ON c.cliente = t.cliente
		WHERE t.api_key = $1 AND t.expires_at > $2 AND c.jid IS NULL GROUP BY t.cliente`, ref, database.Micros(time.Now()))
	if err != nil {
		return nil, s.db.WrapError(err)
	}
	defer rows.Close()

	for rows.Next() {
		var c ownership.Cliente
		var found account.KeyDependents
		if err := rows.Scan(&c, &found.QueuedItems, &found.LinkingURLs); err != nil {
			return nil, s.db.WrapError(err)
		}
		byAccount[c] = byAccount[c].Plus(found)
	}
	return byAccount, s.db.WrapError(rows.Err())
}

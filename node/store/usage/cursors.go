package usage

import (
	"context"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Webhooks reads the settings of webhooks, which may be encrypted.
type Webhooks interface {
	// Webhooks returns the webhooks that belong to one of the accounts or have one of the IDs.
	Webhooks(ctx context.Context, clientes []ownership.Cliente, ids []string) ([]account.Webhook, error)
}

// cursorsSQL reads the cursors in the log of account $1 that precede sequence number $2. Paused and disabled webhooks count too, because
// events queue for them.
const cursorsSQL = `SELECT w.id, COALESCE(d.sequence, 0)
	FROM webhooks w LEFT JOIN webhook_cursors d ON d.webhook = w.id AND d.cliente = $1::bigint
	WHERE w.cliente IN (0, $1::bigint) AND COALESCE(d.sequence, 0) < $2::bigint`

// readCursors records which events the account's webhooks have yet to read.
func (m *measurement) readCursors(ctx context.Context) error {
	if m.limit == 0 {
		return nil
	}

	cursors := make(map[string]int64)
	err := m.tracker.inTurn(ctx, func(ctx context.Context) error {
		rows, err := m.tracker.db.Query(ctx, cursorsSQL, m.cliente, m.needed.last)
		list, err := dbutil.NewRowIterWithError(rows, scanCursor, err).AsList()
		for _, c := range list {
			cursors[c.Webhook] = c.Sequence
		}
		return err
	})
	if err != nil || len(cursors) == 0 {
		return err
	}

	ctx, cancel := context.WithTimeout(ctx, m.tracker.db.Timeout)
	defer cancel()

	webhooks, err := m.tracker.webhooks.Webhooks(ctx, nil, slices.Collect(maps.Keys(cursors)))
	for _, w := range webhooks {
		m.needed.readers = append(m.needed.readers, reader{&w, cursors[w.ID]})
	}
	return err
}

func scanCursor(row dbutil.Scannable) (c account.Cursor, err error) {
	err = row.Scan(&c.Webhook, &c.Sequence)
	return c, err
}

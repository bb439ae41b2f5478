package webhooks

import (
	"context"

	"session-manager/node/ownership"
)

// countHoldsSQL counts nothing unless the hold of account $2 is among those in a row.
const countHoldsSQL = `SELECT count(*), NOT EXISTS (
		SELECT 1 FROM clientes WHERE desired <> 'deleted' AND cliente NOT IN (SELECT cliente FROM webhook_holds WHERE webhook = $1))
	FROM webhook_holds WHERE webhook = $1 AND in_a_row
	AND EXISTS (SELECT 1 FROM webhook_holds WHERE webhook = $1 AND cliente = $2 AND in_a_row)`

// HoldAccount records that a webhook's endpoint has responded with 410 to an account's event, unless the account is being deleted. inARow
// is the number of holds that have begun since the last ReleaseAccount, or 0 if this isn't one of them. isAll means that every account is
// held.
func (s *Store) HoldAccount(ctx context.Context, id string, c ownership.Cliente) (inARow int, isAll bool, err error) {
	_, err = s.db.Exec(ctx, `INSERT INTO webhook_holds (webhook, cliente, in_a_row)
		SELECT w.id, c.cliente, true FROM webhooks w, clientes c WHERE w.id = $1 AND c.cliente = $2 AND c.desired <> 'deleted'
		ON CONFLICT (webhook, cliente) DO NOTHING`, id, int64(c))
	if err == nil { // the count follows the commit, so the last of several concurrent calls sees all holds
		err = s.db.QueryRow(ctx, countHoldsSQL, id, int64(c)).Scan(&inARow, &isAll)
	}
	return inARow, isAll, s.db.WrapError(err)
}

// ReleaseAccount ends an account's hold, if it has one, and restarts the count of holds in a row.
func (s *Store) ReleaseAccount(ctx context.Context, id string, c ownership.Cliente) error {
	_, err := s.db.Exec(ctx, "DELETE FROM webhook_holds WHERE webhook = $1 AND cliente = $2", id, int64(c))
	if err == nil {
		_, err = s.db.Exec(ctx, "UPDATE webhook_holds SET in_a_row = false WHERE webhook = $1 AND in_a_row", id)
	}
	return s.db.WrapError(err)
}

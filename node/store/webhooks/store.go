package webhooks

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/purge"
	"session-manager/node/store/seal"
)

// Webhooks are independent of ownership: any node may change them.

var (
	//go:embed statements/place_cursors.sql
	placeCursorsSQL string
	//go:embed statements/cursors_since.sql
	cursorsSinceSQL string
	//go:embed statements/measure_webhook.sql
	measureWebhookSQL string
	//go:embed statements/count_webhook.sql
	countWebhookSQL string
)

// Store reads and changes the configuration of webhooks.
type Store struct {
	// RequireVersion applies the version rule to a webhook, in the transaction that stores it. By default, all are allowed.
	RequireVersion func(ctx context.Context, w *account.Webhook) error

	db      *database.Client
	keyring *seal.Keyring
}

// NewStore returns the webhooks in db.
func NewStore(db *database.Client, keyring *seal.Keyring) *Store {
	return &Store{db: db, keyring: keyring, RequireVersion: func(context.Context, *account.Webhook) error { return nil }}
}

const webhookColumns = `SELECT id, cliente, config, failing_since, last_answer,
	EXISTS (SELECT 1 FROM plans p WHERE p.cliente = webhooks.cliente AND p.suspended_at > 0),
	(SELECT json_agg(h.cliente::bigint) FROM webhook_holds h WHERE h.webhook = webhooks.id GROUP BY h.webhook),
	EXISTS (SELECT 1 FROM webhook_holds h WHERE h.webhook = webhooks.id AND h.in_a_row)
	FROM webhooks `

// Webhooks returns all webhooks of the given accounts and those with the given IDs, including paused and disabled ones. Account 0 has
// the webhooks for all accounts.
func (s *Store) Webhooks(ctx context.Context, clientes []ownership.Cliente, ids []string) ([]account.Webhook, error) {
	found, err := s.queryWebhooks(ctx, webhookColumns+"WHERE cliente = ANY ($1::bigint[]) OR id = ANY ($2::text[])",
		database.ClienteList(clientes), append([]string{}, ids...))
	return found, s.db.WrapError(err)
}

// ListWebhooks returns up to limit webhooks of one account, ordered by ID, after skipping offset of them.
func (s *Store) ListWebhooks(ctx context.Context, c ownership.Cliente, offset int64, limit int) ([]account.Webhook, error) {
	// The subquery sorts only IDs, which is cheaper than sorting the configurations.
	page, err := s.queryWebhooks(ctx, webhookColumns+`WHERE id IN (
		SELECT id FROM webhooks WHERE cliente = $1 ORDER BY id LIMIT $2 OFFSET $3) ORDER BY id`, int64(c), limit, offset)
	return page, s.db.WrapError(err)
}

// Webhook returns one webhook, or account.ErrNoWebhook.
func (s *Store) Webhook(ctx context.Context, id string) (account.Webhook, error) {
	w, _, err := s.readWebhook(ctx, id)
	if errors.Is(err, sql.ErrNoRows) {
		return w, account.ErrNoWebhook
	}
	return w, s.db.WrapError(err)
}

// PutWebhook stores a new webhook and its cursors. Delivery starts at from. It fails with account.ErrDeleted while the
// data of its account is being deleted, and with account.ErrTooManyWebhooks if the account has reached its limit.
func (s *Store) PutWebhook(ctx context.Context, w account.Webhook, from account.StartPoint) (err error) {
	for n := int64(database.DeleteBatchSize); n >= database.DeleteBatchSize; { // a deleted webhook with this ID may have left dead letters
		if n, err = purge.DeleteDeadLetters(ctx, s.db, w.ID, database.DeleteBatchSize); err != nil {
			return s.db.WrapError(err)
		}
	}
	putCursors := func(ctx context.Context) error {
		_, err := s.db.Exec(ctx, placeCursorsSQL, w.ID, w.Cliente, from.Sequence)
		return err
	}
	if from.Sequence == 0 && !from.Time.IsZero() {
		if putCursors, err = s.cursorsSince(ctx, w, from.Time); err != nil {
			return s.db.WrapError(err)
		}
	}
	return s.db.WrapError(s.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := fence.CheckNotDeleted(ctx, s.db, ownership.Cliente(w.Cliente)); err != nil {
			return err
		}
		if err := s.checkRoom(ctx, w.Cliente); err != nil {
			return err
		}
		if err := s.RequireVersion(ctx, &w); err != nil {
			return err
		}
		write, err := s.keyring.Sealer(ownership.Cliente(w.Cliente)).Begin(ctx)
		if err != nil {
			return err
		}
		defer write.End() // a change of the mode also waits for open transactions
		config, err := encodeWebhook(write, w)
		if err != nil {
			return err
		}
		_, err = s.db.Exec(ctx, "INSERT INTO webhooks (id, cliente, active, config) VALUES ($1, $2, $3, $4)",
			w.ID, w.Cliente, w.Enabled && !w.Paused, config)
		if err != nil {
			return err
		}
		return putCursors(ctx)
	}))
}

// lockAccountSQL serializes the creation of one account's webhooks until the transaction ends. The account may have no row that
// could be locked instead. Accounts whose IDs give the same lock only wait for each other.
const lockAccountSQL = "SELECT pg_advisory_xact_lock('webhooks'::regclass::int, ($1::bigint % 2147483647)::int)"

// checkRoom returns account.ErrTooManyWebhooks unless the current transaction may add a webhook to the account.
func (s *Store) checkRoom(ctx context.Context, cliente int64) error {
	if s.db.Dialect == dbutil.Postgres { // SQLite runs one writing transaction at a time
		if _, err := s.db.Exec(ctx, lockAccountSQL, cliente); err != nil {
			return err
		}
	}
	var n int
	err := s.db.QueryRow(ctx, "SELECT count(*) FROM webhooks WHERE cliente = $1", cliente).Scan(&n)
	if err == nil && n >= account.MaxWebhooks {
		return account.ErrTooManyWebhooks
	}
	return err
}

// cursorsSince finds the position of a time in each log, and returns a function that stores these cursors. The search
// runs before the caller's transaction, because there may be very many logs. New events come after these positions. A
// log that starts in the meantime gets no cursor, so it is read from its beginning.
func (s *Store) cursorsSince(
	ctx context.Context, w account.Webhook, since time.Time,
) (putCursors func(ctx context.Context) error, err error) {
	type row struct{ cliente, sequence int64 }
	rows, err := s.db.Query(ctx, cursorsSinceSQL, w.Cliente, database.Micros(since))
	list, err := dbutil.ConvertRowFn[row](func(from dbutil.Scannable) (r row, err error) {
		return r, from.Scan(&r.cliente, &r.sequence)
	}).NewRowIter(rows, err).AsList()
	clientes, sequences := make([]int64, len(list)), make([]int64, len(list))
	for i, r := range list {
		clientes[i], sequences[i] = r.cliente, r.sequence
	}
	return func(ctx context.Context) error {
		if len(list) == 0 {
			return nil
		}
		_, err := s.db.Exec(database.Typed(ctx), `INSERT INTO webhook_cursors (cliente, webhook, sequence) SELECT l.cliente, $1::text, l.sequence
			FROM unnest($2::bigint[], $3::bigint[]) AS l (cliente, sequence)`, w.ID, clientes, sequences)
		return err
	}, err
}

// ChangeWebhook applies change to a webhook while it is locked, and returns the result. If change fails, nothing is
// stored and its error is returned. change may be called more than once. If there is no such webhook, the error is
// account.ErrNoWebhook.
func (s *Store) ChangeWebhook(ctx context.Context, id string, change func(*account.Webhook) error) (w account.Webhook, err error) {
	if w, err = s.Webhook(ctx, id); err != nil {
		return account.Webhook{}, err
	}
	cliente := w.Cliente
	var changeErr error
	err = s.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		changeErr = nil
		// Begin locks the account's key, and the update locks the webhook. An erasure locks them in the same order.
		write, err := s.keyring.Sealer(ownership.Cliente(cliente)).Begin(ctx)
		if err != nil {
			return err
		}
		defer write.End()
		n, err := database.RowsAffected(s.db.Exec(ctx, "UPDATE webhooks SET active = active WHERE id = $1 AND cliente = $2", id, cliente))
		if err != nil {
			return err
		}
		if n == 0 {
			changeErr = account.ErrNoWebhook
			return changeErr // rolls back a key that Begin has created for an erased account
		}

		var previous string
		if w, previous, err = s.readWebhook(ctx, id); err != nil {
			return err
		}
		if w.Damaged { // the stored value may still be repaired, for example by restoring its key
			changeErr = account.ErrDamagedWebhook
			return changeErr
		}
		if changeErr = change(&w); changeErr != nil {
			return changeErr
		}
		if err := s.RequireVersion(ctx, &w); err != nil {
			return err
		}

		config, err := rewriteWebhook(ctx, write, previous, w)
		if err != nil {
			return err
		}
		_, err = s.db.Exec(ctx, "UPDATE webhooks SET active = $2, config = $3, failing_since = $4, last_answer = $5 WHERE id = $1",
			id, w.Enabled && !w.Paused, config, database.Micros(w.FailingSince), w.LastError)
		return err
	})
	if changeErr != nil {
		return account.Webhook{}, changeErr
	}
	if err != nil {
		return account.Webhook{}, s.db.WrapError(err)
	}
	return w, nil
}

// ReportWebhook stores the time since which a webhook has been failing, and its last response. Zero values mean that it
// accepts events. A webhook that was already failing keeps its earlier time.
func (s *Store) ReportWebhook(ctx context.Context, id string, since time.Time, response string) error {
	_, err := s.db.Exec(ctx, `UPDATE webhooks SET last_answer = $3,
		failing_since = CASE WHEN $2::bigint = 0 OR failing_since = 0 THEN $2::bigint ELSE failing_since END WHERE id = $1`,
		id, database.Micros(since), response)
	return s.db.WrapError(err)
}

// DeleteWebhook deletes a webhook with its cursors, or returns account.ErrNoWebhook if there is none. Its dead letters
// are left to purge.Pruner.PruneDeadLetters, because there may be very many.
func (s *Store) DeleteWebhook(ctx context.Context, id string) error {
	var n int64
	err := s.db.DoTxn(ctx, nil, func(ctx context.Context) (err error) {
		if n, err = database.RowsAffected(s.db.Exec(ctx, "DELETE FROM webhooks WHERE id = $1", id)); err != nil {
			return err
		}
		_, err = s.db.Exec(ctx, "DELETE FROM webhook_cursors WHERE webhook = $1", id)
		return err
	})
	if err == nil && n == 0 {
		return account.ErrNoWebhook
	}
	return s.db.WrapError(err)
}

// MaxCount caps the counts of waiting events and dead letters. Beyond it, the exact number doesn't matter.
const MaxCount = 10_000

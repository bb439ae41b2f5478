package overview

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Problems finds the problems of accounts that their states don't show. Its methods cover the given accounts, or all for nil.
type Problems struct{ db *database.Client }

// NewProblems returns the problems in db.
func NewProblems(db *database.Client) *Problems { return &Problems{db: db} }

// StuckOutboxes returns the outboxes that are overdue by at least the given time, the most overdue first.
func (p *Problems) StuckOutboxes(ctx context.Context, among []ownership.Cliente, overdue time.Duration) ([]account.Problem, error) {
	filter, args := database.AmongAccounts(among, overdue.Microseconds())
	rows, err := p.db.Query(ctx, `SELECT cliente, (SELECT label FROM settings s WHERE s.cliente = q.cliente), due_at, open_items
		FROM outbox_queues q WHERE due_at <= (SELECT `+nowSQL+` - $1::bigint) AND open_items > 0 AND `+filter+` ORDER BY due_at`, args...)
	all, err := dbutil.ConvertRowFn[account.Problem](func(row dbutil.Scannable) (found account.Problem, err error) {
		var due int64
		err = row.Scan(&found.Cliente, &found.Label, &due, &found.Waiting)
		found.Since = database.FromMicros(due)
		return found, err
	}).NewRowIter(rows, err).AsList()
	return all, p.db.WrapError(err)
}

// IncompleteGaps returns the accounts whose last gap is incomplete and recent enough for another link to recover it, the oldest first.
func (p *Problems) IncompleteGaps(ctx context.Context, among []ownership.Cliente) ([]account.Problem, error) {
	filter, args := database.AmongAccounts(among, database.Micros(time.Now().Add(-account.MaxMissedAge)))
	rows, err := p.db.Query(ctx, `SELECT cliente, (SELECT label FROM settings s WHERE s.cliente = g.cliente), linked_at FROM gaps g
		WHERE state = 'incomplete' AND messages_since > 0 AND linked_at > $1
		AND device = (SELECT last_device FROM clientes c WHERE c.cliente = g.cliente) AND `+filter+` ORDER BY linked_at`, args...)
	all, err := dbutil.NewRowIterWithError(rows, scanProblem, err).AsList()
	return all, p.db.WrapError(err)
}

// FullAccounts returns the accounts that were at their storage limit when they were last measured, the longest full first.
func (p *Problems) FullAccounts(ctx context.Context, among []ownership.Cliente) ([]account.Problem, error) {
	filter, args := database.AmongAccounts(among)
	rows, err := p.db.Query(ctx, `SELECT cliente, COALESCE((SELECT label FROM settings s WHERE s.cliente = c.cliente), ''), full_since
		FROM clientes c WHERE full_since > 0 AND desired <> 'deleted' AND `+filter+` ORDER BY full_since`, args...)
	all, err := dbutil.NewRowIterWithError(rows, scanProblem, err).AsList()
	return all, p.db.WrapError(err)
}

// UndeliveredEvents returns the accounts with an event that an enabled webhook for all accounts has given up on after since.
func (p *Problems) UndeliveredEvents(ctx context.Context, among []ownership.Cliente, since time.Time) ([]account.Problem, error) {
	filter, args := database.AmongAccounts(among, since.UnixNano())
	rows, err := p.db.Query(ctx, `SELECT cliente, COALESCE((SELECT label FROM settings s WHERE s.cliente = d.cliente), ''), MIN(number) / 1000
		FROM webhook_deliveries d WHERE webhook IN (SELECT id FROM webhooks w WHERE w.cliente = 0 AND active)
		AND number > $1 AND state = 'dead' AND `+filter+` GROUP BY cliente ORDER BY cliente`, args...)
	all, err := dbutil.NewRowIterWithError(rows, scanProblem, err).AsList()
	return all, p.db.WrapError(err)
}

func scanProblem(row dbutil.Scannable) (found account.Problem, err error) {
	var since int64
	err = row.Scan(&found.Cliente, &found.Label, &since)
	found.Since = database.FromMicros(since)
	return found, err
}

// ChatLimits returns until when WhatsApp lets accounts start no new chats. It leaves out the accounts without such a limit.
func (p *Problems) ChatLimits(ctx context.Context, among []ownership.Cliente) (map[ownership.Cliente]time.Time, error) {
	filter, args := database.AmongAccounts(among, database.Micros(time.Now()))
	rows, err := p.db.Query(ctx, `SELECT cliente, chats_locked_until, chats_capped_until FROM clientes
		WHERE (chats_locked_until > $1 OR chats_capped_until > $1) AND chats_limited_jid = jid AND `+filter, args...)
	if err != nil {
		return nil, p.db.WrapError(err)
	}
	defer rows.Close()
	limits := make(map[ownership.Cliente]time.Time)
	for rows.Next() {
		var c ownership.Cliente
		var locked, capped int64
		if err := rows.Scan(&c, &locked, &capped); err != nil {
			return nil, p.db.WrapError(err)
		}
		limits[c] = database.FromMicros(max(locked, capped))
	}
	return limits, p.db.WrapError(rows.Err())
}

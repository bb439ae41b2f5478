package webhooks

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

//go:embed statements/count_failures.sql
var countFailuresSQL string

// Failing returns the webhooks whose deliveries fail, even if only for some events, or that were disabled because their endpoint is gone.
// It leaves out those that are suspended, or that a caller has paused or disabled. among lists their accounts; nil selects all webhooks,
// including those for all accounts.
func (s *Store) Failing(ctx context.Context, among []ownership.Cliente) (account.Sample[account.Webhook], error) {
	const condition = `failing_since <> 0 OR NOT active OR EXISTS (SELECT 1 FROM webhook_holds WHERE webhook = webhooks.id)
		OR EXISTS (SELECT 1 FROM webhook_deliveries WHERE webhook = webhooks.id AND state = 'retrying' AND tries > 1)`
	return s.sample(ctx, among, func(w account.Webhook) bool { return w.IsGone() || w.Enabled && !w.Paused && !w.Suspended }, condition)
}

// WithMissedEvents returns the webhooks that have dead letters, or whose events have expired after since. It leaves out those that a caller
// has disabled. among is as for Failing.
func (s *Store) WithMissedEvents(ctx context.Context, among []ownership.Cliente, since time.Time) (account.Sample[account.Webhook], error) {
	const condition = "expired_at > $3 OR EXISTS (SELECT 1 FROM webhook_deliveries WHERE webhook = webhooks.id AND state = 'dead')"
	return s.sample(ctx, among, func(w account.Webhook) bool { return w.IsGone() || w.Enabled }, condition, database.Micros(since))
}

// sample returns the webhooks that satisfy both keep and an SQL condition, whose parameters start at $3.
func (s *Store) sample(
	ctx context.Context, among []ownership.Cliente, keep func(account.Webhook) bool, condition string, params ...any,
) (found account.Sample[account.Webhook], err error) {
	const pageSize = 1000
	for after := ""; ; {
		filter, args := database.AmongAccounts(among, append([]any{after, pageSize}, params...)...)
		page, err := s.queryWebhooks(ctx, webhookColumns+"WHERE id > $1 AND ("+condition+") AND "+filter+" ORDER BY id LIMIT $2", args...)
		if err != nil {
			return found, s.db.WrapError(err)
		}

		for _, w := range page {
			if after = w.ID; keep(w) {
				found.Add(w)
			}
		}
		if len(page) < pageSize {
			return found, s.countFailures(ctx, found.Items)
		}
	}
}

// countFailures sets Undelivered of each webhook that still exists.
func (s *Store) countFailures(ctx context.Context, webhooks []account.Webhook) error {
	for i := range webhooks {
		w := &webhooks[i]
		last := &w.LastFailure
		var expiredAt int64
		err := s.db.QueryRow(ctx, countFailuresSQL, w.ID, MaxCount).
			Scan(&w.Retrying, &w.Dead, &last.Cliente, &last.Event, &last.Reason, &w.Expired, &expiredAt)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return s.db.WrapError(err)
		}
		w.ExpiredAt = database.FromMicros(expiredAt)
	}
	return nil
}

package webhooks

import (
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/eventlog"
)

const (
	// webhookPendingSQL counts how many of a webhook's latest $2 deliveries are pending.
	webhookPendingSQL = `SELECT count(*) FROM (
		SELECT state FROM webhook_deliveries WHERE webhook = $1 ORDER BY number DESC LIMIT $2) AS latest WHERE state <> 'dead'`
	// In accountPendingSQL, the || '' makes the planner use the index of pending deliveries instead of the index of all.
	accountPendingSQL = `SELECT count(*) FROM (
		SELECT 1 FROM webhook_deliveries WHERE cliente = $1 AND state <> 'dead' AND webhook || '' = ANY ($2::text[]) LIMIT $3) AS pending`
)

// CountWebhooks sets Waiting and Undelivered of each webhook.
func (s *Store) CountWebhooks(ctx context.Context, webhooks []account.Webhook) error {
	for i := range webhooks {
		w := &webhooks[i]
		unread, err := s.countUnread(ctx, w, w.Cliente)
		if err != nil {
			return err
		}
		if err := s.db.QueryRow(ctx, webhookPendingSQL, w.ID, MaxCount).Scan(&w.Waiting); err != nil {
			return s.db.WrapError(err)
		}
		w.Waiting += unread
	}
	return s.countFailures(ctx, webhooks)
}

// CountForAccount returns an account's share of Waiting, summed over its enabled webhooks, and how many of its webhooks are disabled. Both
// include the webhooks for all accounts.
func (s *Store) CountForAccount(ctx context.Context, c ownership.Cliente) (waiting, disabled int, err error) {
	all, err := s.Webhooks(ctx, []ownership.Cliente{0, c}, nil)
	if err != nil || len(all) == 0 {
		return 0, 0, err
	}

	enabled := []string{}
	for _, w := range all {
		if !w.Enabled {
			continue
		}
		unread, err := s.countUnread(ctx, &w, int64(c))
		if err != nil {
			return 0, 0, err
		}
		waiting += unread
		enabled = append(enabled, w.ID)
	}

	var pending int
	err = s.db.QueryRow(ctx, accountPendingSQL, int64(c), enabled, MaxCount).Scan(&pending)
	return min(waiting+pending, MaxCount), len(all) - len(enabled), s.db.WrapError(err)
}

// countUnread counts the events of an account, or of all for 0, that follow a webhook's cursors and that it subscribes to. The count is
// exact while the cursors are at most MaxCount events behind. Beyond that, it is extrapolated from the next events.
func (s *Store) countUnread(ctx context.Context, w *account.Webhook, cliente int64) (int, error) {
	var logs, behind, sampled, matching int
	err := s.db.QueryRow(ctx, measureWebhookSQL, w.ID, cliente, eventlog.RestoreGap).Scan(&logs, &behind)
	if err != nil || behind == 0 {
		return 0, s.db.WrapError(err)
	}

	perLog := MaxCount
	if behind > MaxCount {
		perLog = max(MaxCount/logs, 1)
	}
	names := slices.DeleteFunc(slices.Clone(account.EventNames), func(name string) bool { return !w.Reads(name) })
	err = s.db.QueryRow(ctx, countWebhookSQL, w.ID, cliente, names, perLog).Scan(&sampled, &matching)
	if behind > MaxCount && sampled > 0 {
		matching = int(float64(matching) / float64(sampled) * float64(behind))
	}
	return matching, s.db.WrapError(err)
}

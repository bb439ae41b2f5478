package overview

import (
	"context"
	_ "embed"
	"encoding/json"
	"strings"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// In these statements, "(true)" stands for the condition on the accounts.
var (
	//go:embed statements/paused_outboxes.sql
	pausedOutboxesSQL string
	//go:embed statements/paused_batches.sql
	pausedBatchesSQL string
	//go:embed statements/expiring_batches.sql
	expiringBatchesSQL string
)

// PausedOutboxes returns the outboxes that are held up by a limit on new chats, by a limit of WhatsApp, or by their sending hours.
func (p *Problems) PausedOutboxes(ctx context.Context, among []ownership.Cliente) ([]account.OutboxProblem, error) {
	now := time.Now()
	scan := func(row dbutil.Scannable) (account.OutboxProblem, error) { return scanOutbox(row, now) }
	all, err := p.queryOutboxes(ctx, among, scan, pausedOutboxesSQL, database.Micros(now), database.Micros(now.Add(-account.NewChatWindow)))

	var paused []account.OutboxProblem
	for _, found := range all {
		if found.WaitingFor != "" {
			paused = append(paused, found)
		}
	}
	return paused, err
}

// scanOutbox reads a row of pausedOutboxesSQL. WaitingFor is empty if nothing holds the outbox up.
func scanOutbox(row dbutil.Scannable, now time.Time) (found account.OutboxProblem, err error) {
	var settings account.Settings
	var text string
	var isDue bool
	var newChats int
	var pausedUntil, firstNewChat int64
	err = row.Scan(&found.Cliente, &found.Label, &text, &found.Waiting, &found.WaitingFor, &isDue, &pausedUntil, &newChats, &firstNewChat,
		&settings.Plan.MaxNewChatsPerDay)
	if err != nil {
		return found, err
	}

	_ = json.Unmarshal([]byte(text), &settings) // unreadable settings stop the account, which its state shows
	rules := settings.EffectiveRules()

	if pausedUntil > database.Micros(now) { // this is listed even if no item waits
		found.WaitingFor = account.WaitRestriction
		found.Until = database.FromMicros(pausedUntil)
		return found, nil
	}
	if !isDue && found.WaitingFor == "" {
		return found, nil
	}

	conditions := account.OutboxConditions{Now: now, Rules: rules, NewChats: newChats}
	found.WaitingFor = conditions.WaitOf(&account.OutboxItem{State: account.OutboxQueued, WaitingFor: found.WaitingFor})
	switch {
	case found.WaitingFor == account.WaitPace:
		found.WaitingFor = ""
	case found.WaitingFor == account.WaitSendingHours:
		found.Until = rules.Hours.NextOpen(now)
	case found.WaitingFor == account.WaitNewChatLimit && newChats == rules.NewChatsPerDay:
		found.Until = rules.Hours.NextOpen(database.FromMicros(firstNewChat).Add(account.NewChatWindow))
	}
	return found, nil
}

// PausedBatches returns the paused batches that have queued items, the first to expire first.
func (p *Problems) PausedBatches(ctx context.Context, among []ownership.Cliente) ([]account.OutboxProblem, error) {
	return p.queryOutboxes(ctx, among, scanBatch, pausedBatchesSQL, database.Micros(time.Now()))
}

// ExpiringBatches returns up to limit batches that have due or paused items which expire within the given time, the first to expire first.
// It describes only those items, and sets WaitingFor only for a paused batch.
func (p *Problems) ExpiringBatches(
	ctx context.Context, among []ownership.Cliente, within time.Duration, limit int,
) ([]account.OutboxProblem, error) {
	return p.queryOutboxes(ctx, among, scanBatch, expiringBatchesSQL, database.Micros(time.Now()), within.Microseconds(), limit)
}

func scanBatch(row dbutil.Scannable) (found account.OutboxProblem, err error) {
	var expires, pausedItems int64
	err = row.Scan(&found.Cliente, &found.Label, &found.Tag, &found.Waiting, &expires, &found.LastID, &pausedItems)

	found.ExpiresAt = database.FromMicros(expires)
	if pausedItems > 0 {
		found.WaitingFor = account.WaitPaused
	}
	return found, err
}

func (p *Problems) queryOutboxes(
	ctx context.Context, among []ownership.Cliente, scan dbutil.ConvertRowFn[account.OutboxProblem], query string, args ...any,
) ([]account.OutboxProblem, error) {
	filter, args := database.AmongAccounts(among, args...)
	rows, err := p.db.Query(ctx, strings.Replace(query, "(true)", filter, 1), args...)
	all, err := scan.NewRowIter(rows, err).AsList()
	return all, p.db.WrapError(err)
}

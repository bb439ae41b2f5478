package session

import (
	"context"

	"session-manager/node/account"
)

// readLimits returns what limits the account's messages. It returns only store and ownership errors.
func (s *Session) readLimits(ctx context.Context) (account.Limits, error) {
	report, err := s.limits.Report(ctx) // first, because its queries may find a limit
	if err != nil {
		return account.Limits{}, err
	}
	rules := s.conn.Settings().EffectiveRules()
	limits := account.Limits{
		SendPace: s.sender.MinInterval(), OutboxPace: rules.OutboxPace(), NewChatsAllowed: rules.NewChatsPerDay,
		Quota: report.Quota, Lock: report.Lock, CheckedAt: report.CheckedAt,
	}
	if limits.PausedUntil, err = s.limits.PausedUntil(ctx); err != nil {
		return account.Limits{}, err
	}
	limits.NewChatsUsed, limits.NextNewChat, err = s.newChats.Usage(ctx)
	return limits, err
}

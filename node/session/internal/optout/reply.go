package optout

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
)

// AllowsReply reports whether the setting reply_after_opt_out lets a message go to the listed person with these addresses. The message
// must be a person's reply to something other than an opt-out keyword that the recipient has written since opting out.
func (l *List) AllowsReply(ctx context.Context, m *account.Message, jids address.Chat) (bool, error) {
	rules := l.conn.Settings().Rules
	if !rules.ReplyAfterOptOut || m.Origin != account.OriginPerson || m.OutboxID != "" && !m.QueuedAsReply {
		return false, nil
	}

	last, err := l.store.LastLiveMessage(ctx, jids)
	if err != nil || !last.IsRecent() {
		return false, err
	}
	entry, _, err := l.store.OptOut(ctx, jids)
	if err != nil || !cameAfter(&last, &entry) {
		return false, err
	}

	p := message.Parse(account.Event{Payload: last.Payload})
	return !slices.ContainsFunc(p.Answers(), rules.OptOutKeywords.Match), nil
}

// cameAfter reports whether a message is newer than an opt-out. Messages arrive late while the account is offline. A keyword is delayed
// with them, so the order of arrival decides, but a caller's entry is not.
func cameAfter(m *account.LiveMessage, entry *account.OptOut) bool {
	if entry.Source != account.OptOutByKeyword && m.WrittenAt.Before(entry.CreatedAt.Truncate(time.Second)) {
		return false
	}
	return m.StoredAt.After(entry.CreatedAt)
}

package account

import "time"

// WaitReason says why an outbox item hasn't been sent yet. The values are stored, and shown in the API.
type WaitReason string

// The reasons to wait.
const (
	WaitSendAt       WaitReason = "send_at"
	WaitAccount      WaitReason = "account" // the account is not READY, is suspended, or is recovering a gap
	WaitPace         WaitReason = "pace"
	WaitSendingHours WaitReason = "sending_hours"
	WaitNewChatLimit WaitReason = "new_chat_limit" // the setting new_chats_per_day
	WaitRestriction  WaitReason = "restriction"    // a limit of WhatsApp
	WaitRetry        WaitReason = "retry"          // the backoff after a temporary error
	WaitPaused       WaitReason = "paused"         // the item's batch is paused
)

// OutboxConditions are the facts about an account that can hold up its outbox.
type OutboxConditions struct {
	Now       time.Time
	IsOffline bool // see WaitAccount
	Rules     SendingRules
	NewChats  int // started within NewChatWindow
}

// WaitOf returns why an item hasn't been sent yet, or "" if it is finished or in flight.
func (c *OutboxConditions) WaitOf(item *OutboxItem) WaitReason {
	switch {
	case item.State.IsFinal():
		return ""
	case item.WaitingFor == WaitPaused:
		return WaitPaused
	case item.SendAt.After(c.Now) && item.SendAt.After(item.CreatedAt): // CreatedAt may come from a clock that is ahead of this node's
		return WaitSendAt
	case c.IsOffline:
		return WaitAccount
	case item.Priority != PriorityImmediate && c.Rules.Hours.NextOpen(c.Now).After(c.Now):
		return WaitSendingHours
	case item.WaitingFor == "" && item.State == OutboxQueued:
		return WaitPace
	case item.WaitingFor == WaitNewChatLimit && !c.Rules.LimitsNewChats(c.NewChats): // an item keeps its reason until its next attempt
		return WaitPace
	}
	return item.WaitingFor
}

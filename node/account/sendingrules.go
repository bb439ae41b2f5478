package account

import "time"

// DefaultOutboxPace is the minimum time between two messages of the outbox, unless an account sets another.
const DefaultOutboxPace = 3 * time.Second

// SendingRules are the settings that protect an account's number. The zero value has only the default pace.
type SendingRules struct {
	OutboxPaceMillis *int         `json:"outbox_pace_ms,omitempty"` // nil selects DefaultOutboxPace
	Hours            SendingHours `json:"sending_hours,omitzero"`
	NewChatsPerDay   int          `json:"new_chats_per_day,omitempty"` // 0 means no limit
	OptOutKeywords   Keywords     `json:"opt_out_keywords,omitempty"`
	OptInKeywords    Keywords     `json:"opt_in_keywords,omitempty"`
	OptOutReply      string       `json:"opt_out_reply,omitempty"`
	// ReplyAfterOptOut lets a person answer someone who has written again since opting out.
	ReplyAfterOptOut bool `json:"reply_after_opt_out,omitempty"`
}

// OutboxPace returns the minimum time between two messages of the outbox.
func (r *SendingRules) OutboxPace() time.Duration {
	if r.OutboxPaceMillis == nil {
		return DefaultOutboxPace
	}
	return time.Duration(*r.OutboxPaceMillis) * time.Millisecond
}

// LimitsNewChats reports whether an account that has started n chats within NewChatWindow has to wait before the next one.
func (r *SendingRules) LimitsNewChats(n int) bool {
	return r.NewChatsPerDay > 0 && n >= r.NewChatsPerDay
}

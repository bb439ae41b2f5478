package account

import (
	"fmt"
	"time"
	"unicode/utf8"
)

// DefaultOutboxPace is the minimum time between two messages of the outbox, unless an account sets another.
const DefaultOutboxPace = 3 * time.Second

const (
	// maxNewChatsPerDay is the largest limit on new chats that can be set.
	maxNewChatsPerDay = 100_000
	// maxOptOutReply is the maximum length of OptOutReply, in characters.
	maxOptOutReply = 4096
)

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

// check validates the rules. Its error wraps ErrInvalidSetting and describes the problem.
func (r *SendingRules) check() error {
	if pace := r.OutboxPaceMillis; pace != nil && (*pace < 0 || *pace > int(MaxSendPace.Milliseconds())) {
		return fmt.Errorf("%w: outbox_pace_ms must be between 0 and %d", ErrInvalidSetting, MaxSendPace.Milliseconds())
	}
	if err := r.Hours.check(); err != nil {
		return err
	}
	if r.NewChatsPerDay < 0 || r.NewChatsPerDay > maxNewChatsPerDay {
		return fmt.Errorf("%w: new_chats_per_day must be between 1 and %d, or null for no limit", ErrInvalidSetting, maxNewChatsPerDay)
	}
	if err := checkKeywords("opt_out_keywords", r.OptOutKeywords.List()); err != nil {
		return err
	}
	if err := checkKeywords("opt_in_keywords", r.OptInKeywords.List()); err != nil {
		return err
	}
	if word, found := r.OptInKeywords.overlap(r.OptOutKeywords); found {
		return fmt.Errorf("%w: %q cannot be in both opt_out_keywords and opt_in_keywords; case, accents, punctuation and spaces are ignored",
			ErrInvalidSetting, word)
	}
	if utf8.RuneCountInString(r.OptOutReply) > maxOptOutReply {
		return fmt.Errorf("%w: opt_out_reply must be at most %d characters", ErrInvalidSetting, maxOptOutReply)
	}
	return nil
}

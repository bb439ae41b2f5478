package account

import (
	"strings"
	"time"
)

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
}

// OutboxPace returns the minimum time between two messages of the outbox.
func (r *SendingRules) OutboxPace() time.Duration {
	if r.OutboxPaceMillis == nil {
		return DefaultOutboxPace
	}
	return time.Duration(*r.OutboxPaceMillis) * time.Millisecond
}

// Keywords is a list of words or phrases, separated by line breaks. It is a string so that Settings can be compared.
type Keywords string

// Match reports whether a text is just one of the keywords, ignoring case, accents and punctuation.
func (k Keywords) Match(text string) bool { return k != "" && strings.EqualFold(string(k), text) } // SCAFFOLD

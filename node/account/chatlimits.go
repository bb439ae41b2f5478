package account

import "time"

// ChatLimit is a kind of limit that WhatsApp puts on the new chats of an account. Its value is the kind in session.restriction.
type ChatLimit string

// The kinds of limits on new chats.
const (
	ChatLock  ChatLimit = "reachout" // a temporary lock
	ChatQuota ChatLimit = "quota"    // the quota of the current cycle is used up

	// ChatPause follows a rejection that no known limit explains. It applies only to the outbox, and has no event.
	ChatPause ChatLimit = "pause"
)

// ChatLimits holds the end of each limit. A limit that is missing, or whose end has passed, doesn't apply.
type ChatLimits map[ChatLimit]time.Time

// End returns when the last limit ends, or the zero time if none applies now.
func (l ChatLimits) End(now time.Time) (end time.Time) {
	for _, until := range l {
		if until.After(now) && until.After(end) {
			end = until
		}
	}
	return end
}

// Codes with which WhatsApp rejects a message that would start a chat.
const (
	RejectedReachout = 463 // a limit applies, or the recipient accepts no messages from strangers
	RejectedQuota    = 475 // the quota is used up
)

// NewChatWindow is the rolling period over which the setting NewChatsPerDay counts.
const NewChatWindow = 24 * time.Hour

// NewChatError means that a message was not sent because it would start a chat, and the account may not start one yet.
type NewChatError struct {
	Reason WaitReason // WaitNewChatLimit, or WaitRestriction for a message from the outbox
	Until  time.Time
}

func (e *NewChatError) Error() string {
	return "this account can start its next chat at " + e.Until.UTC().Format(time.RFC3339)
}

// Limits describes what limits an account's messages.
type Limits struct {
	SendPace   time.Duration // the larger of the account's and the node's setting
	OutboxPace time.Duration

	NewChatsAllowed int       // the setting NewChatsPerDay; 0 if there is no limit
	NewChatsUsed    int       // within NewChatWindow; counted only while there is a limit
	NextNewChat     time.Time // when the limit allows another chat; zero if it does now
	PausedUntil     time.Time // until when WhatsApp's rejections keep the outbox from starting chats; zero if they don't

	// Quota and Lock are nil if WhatsApp hasn't reported them. CheckedAt is when it was last asked, or zero.
	Quota     *Quota
	Lock      *Lock
	CheckedAt time.Time
}

// Lock is the state of WhatsApp's lock on new chats.
type Lock struct {
	Active bool
	Until  time.Time // zero if WhatsApp names no end
	Type   string    // such as RESTRICT_ALL_COMPANIONS
}

// Quota is the state of WhatsApp's quota of new chats.
type Quota struct {
	Total    int // -1 if there is no quota
	Used     int
	CycleEnd time.Time // zero if WhatsApp names none
	Status   string    // NONE, FIRST_WARNING, SECOND_WARNING or CAPPED; "" if WhatsApp names none
}

// Exhausted reports whether the account may start no more chats in this cycle.
func (q Quota) Exhausted() bool {
	return q.Status == "CAPPED" || q.Status == "" && q.Total > 0 && q.Used >= q.Total
}

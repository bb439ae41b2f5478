package account

import "time"

// ChatLimit is a kind of limit that WhatsApp puts on the new chats of an account. Its value is the kind in session.restriction.
type ChatLimit string

// The kinds of limits on new chats.
const (
	ChatLock  ChatLimit = "reachout" // a temporary lock
	ChatQuota ChatLimit = "quota"    // the quota of the current cycle is used up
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
